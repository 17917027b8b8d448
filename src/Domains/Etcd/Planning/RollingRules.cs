using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using static GitOpsOperator.Domains.Etcd.Planning.RuleAnswers;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// A change of what the pods are made from: version, image, resources. Followers first; leadership moves to a member that has it already;
/// the old leader last; one member at a time, and the next only when the last one is back, healthy, caught up and as desired.
/// </summary>
internal static class RollingRules
{
    public static Decision<EtcdStep>? Roll(EtcdPlanningContext s)
    {
        var outdated = s.Voters.Where(s.IsOutdated).ToArray();
        if (outdated.Length == 0 || (IsGrownFirst(s) && CertificateRules.NewcomerRefused(s) is not Progress))
        {
            return null;
        }

        if (RepairRules.VotersAnswer(s) is { } unhealthy)
        {
            return unhealthy;
        }

        if ((SnapshotRules.SnapshotFirst(s) ?? SnapshotRules.TakeAgainBeforeVersion(s)) is { } snapshot)
        {
            return snapshot;
        }

        if (s.Accepted.Spec.Storage is EtcdStorage.Ephemeral)
        {
            return Exchange(s, outdated);
        }

        if (outdated.Where(m => VolumeRules.IsOfOtherStorage(s, m)).ToArray() is { Length: > 0 } moving)
        {
            return Exchange(s, moving);
        }

        // Of two members both are needed, so that the one that is to leave does that first.
        if (s.Voters.Length == 2 && s.Size == 1)
        {
            return null;
        }

        if (DowngradeRules.ReadyFirst(s) is { } unready)
        {
            return unready;
        }

        var next = outdated.FirstOrDefault(m => m.Index != s.Leader?.Index) ?? outdated[0];
        return next.Index == s.Leader?.Index && Updated(s, next) is { Entry: { } to } successor
            ? Gated(s, new EtcdStep.MoveLeader(next.Index, next.Entry!.Id, successor.Index, to.Id))
            : Gated(
                s,
                Update(s, next),
                () =>
                    new EtcdStep.WriteRecord(
                        s.Record with
                        {
                            Intent = new EtcdIntent.Update(next.Index, MemberHealth.VersionOf(next)),
                        },
                        $"{s.Name(next.Index)} is restarted"
                    )
            );
    }

    /// <summary>
    /// Whether a member is added before others are restarted. Fewer than desired and an even number: one was lost, or an addition is half
    /// way. One or two can spare none, and four no more than three can.
    /// </summary>
    private static bool IsGrownFirst(EtcdPlanningContext s) =>
        s.Voters.Length < s.Size && (s.Voters.Length <= 2 || s.Voters.Length % 2 == 0);

    /// <summary>Whether members that keep their volumes are restarted before the cluster grows.</summary>
    public static bool IsDueBeforeGrowth(EtcdPlanningContext s) =>
        s.Accepted.Spec.Storage is EtcdStorage.Persistent
        && s.Voters.Length < s.Size
        && !IsGrownFirst(s)
        && s.Voters.Any(s.IsOutdated)
        && !s.Voters.Any(voter => VolumeRules.IsOfOtherStorage(s, voter));

    /// <summary>
    /// Without a claim a member's data goes with its pod, and a claim's class never changes, so members are exchanged instead: a new one
    /// joins, then one of the old leaves.
    /// There is one more of them meanwhile, never one fewer.
    /// </summary>
    private static Decision<EtcdStep>? Exchange(EtcdPlanningContext s, MemberLive[] outdated)
    {
        if (s.Voters.Length <= s.Size)
        {
            return ScalingRules.Add(s);
        }

        var victim = outdated.LastOrDefault(m => m.Index != s.Leader?.Index) ?? outdated[^1];
        return Gated(
            s,
            new EtcdStep.RemoveMember(victim.Index, victim.Entry!.Id),
            () =>
                new EtcdStep.WriteRecord(
                    s.Record with
                    {
                        Intent = new EtcdIntent.Remove(victim.Index, victim.Entry!.Id, RemovalReason.Shrink),
                    },
                    $"{s.Name(victim.Index)} leaves"
                )
        );
    }

