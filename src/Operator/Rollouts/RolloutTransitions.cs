namespace GitOpsOperator.Operator.Rollouts;

/// <summary>Computes the rollout state that follows from the clusters' stages and the planner's decision.</summary>
internal static class RolloutTransitions
{
    /// <summary>The number of known good specs that are kept for a cluster during a rollout. Afterward, only the newest is kept.</summary>
    private const int MaxFormerSpecs = 5;

    /// <summary>A commit ID that no repository contains.</summary>
    private const string NoRevision = "0000000000000000000000000000000000000000";

    /// <summary>
    /// Returns the state of a rollout that is still in progress. Clusters that were removed from Git keep their entries, because a later
    /// commit may restore them.
    /// </summary>
    public static Rollout ContinueRollout(
        RolloutInput input,
        IReadOnlyDictionary<ClusterKey, RolloutMember> members,
        ImmutableArray<RolloutChange> changes,
        Func<ClusterKey, bool> isHeld
    )
    {
        var entries = input.Rollout.Entries.ToBuilder();
        var formerSpecsByCluster = input.Rollout.PreviousSpecs.ToBuilder();
        foreach (var member in members.Values)
        {
            var isStarting = member.Stage == RolloutStage.Pending && !isHeld(member.Key);
            var entry = isStarting ? CreateStartEntry(input, member) : RefreshEntry(input, member);
            var memberFormerSpecs = isStarting ? ListFormerSpecsAfterStart(member) : member.FormerSpecs;
            if (entry is not null)
            {
                entries[member.Key] = entry;
            }

            if (memberFormerSpecs.IsEmpty)
            {
                formerSpecsByCluster.Remove(member.Key);
            }
            else
            {
                formerSpecsByCluster[member.Key] = memberFormerSpecs;
            }
        }

        return input.Rollout with
        {
            SeenRevision = input.Target.Revision,
            Entries = entries.ToImmutable(),
            PreviousSpecs = formerSpecsByCluster.ToImmutable(),
            Changes = changes,
        };
    }

    /// <summary>
    /// Returns the state after the last wave has finished. The revision becomes the new base unless a cluster still depends on the old
    /// base. Suspended and failed clusters keep their entries, because they have not passed the revision.
    /// </summary>
    public static Rollout EndRollout(
        RolloutInput input,
        IReadOnlyDictionary<ClusterKey, RolloutMember> members,
        ImmutableArray<RolloutChange> changes
    )
    {
        var revision = input.Target.Revision;
        var targetBecomesBase = input.Target.IsComplete && !members.Values.Any(member => member.Stage == RolloutStage.Invalid);
        var continuedRollout = ContinueRollout(input, members, ChangeLedger.ListUnfinishedChanges(changes, members), isHeld: _ => false);
        var entries = continuedRollout.Entries.ToBuilder();
        foreach (var member in members.Values)
        {
            var entry = entries.GetValueOrDefault(member.Key);
            if (targetBecomesBase && member.Stage is (RolloutStage.Settled or RolloutStage.Done))
            {
                entries.Remove(member.Key);
            }
            else if (entry is { Kind: EntryKind.Done, HasFailed: false })
            {
                entries[member.Key] = RolloutEntry.CreateSettled(entry.Revision, entry.Spec);
            }
            else if (targetBecomesBase && entry is null)
            {
                // The suspended cluster still runs the old base.
                entries[member.Key] = RolloutEntry.CreateSettled(continuedRollout.Base ?? NoRevision, member.RunningSpec!);
            }
        }

        bool IsForgotten(ClusterKey cluster) =>
            targetBecomesBase
            && !members.ContainsKey(cluster)
            && !continuedRollout.Changes.Any(change => change.Parts.ContainsKey(cluster));

        var newestFormerSpecs = continuedRollout
            .PreviousSpecs.Where(clusterSpecs => !IsForgotten(clusterSpecs.Key))
            .ToImmutableSortedDictionary(clusterSpecs => clusterSpecs.Key, clusterSpecs => clusterSpecs.Value[^1..]);
        return continuedRollout with
        {
            Base = targetBecomesBase ? revision : continuedRollout.Base,
            Entries = entries.ToImmutable().RemoveRange(continuedRollout.Entries.Keys.Where(IsForgotten)),
            PreviousSpecs = newestFormerSpecs,
        };
    }

