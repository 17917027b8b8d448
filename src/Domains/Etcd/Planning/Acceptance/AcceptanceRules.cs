using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Rendering;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Plans;
using static GitOpsOperator.Domains.Etcd.Planning.CommonDecisions;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// Decides when the operator accepts a newer manifest from Git. The operator applies only the accepted manifest. Acceptance runs before the
/// rules that use the accepted manifest, so a new commit can always correct the previous commit. Two kinds of change can lose data: version
/// changes, and storage changes other than an expansion. The operator defers these changes until it can validate them, and accepts the rest
/// of the manifest in the meantime.
/// </summary>
internal static class AcceptanceRules
{
    public static Decision<EtcdStep>? AcceptDesired(EtcdPlanningContext context)
    {
        if (
            context.Record is { ClusterId: null } or { Hibernates: true }
            || context.Record.Accepted == context.Desired.Source
            || !context.Desired.IsFromGit
            || IsQuorumAwaited(context)
            || IsHistoryInDoubt(context)
            // Reject the whole manifest if any field is rejected. Otherwise a commit could be half applied, such as a new size without the
            // new version.
            || VersionChangeRules.ChangeRefused(context) is not null
        )
        {
            return null;
        }

        var taken = Taken(context);
        if (taken.Spec == context.Accepted.Spec && taken != context.Desired.Source)
        {
            return null;
        }

        return context.WorseThanReviewed is { } worse
            ? ReviewRules.Postpone(context, worse)
            : Accept(context with { Desired = context.Desired with { Source = taken } }, isWhole: taken == context.Desired.Source);
    }

    /// <summary>
    /// Returns a message suffix that lists the deferred fields of the newest manifest, or an empty string if no field is deferred.
    /// </summary>
    public static string Waiting(EtcdPlanningContext context)
    {
        if (context.Record.Accepted == context.Desired.Source || VersionChangeRules.ChangeRefused(context) is not null)
        {
            return "";
        }

        var was = context.Accepted.Spec;
        var asked = context.Desired.Spec;
        string[] parts =
        [
            .. was.Version == asked.Version ? Array.Empty<string>() : [$"spec.version {asked.Version}"],
            .. was.Storage == asked.Storage ? Array.Empty<string>() : ["spec.storage"],
        ];
        return parts.Length == 0 ? "" : $". The latest change to {string.Join(" and ", parts)} is deferred until all members respond";
    }

    /// <summary>
    /// Returns whether the operator must wait for quorum before accepting a newer manifest. After an outage or hibernation, members restart
    /// with their previous configuration, and the operator makes no other change at the same time. The operator does not wait if the
    /// previous configuration is rejected or cannot be applied. In that case, only a newer manifest can recover the members.
    /// </summary>
    private static bool IsQuorumAwaited(EtcdPlanningContext context) =>
        (context.Live.Membership is null || !context.HasHealthyQuorum)
        && !context.Live.Members.Any(member => member.IsSetRefused)
        && ObjectRules.NetworkPolicy(context) is not Decision<EtcdStep>.Blocked
        && CertificateRules.Certificates(context) is not Decision<EtcdStep>.Blocked
        && (!context.Live.Members.Any(MemberHealth.IsUnresponsiveForLong) || ObjectRules.RestoreMember(context) is not null);

    /// <summary>
    /// Returns true if the members report conflicting etcd member lists. Also returns true if their Raft log is behind the position stored
    /// in the cluster record. In both cases, a user must first decide which data to keep.
    /// </summary>
    private static bool IsHistoryInDoubt(EtcdPlanningContext context) =>
        context.Live.Membership is not null
        && (
            context.Live.OtherLists.Any(other => other.List is not null)
            || (context.Record.Reached is { } reached && context.Position?.IsBehind(reached) == true)
        );

    /// <summary>Returns the newest manifest, without the changes that must be deferred.</summary>
    public static AcceptedSpec Taken(EtcdPlanningContext context)
    {
        var asked = context.Desired.Spec;
        var spec = IsVersionDue(context) ? asked : WithVersion(context, GetInterimVersion(context));
        if (!IsStorageDue(context))
        {
            spec = spec with { Storage = GetInterimStorage(context) };
        }

        if (context.Record.Import is not null)
        {
            // The original members of an imported cluster use plain text. TLS and authentication cannot change until those members leave.
            spec = spec with
            {
                Tls = context.Accepted.Spec.Tls,
                Auth = context.Accepted.Spec.Auth,
            };
        }

        return context.Desired.Source.InPart(spec);
    }

