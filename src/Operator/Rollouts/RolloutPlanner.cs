using System.Collections.Immutable;
using GitOpsOperator.Operator.Admission;
using GitOpsOperator.Operator.State;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Rollouts;

/// <summary>A cluster of the repository, as git has it and as it is.</summary>
/// <param name="Wave">Index of its wave.</param>
/// <param name="Wanted">Digest of the spec that git has.</param>
/// <param name="InForce">Digest of the spec that it had before the rollout; null where the cluster is new, and has none.</param>
/// <param name="Outcome">Of what it was last changed to.</param>
/// <param name="Since">Since when the outcome is that; null where that is not known.</param>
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
    /// Whether git has a document of it that cannot be used. What it is to become is not known, so its wave is not over, and
    /// <see cref="Wanted"/> says nothing.
    /// </summary>
    public bool IsUnusable { get; init; }

    /// <summary>Whether it takes the place of another cluster and is not live yet. It waits for nobody, and others wait for it.</summary>
    public bool IsNew { get; init; }

    /// <summary>
    /// Whether it cannot follow a part of the change, such as a rule with an error, and goes on as it was there. Its wave is not over.
    /// </summary>
    public bool LacksPart { get; init; }
}

/// <summary>What of a revision the clusters follow now.</summary>
/// <param name="Rollout">To be remembered before any of them follows.</param>
/// <param name="Begins">Clusters that follow it from now on.</param>
/// <param name="Held">Clusters that stay as they are, each with why.</param>
/// <param name="Report">Null where no cluster that is there is changed.</param>
/// <param name="Due">When time alone lets others begin; null where it does not.</param>
internal sealed record RolloutPlan(
    Rollout Rollout,
    ImmutableArray<ClusterKey> Begins,
    ImmutableDictionary<ClusterKey, Blocker> Held,
    RolloutReport? Report,
    DateTimeOffset? Due
);

/// <summary>
/// Decides which clusters follow a revision now. Pure: it reads no clock and asks nobody. A cluster begins when every wave before its own
/// is over. One that has failed takes whatever is newer at once, and so does one that goes back to the spec it had before.
/// </summary>
internal static class RolloutPlanner
{
    /// <param name="isWhole">Every cluster of the revision can follow it, so that none has to go by an older one.</param>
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
                return waitsForEarlier with { Reason = $"{place} waits for {waitsForEarlier.Reason}" };
            }

            return free <= 0 ? Waits($"of {place} at most {wave.AtOnce} are changed at the same time") : null;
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
            // Of a cluster that git no longer has, nothing is left to be known.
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

    /// <summary>What later waves wait for while this one is not over.</summary>
    private static Blocker WaitsFor(string place, Wave wave, IEnumerable<Member> members)
    {
        if (members.FirstOrDefault(member => member.ProvesNothing) is not { } member)
        {
            return Waits($"{place} to converge{Healthy(wave.Soak)}");
        }

        var what = member.IsUnusable ? "the document" : "a part";
        return new(
            AdmissionBlockers.WaveNotBegun,
            $"{place}, where {what} of {member.Cluster.Key} cannot be used",
            "Correct it, and it resumes automatically"
        );
    }

    private static Blocker Waits(string reason) => new(AdmissionBlockers.WaveNotBegun, reason, "It resumes automatically then");

    private static Blocker Stopped(List<Member> failed, string revision)
    {
        const int MaxNames = 3;
        var isOne = failed.Count == 1;
        var names =
            string.Join(", ", failed.Take(MaxNames).Select(member => member.Cluster.Key))
            + (failed.Count > MaxNames ? $" and {failed.Count - MaxNames} more" : "");
        return new(
            AdmissionBlockers.RolloutStopped,
            $"{names} failed after {(isOne ? "it was" : "they were")} changed, so that no other cluster begins",
            $"Revert {PlanText.ShortCommit(revision)}, or commit what mends {(isOne ? "it" : "them")}, which is taken there at once. "
                + $"It resumes automatically where {(isOne ? "it recovers" : "they recover")}"
        );
    }

    private static string Text(Blocker blocker) => $"{blocker.Reason}. {blocker.Remediation}";

    private static string Healthy(TimeSpan soak) => soak > TimeSpan.Zero ? $" and be healthy for {AgeText.Format(soak)}" : "";

    /// <summary>A cluster that the rollout changes, or is to change.</summary>
    private sealed class Member(RolloutCluster cluster, RolloutStart? start, TimeSpan soak, DateTimeOffset now)
    {
        public RolloutCluster Cluster => cluster;

        public RolloutStart? Start => start;

        /// <summary>Others wait for it, and nobody knows what it is to become.</summary>
        public bool IsUnusable { get; } = cluster is { IsUnusable: true, Outcome: not ClusterOutcome.SwitchedOff };

        /// <summary>It does not follow yet what git says.</summary>
        public bool IsPending { get; } =
            !cluster.IsUnusable
            && cluster.Outcome != ClusterOutcome.SwitchedOff
            && (start?.To ?? cluster.InForce) is { } inForce
            && inForce != cluster.Wanted;

        /// <summary>It cannot follow the change as a whole, so that others wait until that is corrected.</summary>
        public bool ProvesNothing => IsUnusable || cluster is { LacksPart: true, Outcome: not ClusterOutcome.SwitchedOff };

        public bool HasFailed => !IsPending && HasFailedBefore;

        /// <summary>What it was last changed to has failed. It counts as that until it is healthy, also after a restart.</summary>
        private bool HasFailedBefore { get; } =
            start is not null
            && (cluster.Outcome == ClusterOutcome.Failed || (start.HasFailed && cluster.Outcome == ClusterOutcome.UnderWay));

        /// <summary>The last spec that has proved itself with it. Null if the cluster is new.</summary>
        public string? Proved => start is { IsDone: true } ? start.To : start?.From ?? cluster.InForce;

        /// <summary>It leaves what it has begun for what it had before.</summary>
        public bool GoesBack => start is not null && (cluster.Wanted == start.From || cluster.Wanted == cluster.InForce);

        public bool IsUnderWay => !IsPending && !IsDone && start is { IsDone: false } && cluster.Outcome == ClusterOutcome.UnderWay;

        /// <summary>When it will have been healthy for long enough; null where it is not healthy.</summary>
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

        /// <summary>When it will have failed for so long that the others need not wait for it, where failures are allowed.</summary>
        public DateTimeOffset? GivenUpAt => HasFailed && !IsUnusable ? Latest(cluster.Since ?? now, start!.At) + soak : null;

        public bool IsGivenUp => GivenUpAt <= now;

        /// <summary>It waits for no wave: it has failed, or goes back to what it had before.</summary>
        /// <param name="former">What clusters had before the last rollout that has ended.</param>
        public bool IsFree(ImmutableSortedDictionary<ClusterKey, string> former) =>
            cluster.IsNew || HasFailedBefore || GoesBack || cluster.Wanted == former.GetValueOrDefault(cluster.Key);

        private static DateTimeOffset Latest(DateTimeOffset one, DateTimeOffset other) => one > other ? one : other;
    }
}
