using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Rendering;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Plans;
using static GitOpsOperator.Domains.Etcd.Planning.CommonDecisions;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// Decides when a newer manifest replaces the accepted manifest, which is the manifest that the operator is applying. Acceptance runs
/// before the rules that use the accepted manifest, so a new commit can always correct the previous commit. Version changes can lose data,
/// and so can storage changes other than an expansion. The operator defers these changes until it can validate them, and accepts the rest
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
            // Reject the whole manifest if any field is rejected. Otherwise the operator could apply the size but not the version.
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
    /// with their previous configuration, and the operator makes no other change at the same time. If the previous configuration is
    /// rejected or cannot be applied, the operator does not wait, because only a newer manifest can recover the members.
    /// </summary>
    private static bool IsQuorumAwaited(EtcdPlanningContext context) =>
        (context.Live.Membership is null || context.HealthyCount < Quorum.Majority(context.VoterCount))
        && !context.Live.Members.Any(member => member.IsSetRefused)
        && ObjectRules.NetworkPolicy(context) is not Decision<EtcdStep>.Blocked
        && CertificateRules.Certificates(context) is not Decision<EtcdStep>.Blocked
        && (!context.Live.Members.Any(MemberHealth.IsUnresponsiveForLong) || ObjectRules.RestoreMember(context) is not null);

    /// <summary>
    /// Returns whether the members report conflicting etcd member lists, or are behind the Raft log position in the cluster record. In both
    /// cases, a user must first decide which data to keep.
    /// </summary>
    private static bool IsHistoryInDoubt(EtcdPlanningContext context) =>
        context.Live.Membership is not null
        && (
            context.Live.OtherLists.Any(other => other.List is not null)
            || (context.Record.Reached is { } reached && context.Position?.IsBehind(reached) == true)
        );

    /// <summary>Returns the newest manifest, limited to the changes that can be accepted now.</summary>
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
    /// Returns whether the etcd version in the manifest can be accepted now. A new version must first be tested on a snapshot of the data,
    /// and the lowest running version determines whether the change is allowed. Every member must therefore respond, and no member change
    /// or import may be in progress. Reverting a version change is allowed at any time.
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
                && context.Voters.All(voter => VersionChangeRules.VersionOfData(context, voter) is not null)
            );
    }

    /// <summary>
    /// Returns the etcd version that restarted members run while a new version is deferred. Normally, this is the accepted version. If a
    /// member fails to restart on the accepted version or was already down before the rollout, the result is the version that the member
    /// ran before.
    /// </summary>
    private static EtcdVersion GetInterimVersion(EtcdPlanningContext context)
    {
        var accepted = context.Accepted.Spec.Version;
        if (context.Intent is EtcdIntent.Update { Index: var index } && context.Member(index) is { } restarted)
        {
            return MemberHealth.IsUnresponsiveForLong(restarted)
                ? VersionChangeRules.VersionOfData(context, restarted) ?? accepted
                : accepted;
        }

        return
            !context.Stopped.IsEmpty
            && context.Live.Members.Select(m => VersionChangeRules.LastVersionOf(context, m)).Distinct().ToArray() is [{ } all]
            ? all
            : accepted;
    }

    /// <summary>
    /// Returns the newest spec with its etcd version replaced by the given interim version. An image that is pinned by tag or digest is
    /// deferred together with the newer version. So are flags that the interim version does not support.
    /// </summary>
    public static EtcdSpec WithVersion(EtcdPlanningContext context, EtcdVersion version)
    {
        var asked = context.Desired.Spec;
        var former = DocumentOf(context, version);
        var spec = asked.ImageDetails is { Tag: null, Digest: null } or null
            ? asked with
            {
                Version = version,
            }
            : asked with
            {
                Version = former.Version,
                ImageRepository = former.ImageRepository,
                ImageDetails = former.ImageDetails,
            };
        return EtcdFlags.TakenBy(spec.Version, spec.Options.ExtraFlags).Count == spec.Options.ExtraFlags.Count
            ? spec
            : spec with
            {
                Options = spec.Options with { ExtraFlags = former.Options.ExtraFlags },
            };
    }

    /// <summary>
    /// Returns the spec that specifies the given etcd version. This is either the accepted spec, or the previous spec that some members
    /// still run.
    /// </summary>
    private static EtcdSpec DocumentOf(EtcdPlanningContext context, EtcdVersion version)
    {
        var accepted = context.Accepted.Spec;
        var ran = context.Record.Waiting is { } waiting ? context.Desired.Ran(waiting) : accepted;
        return accepted.Version != version && ran.Version == version ? ran : accepted;
    }

    /// <summary>
    /// Returns whether the manifest's storage settings can be accepted now. An expansion is always accepted, because members may need the
    /// space to start. Any other storage change replaces members. Before such a change, the operator checks that the data fits and restarts
    /// stopped voters on their existing volumes.
    /// </summary>
    private static bool IsStorageDue(EtcdPlanningContext context)
    {
        var was = GetInterimStorage(context);
        var asked = context.Desired.Spec.Storage;
        return was == asked
            || (was is EtcdStorage.Persistent small && asked is EtcdStorage.Persistent large && IsLarger(small, large))
            || (context.Live.Membership is not null && IsAtRest(context) && context.Stopped.IsEmpty);
    }

    private static bool IsLarger(EtcdStorage.Persistent was, EtcdStorage.Persistent asked) =>
        was.StorageClassName == asked.StorageClassName && was.Size < asked.Size;

    /// <summary>
    /// Returns the storage settings that restarted members use while a storage change is deferred. Stopped members keep their current
    /// settings, because the PVC template of a StatefulSet is immutable.
    /// </summary>
    private static EtcdStorage GetInterimStorage(EtcdPlanningContext context)
    {
        var templates = context.Stopped.Select(member => (member.StatefulSet?.ClaimSize, member.StatefulSet?.StorageClass));
        return templates.Distinct().ToArray() is [({ } size, var storageClass)]
            ? new EtcdStorage.Persistent(size, storageClass)
            : context.Accepted.Spec.Storage;
    }

    /// <summary>
    /// Returns whether no member change is in progress. A recorded change that can be dropped and planned again does not count.
    /// </summary>
    private static bool IsAtRest(EtcdPlanningContext context) => IntentLeft(context) is null;

    /// <summary>
    /// Returns the recorded member change that must continue after the newer manifest is accepted. Returns null if no change is recorded or
    /// the change can be dropped.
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
                // Keep one failed join on record during a removal, because the volume of a member that failed to join must be deleted too.
                FailedJoins = intent is EtcdIntent.Remove ? Math.Min(context.Record.FailedJoins, 1) : 0,
                Reconnects = 0,
                Unreached = DriftRules.IsUnreached(context),
                HasBegun = context.Record.HasBegun && IsRunByAny(context),
                Intent = intent,
                SnapshotDue = IsSnapshotDue(context, intent),
                DowngradedFrom = DowngradeRules.From(context),
            },
            $"the manifest from commit {PlanText.ShortCommit(context.Desired.Source.Commit)} was "
                + $"{(isWhole ? "" : "partially ")}accepted{Changes(context)}"
        );
    }

    /// <summary>
    /// Returns whether any voter already matches the newer manifest. If no voter does, the restarts are a new change that waits for its own
    /// maintenance window.
    /// </summary>
    private static bool IsRunByAny(EtcdPlanningContext context) =>
        context.Voters.Any(member =>
            !OutdatedMember.Is(context.Desired.Under(context.Desired.Source, context.Live), member, context.Hashes)
        );

    /// <summary>
    /// Returns whether a snapshot must be taken before the rollout. A version change requires a snapshot, unless all members already run
    /// the new version or a restart is in progress. Ephemeral storage has no durability guarantee, so a cluster with ephemeral storage
    /// takes no snapshot and needs no storage class.
    /// </summary>
    private static bool IsSnapshotDue(EtcdPlanningContext context, EtcdIntent? intent)
    {
        var was = context.Accepted.Spec;
        var desired = context.Desired.Spec;
        return was.Version == desired.Version
            ? context.Record.SnapshotDue
            : desired.Storage is EtcdStorage.Persistent
                && intent is not EtcdIntent.Update
                && context.Live.Members.Any(member => VersionChangeRules.LastVersionOf(context, member) != desired.Version);
    }

    private static string Changes(EtcdPlanningContext context)
    {
        var was = context.Accepted.Spec;
        var desired = context.Desired.Spec;
        string[] changes =
        [
            .. was.Version == desired.Version ? Array.Empty<string>() : [$"version {was.Version} -> {desired.Version}"],
            .. was.Size == desired.Size ? Array.Empty<string>() : [$"size {was.Size} -> {desired.Size}"],
        ];
        return changes.Length == 0 ? "" : $": {string.Join(", ", changes)}";
    }
}
