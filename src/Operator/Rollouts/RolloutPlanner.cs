using System.Collections.Immutable;
using GitOpsOperator.Operator.Admission;
using GitOpsOperator.Operator.State;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Rollouts;

/// <summary>The desired and current state of one cluster, as input to the rollout planner.</summary>
/// <param name="Wave">The index of the cluster's wave.</param>
/// <param name="Wanted">The digest of the spec in Git.</param>
/// <param name="InForce">The digest of the spec before the rollout, or null for a new cluster.</param>
/// <param name="Outcome">The outcome of the cluster's last change.</param>
/// <param name="Since">The time when the outcome was reached, or null if the time is unknown.</param>
internal sealed record RolloutCluster(
    ClusterKey Key,
    int Wave,
    string Wanted,
    string? InForce,
    ClusterOutcome Outcome,
    DateTimeOffset? Since = null
)
{
    /// <summary>
    /// True if the cluster's manifest is invalid. The desired spec of such a cluster is unknown, so <see cref="Wanted"/> has no meaning and
    /// the cluster's wave cannot complete.
    /// </summary>
    public bool IsUnusable { get; init; }

    /// <summary>
    /// True if the cluster is not running yet and its manifest replaced another cluster's manifest in the same file. The new cluster starts
    /// immediately, and later waves wait for it.
    /// </summary>
    public bool IsNew { get; init; }

    /// <summary>
    /// True if the commit changes a selected resource that the cluster cannot load, such as an invalid Prometheus rule. The cluster keeps
    /// the previous version of that resource, and the cluster's wave cannot complete.
    /// </summary>
    public bool LacksPart { get; init; }
}

/// <summary>The decision about which clusters receive a revision now.</summary>
/// <param name="Rollout">The new rollout state, which must be persisted before any cluster starts the change.</param>
/// <param name="Begins">The clusters that start the change now.</param>
/// <param name="Held">The clusters that must wait, each with the reason.</param>
/// <param name="Report">The progress of the rollout, or null if no existing cluster is being changed.</param>
/// <param name="Due">
/// The next time at which a wave's soak time ends, which may let more clusters start. Null if no soak time is running.
/// </param>
internal sealed record RolloutPlan(
    Rollout Rollout,
    ImmutableArray<ClusterKey> Begins,
    ImmutableDictionary<ClusterKey, Blocker> Held,
    RolloutReport? Report,
    DateTimeOffset? Due
);

/// <summary>
/// Decides which clusters receive a revision now. The planner is a pure function that does not read the clock or perform I/O. A cluster
/// starts when all earlier waves are complete. A cluster does not wait for its wave if it has failed or is rolling back to its previous
/// spec.
/// </summary>
internal static class RolloutPlanner
{
    /// <param name="isWhole">
    /// Whether every manifest in the revision can be applied, so that no cluster depends on an older revision.
    /// </param>
    public static RolloutPlan Decide(
        Waves waves,
        Rollout rollout,
        string revision,
        IEnumerable<RolloutCluster> clusters,
        bool isWhole,
        DateTimeOffset now
    )
    {
        var members = clusters
            .OrderBy(cluster => cluster.Key)
            .Select(cluster => new Member(cluster, rollout.Begun.GetValueOrDefault(cluster.Key), waves.All[cluster.Wave].Soak, now))
            .Where(member => member.IsPending || member.Start is not null || member.ProvesNothing)
            .ToList();
        var failed = members.Where(member => member.HasFailed).ToList();
        var isStopped = failed.Count >= waves.StopAfterFailures;
        var held = ImmutableDictionary.CreateBuilder<ClusterKey, Blocker>();
        var begun = new List<Member>();
        var parts = members.GroupBy(member => member.Cluster.Wave).OrderBy(part => part.Key).ToList();
        var reports = ImmutableArray.CreateBuilder<WaveReport>();
        Blocker? waitsForEarlier = null;
        foreach (var (part, number) in parts.Select((part, index) => (part, index + 1)))
        {
            var wave = waves.All[part.Key];
            var place = $"wave {number} of {parts.Count} ({wave.Name})";
            var free = wave.AtOnce == 0 ? int.MaxValue : wave.AtOnce - part.Count(member => member.IsUnderWay);
            foreach (var member in part.Where(member => member.IsPending))
            {
                var why = member.IsFree(rollout.Former) ? null : FindBlocker(wave, place, free);
                if (why is null)
                {
                    begun.Add(member);
                    free--;
                }
                else
                {
                    held[member.Cluster.Key] = why;
                }
            }

            var isOver = part.All(member => member.IsDone || (!isStopped && member.IsGivenUp));
            reports.Add(
                new(
                    wave.Name,
                    part.Count(),
                    part.Count(member => !held.ContainsKey(member.Cluster.Key) && (member.Start is not null || member.IsPending)),
                    part.Count(member => member.IsDone && !member.HasFailed),
                    part.Count(member => member.HasFailed),
                    isOver
                )
            );
            waitsForEarlier ??= isOver ? null : WaitsFor(place, wave, part);
        }

        var isOverAll = reports.All(report => report.IsOver);
        return new(
            isOverAll && isWhole ? Ended(rollout, revision, members) : Continued(rollout, revision, members, begun, now),
            [.. begun.Select(member => member.Cluster.Key)],
            held.ToImmutable(),
            isOverAll || members.All(member => member is { IsPending: false, Start: null })
                ? null
                : new(revision, reports.ToImmutable()) { Stopped = isStopped ? Text(Stopped(failed, revision)) : null },
            members
                .Where(member => !member.IsDone)
                .SelectMany(member => new[] { member.DoneAt, isStopped ? null : member.GivenUpAt })
                .Where(due => due > now)
                .Min()
        );

        Blocker? FindBlocker(Wave wave, string place, int free)
        {
            if (isStopped)
            {
                return Stopped(failed, revision);
            }

            if (waitsForEarlier is not null)
            {
                return waitsForEarlier with { Reason = $"{place} is waiting for {waitsForEarlier.Reason}" };
            }

            return free <= 0 ? Waits($"waiting for other clusters in {place}, which has a concurrency limit of {wave.AtOnce}") : null;
        }
    }