    /// <summary>
    /// Returns whether the etcd version in the manifest can be accepted now. A new version is accepted only if every member responds and no
    /// member change or import is in progress. This is because the operator must check the new version against the lowest running version,
    /// and test it on a snapshot of the data. Reverting a version change is allowed at any time.
    /// </summary>
    private static bool IsVersionDue(EtcdPlanningContext context)
    {
        var asked = context.Desired.Spec.Version;
        return asked == GetInterimVersion(context)
            || (context.Intent is EtcdIntent.Update { From: var before } && (asked == before || asked == context.Accepted.Spec.Version))
            || (
                IsAtRest(context)
                && context is { Record.Import: null, Live.Membership: not null }
                && context.Live.Members.All(member => member.Entry is not null)
                && context.Voters.All(voter => context.Target(voter).DataVersion is not null)
            );
    }

    /// <summary>
    /// Returns the etcd version to restart members with while a version change is deferred. Normally, this is the version in the accepted
    /// manifest. If a member fails to restart with that version, the result is the member's previous version. The same applies if the
    /// member was already down before the rollout.
    /// </summary>
    private static EtcdVersion GetInterimVersion(EtcdPlanningContext context)
    {
        var accepted = context.Accepted.Spec.Version;
        if (context.Intent is EtcdIntent.Update { Index: var index } && context.Member(index) is { } restarted)
        {
            return MemberHealth.IsUnresponsiveForLong(restarted) ? context.Target(restarted).DataVersion ?? accepted : accepted;
        }

        return
            context.StoppedVoters.Any() && context.Live.Members.Select(m => context.Target(m).LastVersion).Distinct().ToArray() is [{ } all]
            ? all
            : accepted;
    }

    /// <summary>
    /// Returns the newest spec with its etcd version replaced by the given version. If the newest spec pins an image by tag or digest, the
    /// image change is deferred too. If the given version does not support all extra flags in the newest spec, the previous flags are kept.
    /// </summary>
    public static EtcdSpec WithVersion(EtcdPlanningContext context, EtcdVersion version)
    {
        var asked = context.Desired.Spec;
        var isPrevious = context.Accepted.Spec.Version != version && context.PreviousSpec.Version == version;
        var former = isPrevious ? context.PreviousSpec : context.Accepted.Spec;
        var spec = asked with { Version = version };
        if (asked.ImageDetails is { Tag: not null } or { Digest: not null })
        {
            spec = asked with { Version = former.Version, ImageRepository = former.ImageRepository, ImageDetails = former.ImageDetails };
        }

        var isSupported = EtcdFlags.TakenBy(spec.Version, spec.Options.ExtraFlags).Count == spec.Options.ExtraFlags.Count;
        return isSupported ? spec : spec with { Options = spec.Options with { ExtraFlags = former.Options.ExtraFlags } };
    }

    /// <summary>
    /// Returns whether the manifest's storage settings can be accepted now. An expansion is always accepted, because members may need the
    /// space to start. Any other storage change requires replacing the members. Before such a change, the operator checks that the data
    /// fits on the new volumes and restarts stopped voters on their existing volumes.
    /// </summary>
    private static bool IsStorageDue(EtcdPlanningContext context)
    {
        var was = GetInterimStorage(context);
        var asked = context.Desired.Spec.Storage;
        return was == asked
            || (was is EtcdStorage.Persistent small && asked is EtcdStorage.Persistent large && IsLarger(small, large))
            || (context.Live.Membership is not null && IsAtRest(context) && !context.StoppedVoters.Any());
    }

    private static bool IsLarger(EtcdStorage.Persistent was, EtcdStorage.Persistent asked) =>
        was.StorageClassName == asked.StorageClassName && was.Size < asked.Size;

