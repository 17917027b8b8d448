using GitOpsOperator.Reconcile.Status.Text;

namespace GitOpsOperator.Reconcile.Status.History;

/// <summary>
/// The most recent events of one cluster. Each step, refused change and member failure is recorded once and passed to <c>notify</c>. Events
/// for minor steps and for waiting are omitted. Consecutive events that report convergence are recorded as one entry.
/// </summary>
public sealed class ClusterHistory(Action<ClusterEvent> notify, TimeProvider time)
{
    /// <summary>
    /// The maximum number of history entries. Older entries are available in the Git branch that stores the statuses, and as Kubernetes
    /// Events.
    /// </summary>
    public const int MaxEntries = 10;

    /// <summary>The entries, oldest first.</summary>
    public ImmutableArray<HistoryEntry> Entries { get; private set; } = [];

    public void Restore(ImmutableArray<HistoryEntry> storedEntries) => Entries = [.. storedEntries.Concat(Entries).TakeLast(MaxEntries)];

    public void Add(ClusterEvent clusterEvent)
    {
        if (ShouldSkip(clusterEvent))
        {
            return;
        }

        var newEntry = new HistoryEntry(time.GetUtcNow(), clusterEvent.IsWarning, clusterEvent.Reason, clusterEvent.Text);
        Entries = [.. Entries.Append(newEntry).TakeLast(MaxEntries)];
        notify(clusterEvent);
    }

    private bool ShouldSkip(ClusterEvent clusterEvent) =>
        clusterEvent.Kind switch
        {
            ClusterEventKind.Waiting or ClusterEventKind.Bookkeeping => true,

            // Do not report convergence again if the cluster is still converged after an operator restart.
            ClusterEventKind.Converged => Entries.IsEmpty || Entries[^1].Reason == clusterEvent.Reason,

            // Skip a blocker that is the same as the last history entry. A blocker repeats when a problem clears briefly and returns, as in
            // a crash loop. It also repeats when a previous operator process already reported the problem.
            ClusterEventKind.Blocked or ClusterEventKind.Refused or ClusterEventKind.Failed => RepeatsLastEntry(clusterEvent),

            // Check the whole history for a duplicate, not just the last entry. The cluster keeps producing other events while its newest
            // manifest is rejected.
            ClusterEventKind.DocumentRefused => Entries.Any(entry => IsSameEvent(entry, clusterEvent)),
            _ => false,
        };

    private bool RepeatsLastEntry(ClusterEvent clusterEvent) => Entries is [.., var lastEntry] && IsSameEvent(lastEntry, clusterEvent);

    private static bool IsSameEvent(HistoryEntry entry, ClusterEvent clusterEvent) =>
        entry.Reason == clusterEvent.Reason && VolatileText.EqualIgnoringVolatileParts(entry.Text, clusterEvent.Text);
}

/// <param name="Reason">The machine-readable name of the step or rule, in CamelCase.</param>
/// <param name="Text">A description of the event, as a sentence without a period.</param>
public sealed record HistoryEntry(DateTimeOffset Time, bool IsWarning, string Reason, string Text);