    private static Rollout Ended(Rollout rollout, string revision, List<Member> members) =>
        new()
        {
            Base = revision,
            Former =
                members.Count == 0
                    ? rollout.Former
                    : members.ToImmutableSortedDictionary(member => member.Cluster.Key, member => member.Start!.From),
        };

    private static Rollout Continued(Rollout rollout, string revision, List<Member> members, List<Member> begun, DateTimeOffset now) =>
        rollout with
        {
            // Clusters that were removed from Git are dropped from the rollout state.
            Begun = members
                .Where(member => member.Start is not null)
                .Select(member =>
                    KeyValuePair.Create(
                        member.Cluster.Key,
                        member.Start! with
                        {
                            IsDone =
                                member.IsPending || member.ProvesNothing
                                    ? member.Start.IsDone
                                    : member.IsDone && member.Cluster.Outcome != ClusterOutcome.SwitchedOff,
                            HasFailed = member.HasFailed,
                        }
                    )
                )
                .Concat(
                    begun.Select(member =>
                        KeyValuePair.Create(
                            member.Cluster.Key,
                            new RolloutStart(
                                revision,
                                member.GoesBack ? member.Cluster.Wanted : member.Proved!,
                                member.Cluster.Wanted,
                                DateTimeOffset.FromUnixTimeSeconds(now.ToUnixTimeSeconds())
                            )
                        )
                    )
                )
                .GroupBy(entry => entry.Key, entry => entry.Value)
                .ToImmutableSortedDictionary(group => group.Key, group => group.Last()),
        };

    /// <summary>Returns the blocker that clusters in later waves report while they wait for this wave.</summary>
    private static Blocker WaitsFor(string place, Wave wave, IEnumerable<Member> members)
    {
        if (members.FirstOrDefault(member => member.ProvesNothing) is not { } member)
        {
            return Waits($"{place} to converge{Healthy(wave.Soak)}");
        }

        var what = member.IsUnusable ? "an invalid manifest" : "selected an invalid resource";
        return new(
            AdmissionBlockers.WaveNotBegun,
            $"{place}, in which {member.Cluster.Key} has {what}",
            "Correct the manifest in Git. The rollout then resumes automatically"
        );
    }

    private static Blocker Waits(string reason) => new(AdmissionBlockers.WaveNotBegun, reason, "The rollout continues automatically");