    /// <summary>Returns the entry of a pending cluster that starts its change now.</summary>
    private static RolloutEntry CreateStartEntry(RolloutInput input, RolloutMember member)
    {
        var shouldKeepBaseline = member.Entry is { Kind: EntryKind.Started } or { HasFailed: true, Problems: not null };
        var entry = new RolloutEntry(input.Target.Revision, member.Desired!.Spec, EntryKind.Started, input.Now)
        {
            Origin = member.Entry?.SettledRevision,
            // The resources that an unfinished change made the cluster skip are not earlier problems.
            Skipped = member.Entry is { Kind: EntryKind.Started } unfinishedEntry ? unfinishedEntry.Skipped : member.SkippedResourceDigests,
            Problems = shouldKeepBaseline ? member.Entry!.Problems : member.ProblemDigests,
        };
        if (!member.IsRollback)
        {
            return entry;
        }

        return entry with
        {
            Kind = EntryKind.RollingBack,
            Problems = null,
            UndoneRevision = member.Entry?.Revision ?? input.Rollout.Base,
        };
    }

    /// <summary>A rollback forgets the specs that it undoes, so that applying them again goes through the waves.</summary>
    private static ImmutableArray<string> ListFormerSpecsAfterStart(RolloutMember member)
    {
        if (member.IsRollback)
        {
            return [.. member.FormerSpecs.TakeWhile(spec => !member.IsDesiredSpec(spec))];
        }

        var isKnownGood = member.RunsKnownGoodSpec && member.RunningSpec != RolloutEntry.UnknownSpec;
        return isKnownGood ? [.. member.FormerSpecs.Append(member.RunningSpec!).TakeLast(MaxFormerSpecs)] : member.FormerSpecs;
    }

    /// <summary>Returns the entry of a cluster that does not start a change now, or null if the base revision describes it.</summary>
    private static RolloutEntry? RefreshEntry(RolloutInput input, RolloutMember member)
    {
        // If the cluster must wait later, its revision must not bring back earlier approval or tombstone annotations.
        var hasNewAuthorizations = HasNewAuthorizations(input, member);
        if (member.HasStarted)
        {
            return RefreshStartedEntry(input, member, hasNewAuthorizations);
        }

        if (member is { Entry: null, IsSuspended: true, RunningSpec: RolloutEntry.UnknownSpec })
        {
            // The cluster must start the spec in Git when it is resumed, even if it has already accepted that spec.
            return RolloutEntry.CreateSettled(NoRevision, RolloutEntry.UnknownSpec);
        }

        // If the cluster must wait later, it needs a revision that defines it, places it in its current wave and does not suspend it.
        var needsOwnEntry = member.Entry is not null || !input.HasActiveBase(member.Key) || hasNewAuthorizations || member.HasMoved;
        var isCurrent = member.Stage == RolloutStage.Settled || member is { Desired: not null, RunningSpec: null };
        return needsOwnEntry && isCurrent ? RolloutEntry.CreateSettled(input.Target.Revision, member.Desired!.Spec) : member.Entry;
    }

    private static bool HasNewAuthorizations(RolloutInput input, RolloutMember member) =>
        input.Rollout.SeenRevision != input.Target.Revision
        && member is { Desired: { } desired, IsBehind: false, IsSuspended: false }
        && member.RunningManifest.Value is { } runningManifest
        && !runningManifest.HasSameAuthorizations(desired);

    private static RolloutEntry RefreshStartedEntry(RolloutInput input, RolloutMember member, bool hasNewAuthorizations)
    {
        var entry = member.Entry!;
        var isFailedOrRecovering = member.HasFailed || entry is { HasFailed: true, Problems: not null };
        return entry with
        {
            Revision = hasNewAuthorizations ? input.Target.Revision : entry.Revision,
            Kind = member.Stage == RolloutStage.Done ? EntryKind.Done : entry.Kind,
            ChangedAt = isFailedOrRecovering ? member.SoakEnd - input.Waves.All[member.WaveIndex].Soak : entry.ChangedAt,
            HasFailed = member.HasFailed,
        };
    }
}
