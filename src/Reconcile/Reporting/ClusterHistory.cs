using System.Collections.Immutable;

namespace GitOpsOperator.Reconcile.Reporting;

/// <summary>
/// The latest events of one cluster. Each step, refusal and loss is listed once and passed on. Bookkeeping and waiting are not listed, and
/// "converged" only after another event.
/// </summary>
/// <param name="notify">Receives each new entry.</param>
public sealed class ClusterHistory(Action<ClusterEvent> notify, TimeProvider time)
{
    /// <summary>Number of entries that are kept. The status branch and Kubernetes' Events have the older ones.</summary>
    public const int MaxEntries = 10;

    /// <summary>The entries, the newest last.</summary>
    public ImmutableArray<HistoryEntry> Entries { get; private set; } = [];

    /// <summary>Continues the history that an earlier process has written.</summary>
    public void Recall(ImmutableArray<HistoryEntry> written) => Entries = [.. written.Concat(Entries).TakeLast(MaxEntries)];

    public void Add(ClusterEvent news)
    {
        if (IsKnown(news))
        {
            return;
        }

        Entries = [.. Entries.Append(new(time.GetUtcNow(), news.IsWarning, news.Reason, news.Text)).TakeLast(MaxEntries)];
        notify(news);
    }

    private bool IsKnown(ClusterEvent news) =>
        news.Kind switch
        {
            ClusterEventKind.Waiting or ClusterEventKind.Bookkeeping => true,

            // After a restart, a cluster that is still converged is no news.
            ClusterEventKind.Converged => Entries.IsEmpty || Entries[^1].Reason == news.Reason,

            // What was in the way, was not for a moment and is again, such as a container that crashes, is in the history already; so is
            // what an earlier life has said.
            ClusterEventKind.Blocked or ClusterEventKind.Refused or ClusterEventKind.Failed => Entries is [.., var last]
                && last.Reason == news.Reason
                && VolatileText.EqualIgnoringVolatileParts(last.Text, news.Text),

            // It stands beside what the cluster itself does, which may have been told since.
            ClusterEventKind.DocumentRefused => Entries.Any(entry =>
                entry.Reason == news.Reason && VolatileText.EqualIgnoringVolatileParts(entry.Text, news.Text)
            ),
            _ => false,
        };
}

/// <param name="Reason">The name of the step or rule in CamelCase, for programs.</param>
/// <param name="Text">A sentence without a full stop.</param>
public sealed record HistoryEntry(DateTimeOffset Time, bool IsWarning, string Reason, string Text);