    private static Blocker Stopped(List<Member> failed, string revision)
    {
        const int MaxNames = 3;
        var isOne = failed.Count == 1;
        var names =
            string.Join(", ", failed.Take(MaxNames).Select(member => member.Cluster.Key))
            + (failed.Count > MaxNames ? $" and {failed.Count - MaxNames} more" : "");
        return new(
            AdmissionBlockers.RolloutStopped,
            $"the rollout stopped because {names} failed after being updated",
            $"Revert {PlanText.ShortCommit(revision)} or commit a fix. Failed clusters receive the fix without waiting for their wave. "
                + $"The rollout resumes automatically when the failed {(isOne ? "cluster recovers" : "clusters recover")}"
        );
    }

    private static string Text(Blocker blocker) => $"{blocker.Reason}. {blocker.Remediation}";

    private static string Healthy(TimeSpan soak) => soak > TimeSpan.Zero ? $" and remain healthy for {AgeText.Format(soak)}" : "";

    /// <summary>A cluster that the rollout is changing or will change.</summary>
    private sealed class Member(RolloutCluster cluster, RolloutStart? start, TimeSpan soak, DateTimeOffset now)
    {
        public RolloutCluster Cluster => cluster;

        public RolloutStart? Start => start;

        /// <summary>True if the cluster blocks later waves because its manifest is invalid.</summary>
        public bool IsUnusable { get; } = cluster is { IsUnusable: true, Outcome: not ClusterOutcome.SwitchedOff };

        /// <summary>True if the spec in Git has changed and the cluster has not started to apply the new spec.</summary>
        public bool IsPending { get; } =
            !cluster.IsUnusable
            && cluster.Outcome != ClusterOutcome.SwitchedOff
            && (start?.To ?? cluster.InForce) is { } inForce
            && inForce != cluster.Wanted;

        /// <summary>
        /// True if the cluster's manifest is invalid, or if the commit changes a selected resource, such as a rule, that the cluster cannot
        /// load. Later waves wait until the error is fixed.
        /// </summary>
        public bool ProvesNothing => IsUnusable || cluster is { LacksPart: true, Outcome: not ClusterOutcome.SwitchedOff };

        public bool HasFailed => !IsPending && HasFailedBefore;

        /// <summary>
        /// True if the cluster's last change failed. The failure counts until the cluster is healthy again, even across operator restarts.
        /// </summary>
        private bool HasFailedBefore { get; } =
            start is not null
            && (cluster.Outcome == ClusterOutcome.Failed || (start.HasFailed && cluster.Outcome == ClusterOutcome.UnderWay));

        /// <summary>The cluster's last known good spec, or null for a new cluster.</summary>
        public string? Proved => start is { IsDone: true } ? start.To : start?.From ?? cluster.InForce;

        /// <summary>True if the cluster has started a change and Git now specifies the cluster's previous spec again.</summary>
        public bool GoesBack => start is not null && (cluster.Wanted == start.From || cluster.Wanted == cluster.InForce);

        public bool IsUnderWay => !IsPending && !IsDone && start is { IsDone: false } && cluster.Outcome == ClusterOutcome.UnderWay;

        /// <summary>The time when the cluster's soak time ends, or null if the cluster is not healthy.</summary>
        public DateTimeOffset? DoneAt
        {
            get
            {
                if (IsPending || ProvesNothing || cluster.Outcome != ClusterOutcome.Healthy)
                {
                    return null;
                }

                return start!.To == start.From ? now : Latest(cluster.Since ?? now, start.At) + soak;
            }
        }

        public bool IsDone =>
            !IsPending && !ProvesNothing && (start!.IsDone || DoneAt <= now || cluster.Outcome == ClusterOutcome.SwitchedOff);

        /// <summary>
        /// The time when later waves stop waiting for this failed cluster. If the number of failed clusters has reached
        /// <c>stopAfterFailures</c>, the rollout stops instead.
        /// </summary>
        public DateTimeOffset? GivenUpAt => HasFailed && !IsUnusable ? Latest(cluster.Since ?? now, start!.At) + soak : null;

        public bool IsGivenUp => GivenUpAt <= now;

        /// <summary>
        /// Returns whether the cluster can start without waiting for its wave, because it is new, has failed or is rolling back.
        /// </summary>
        /// <param name="former">The spec of each cluster before the last completed rollout.</param>
        public bool IsFree(ImmutableSortedDictionary<ClusterKey, string> former) =>
            cluster.IsNew || HasFailedBefore || GoesBack || cluster.Wanted == former.GetValueOrDefault(cluster.Key);

        private static DateTimeOffset Latest(DateTimeOffset one, DateTimeOffset other) => one > other ? one : other;
    }
}