    /// <summary>
    /// Returns the storage settings to restart members with while a storage change is deferred. Stopped members keep their current
    /// settings, because the PVC template of a StatefulSet is immutable.
    /// </summary>
    private static EtcdStorage GetInterimStorage(EtcdPlanningContext context)
    {
        var templates = context.StoppedVoters.Select(member => (member.StatefulSet?.ClaimSize, member.StatefulSet?.StorageClass));
        return templates.Distinct().ToArray() is [({ } size, var storageClass)]
            ? new EtcdStorage.Persistent(size, storageClass)
            : context.Accepted.Spec.Storage;
    }

    /// <summary>
    /// Returns true if no member is being added, removed or restarted. Ignores a recorded change that the operator can safely cancel and
    /// plan again.
    /// </summary>
    private static bool IsAtRest(EtcdPlanningContext context) => IntentLeft(context) is null;

    /// <summary>
    /// Returns the member addition, removal or restart that must continue after the newer manifest is accepted. Returns null if the cluster
    /// record has no such change or the change can safely be canceled.
    /// </summary>
    private static EtcdIntent? IntentLeft(EtcdPlanningContext context) =>
        context.Intent switch
        {
            EtcdIntent.Add when context.Live.Membership is not null && context.IntentIsUntouched => null,
            EtcdIntent.Update { Index: var index } when context.Member(index) is { } member && MemberHealth.IsHealthyVoter(member) => null,
            var intent => intent,
        };

    private static Decision<EtcdStep> Accept(EtcdPlanningContext context, bool isWhole)
    {
        var intent = IntentLeft(context);
        return Write(
            context,
            context.Record with
            {
                Accepted = context.Desired.Source,
                Held = null,
                // During a removal, leave the count of failed joins at one, so that the volume of the member that failed to join is deleted
                // too.
                FailedJoins = intent is EtcdIntent.Remove ? Math.Min(context.Record.FailedJoins, 1) : 0,
                Reconnects = 0,
                Unreached = DriftRules.IsUnreached(context),
                HasBegun = context.Record.HasBegun && IsHalfApplied(context),
                Intent = intent,
                SnapshotDue = IsSnapshotDue(context, intent),
                DowngradedFrom = DowngradeRules.From(context),
            },
            $"the manifest from commit {PlanText.ShortCommit(context.Desired.Source.Commit)} was "
                + $"{(isWhole ? "" : "partially ")}accepted{Changes(context)}"
        );
    }

    /// <summary>
    /// Returns whether some voters already match the newer manifest and others still have to be restarted or removed. If no voter matches,
    /// the rollout counts as a new change and must wait for a maintenance window.
    /// </summary>
    private static bool IsHalfApplied(EtcdPlanningContext context)
    {
        var newer = context.Desired.Under(context.Desired.Source, context.Live);
        var matching = context.Voters.Count(voter => voter.StatefulSet is not null && !OutdatedMember.Is(newer, voter, context.Hashes));
        return matching > 0 && (matching < context.Voters.Length || context.Voters.Length > newer.Spec.Size);
    }

    /// <summary>
    /// Returns whether a snapshot must be taken before the rollout. A version change requires a snapshot, unless all members already run
    /// the new version or a restart is in progress. A cluster with ephemeral storage does not guarantee durability, so the operator skips
    /// the snapshot. Such a cluster therefore needs no storage class.
    /// </summary>
    private static bool IsSnapshotDue(EtcdPlanningContext context, EtcdIntent? intent)
    {
        var was = context.Accepted.Spec;
        var desired = context.Desired.Spec;
        return was.Version == desired.Version
            ? context.Record.SnapshotDue
            : desired.Storage is EtcdStorage.Persistent
                && intent is not EtcdIntent.Update
                && context.Live.Members.Any(member => context.Target(member).LastVersion != desired.Version);
    }

    private static string Changes(EtcdPlanningContext context)
    {
        var (was, desired) = (context.Accepted.Spec, context.Desired.Spec);
        string[] changes =
        [
            .. EtcdPlanSummary.Change("version", was.Version, desired.Version),
            .. EtcdPlanSummary.Change("size", was.Size, desired.Size),
        ];
        return changes.Length == 0 ? "" : $": {string.Join(", ", changes)}";
    }
}
