using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Plans;
using static GitOpsOperator.Domains.Etcd.Planning.RuleAnswers;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// Before the first member is restarted with another version, a snapshot is taken and verified: once all are new, no old version starts
/// on their data, and what was saved before is the only way back.
/// </summary>
internal static class SnapshotRules
{
    /// <summary>The pod is not needed any more, or what it was to come before has not to be done any more.</summary>
    public static Decision<EtcdStep>? SnapshotOver(EtcdPlanningContext s) =>
        s switch
        {
            { Record.SnapshotDue: false, Live.Snapshot: { Terminating: false, Uid: var uid } snapshot }
                when !AskedSnapshotRules.IsAsked(s) || snapshot.File != s.Live.AskedSnapshot => new Act(new EtcdStep.EndSnapshot(uid)),
            { Record.SnapshotDue: true, Intent: null } when !s.Voters.Any(s.IsOutdated) || GoesBack(s) => Write(
                s,
                s.Record with
                {
                    SnapshotDue = false,
                },
                "no snapshot is needed any more"
            ),
            _ => null,
        };

    private static bool GoesBack(EtcdPlanningContext s) =>
        s.Voters.Select(MemberHealth.VersionOf).OfType<EtcdVersion>().ToArray() is { Length: > 0 } running
        && running.Min() == s.Accepted.Spec.Version;

    public static Decision<EtcdStep>? SnapshotFirst(EtcdPlanningContext s)
    {
        if (
            !s.Record.SnapshotDue
            || (s.Voters.FirstOrDefault(m => s.IsOutdated(m) && m.Index != s.Leader?.Index) ?? s.Voters.FirstOrDefault(s.IsOutdated))
                is not { } member
            || MemberHealth.VersionOf(member) is not { } of
            || member.Pod?.Image is not { } image
        )
        {
            return null;
        }

        var accepted = s.Accepted.Source;
        var (version, file) = (accepted.Spec.Version, $"{PlanText.ShortCommit(accepted.Commit)}-before-{accepted.Spec.Version}.db");
        return
            version >= of
            && s.Live.Snapshot is { Terminating: false } taken
            && taken.File == file
            && Unfit(s, accepted.Spec, taken) is { } unfit
            ? unfit
            : KeptSnapshots.Keep(
                s,
                file,
                $"the snapshot before etcd {accepted.Spec.Version}",
                "or put spec.version back",
                KeptSnapshots.Take(s, file, member.Index, of, image) with
                {
                    ServedBy = version >= of ? accepted.Spec.Image : null,
                },
                kept => KeptSnapshots.WithKept(s, kept, of) with { SnapshotDue = false }
            );
    }

    /// <summary>Has the snapshot before another version taken again where it has become old before the first restart.</summary>
    public static Act? TakeAgainBeforeVersion(EtcdPlanningContext s) =>
        s.Accepted.Spec.Storage is EtcdStorage.Persistent
        && s.Record is { SnapshotDue: false, HasBegun: false }
        && s.Voters.All(voter => MemberHealth.VersionOf(voter) is { } runs && runs != s.Accepted.Spec.Version)
            ? TakeAgain(s)
            : null;

    /// <summary>
    /// Has a snapshot taken again that has become old while the step after it waited, such as for a maintenance window: it would lack what
    /// was written since. Null where it is recent.
    /// </summary>
    public static Act? TakeAgain(EtcdPlanningContext s)
    {
        if (!s.Live.IsSnapshotOld)
        {
            return null;
        }

        // The pod of the old one would be taken for that of the new one.
        if (s.Live.Snapshot is { State: SnapshotState.Verified, Terminating: false, Uid: var uid })
        {
            return new(new EtcdStep.EndSnapshot(uid));
        }

        const string Why = "the last snapshot is old, and another one is taken right before the change";
        return new(new EtcdStep.WriteRecord(s.Record with { SnapshotDue = true }, Why) { PrecedesDisruption = true });
    }

    /// <summary>
    /// What git asks for is started on a copy of the data first: whatever is wrong with it is known before a member has it. Null where
    /// nothing is.
    /// </summary>
    private static Blocked? Unfit(EtcdPlanningContext s, EtcdSpec asked, SnapshotLive taken) =>
        taken is { IsNotServed: true } && (taken.State == SnapshotState.Failed || taken.CannotStart)
            ? new(
                EtcdBlockers.VersionDoesNotStart,
                $"{asked.Image} does not run on a copy of the members' data: "
                    + $"{MemberCircumstances.FatalLine(taken.Fault) ?? taken.WaitingReason ?? "it has ended"}; no member is touched",
                "Give a version, an image and options.extraFlags that do, or put spec.version back; or fix what is named and delete pod "
                    + $"{s.Names.SnapshotPod}, and it is tried again"
            )
        : taken.Served?.Content is { By: var by } && by != asked.Version
            ? new(
                EtcdBlockers.AnotherVersionAnswers,
                $"{asked.Image} answers as etcd {by}, not as {asked.Version}; no member is touched",
                "Give the version that this image holds, or an image that holds this version"
            )
        : null;
}