    public static Decision<EtcdStep>? UpdateInFlight(EtcdPlanningContext s)
    {
        if (s.Intent is not EtcdIntent.Update { Index: var index })
        {
            return null;
        }

        var version = s.Accepted.Spec.Version;
        return s.Voters.FirstOrDefault(m => m.Index == index) switch
        {
            null => Write(s, s.Record with { Intent = null }, $"{s.Name(index)} is no longer a voter"),
            var member when IsToRestart(s, member) && s.Voters.Length > 1 && s.Leader?.Index == index => LeadsNow(s, member),
            var member when IsToRestart(s, member) => DowngradeRules.ReadyFirst(s) ?? Gated(s, Update(s, member)),
            var member when !MemberHealth.IsHealthyVoter(member) => new Progress($"{s.Name(index)} to come back with {version}"),
            var member when MemberHealth.VersionOf(member) != version => AnotherVersionAnswers(s, member),
            var member when !s.IsCaughtUp(member) => new Progress($"{s.Name(index)} to catch up with the leader"),
            _ => Write(s, s.Record with { Intent = null, HasBegun = true }, $"{s.Name(index)} is back with {version}"),
        };
    }

    /// <summary>
    /// A tag may be of any form and a digest names no version, so only etcd can say what an image holds. Each rule for versions builds on
    /// what the document says of it.
    /// </summary>
    public static Decision<EtcdStep>? AnotherVersion(EtcdPlanningContext s) =>
        s.Voters.FirstOrDefault(member =>
            !s.IsOutdated(member) && MemberHealth.VersionOf(member) is { } runs && runs != s.Accepted.Spec.Version
        )
            is { } other
            ? AnotherVersionAnswers(s, other)
            : null;

    private static Blocked AnotherVersionAnswers(EtcdPlanningContext s, MemberLive member) =>
        new(
            EtcdBlockers.AnotherVersionAnswers,
            $"{s.Name(member.Index)} runs {member.Pod?.Image ?? "its image"} and answers as etcd {MemberHealth.Status(member)!.Version}, "
                + $"not as {s.Accepted.Spec.Version}",
            "Give the version that this image holds, or an image that holds this version"
        );

    /// <summary>
    /// It has come to lead since its turn was announced. Nothing of it has been taken down, so its turn can be given to another.
    /// </summary>
    private static Decision<EtcdStep> LeadsNow(EtcdPlanningContext s, MemberLive member) =>
        Updated(s, member) is { Entry: { } to } successor
            ? Gated(s, new EtcdStep.MoveLeader(member.Index, member.Entry!.Id, successor.Index, to.Id))
            : Write(s, s.Record with { Intent = null }, $"{s.Name(member.Index)} leads now, so its turn comes later");

    /// <summary>It is not as desired, or the record announces that just this pod goes.</summary>
    public static bool IsToRestart(EtcdPlanningContext s, MemberLive member) =>
        s.IsOutdated(member)
        || (s.Intent is EtcdIntent.Update { Pod: { } uid } && member.Pod is { Terminating: false } pod && pod.Uid == uid);

    public static EtcdStep.UpdateMember Update(EtcdPlanningContext s, MemberLive member)
    {
        var (from, to) = (MemberHealth.VersionOf(member), s.Accepted.Spec.Version);
        var others = s.Voters.Where(m => m.Index != member.Index).Select(MemberHealth.VersionOf).OfType<EtcdVersion>();
        var last =
            from is { } old
            && EtcdVersionRules.RaisesClusterVersion(old, to)
            && EtcdReleases.Find(to) is { Downgrade: null }
            && others.All(other => !EtcdVersionRules.RaisesClusterVersion(other, to));
        return new(member.Index, from, to, last) { Pod = (s.Intent as EtcdIntent.Update)?.Pod };
    }

    /// <summary>A voter that has the change already.</summary>
    private static MemberLive? Updated(EtcdPlanningContext s, MemberLive except) =>
        s.Heir(s.Voters.Where(m => m.Index != except.Index && !s.IsOutdated(m)));
}
