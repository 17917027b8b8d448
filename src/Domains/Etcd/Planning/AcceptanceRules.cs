using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Rendering;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Plans;
using static GitOpsOperator.Domains.Etcd.Planning.RuleAnswers;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// Decides when a newer manifest replaces the accepted manifest. This happens before any rule acts, waits or blocks on the accepted
/// manifest, so a commit can always correct the previous commit. Two changes can lose data and wait until they can be checked: a version
/// change, and a storage change other than an expansion. The rest of the manifest is accepted in the meantime.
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
        return parts.Length == 0 ? "" : $"; {string.Join(" and ", parts)} of the newest commit waits until every member answers";
    }

    /// <summary>
    /// Returns whether acceptance must wait for quorum. After an outage or hibernation, members restart with their previous configuration,
    /// and the operator makes no other change at the same time. Acceptance does not wait if that configuration is rejected or cannot be
    /// applied, because only a newer manifest can then recover the members.
    /// </summary>
    private static bool IsQuorumAwaited(EtcdPlanningContext context) =>
        (context.Live.Membership is null || context.HealthyCount < Quorum.Majority(context.VoterCount))
        && !context.Live.Members.Any(member => member.IsSetRefused)
        && ObjectRules.NetworkPolicy(context) is not Decision<EtcdStep>.Blocked
        && CertificateRules.Certificates(context) is not Decision<EtcdStep>.Blocked
        && (!context.Live.Members.Any(MemberHealth.IsSilentForLong) || ObjectRules.RestoreMember(context) is not null);

    /// <summary>
    /// Returns whether the members contradict each other or are behind the log position in the record. In both cases, a user must first
    /// decide which data to keep.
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
        var spec = IsVersionDue(context) ? asked : WithVersion(context, VersionMeanwhile(context));
        if (!IsStorageDue(context))
        {
            spec = spec with { Storage = StorageMeanwhile(context) };
        }

        if (context.Record.Import is not null)
        {
            // The members of the imported cluster connect in plain text, so TLS and authentication cannot change until they have left.
            spec = spec with
            {
                Tls = context.Accepted.Spec.Tls,
                Auth = context.Accepted.Spec.Auth,
            };
        }

        return context.Desired.Source.InPart(spec);
    }

    /// <summary>
    /// Returns whether the manifest's version can be accepted now. A new version requires a snapshot and a trial on a copy of the data, and
    /// the oldest member determines whether the change is allowed. Every member must therefore respond, and no member change or import may
    /// be in progress. A revert is allowed at any time.
    /// </summary>
    private static bool IsVersionDue(EtcdPlanningContext context)
    {
        var asked = context.Desired.Spec.Version;
        return asked == VersionMeanwhile(context)
            || (context.Intent is EtcdIntent.Update { From: var before } && (asked == before || asked == context.Accepted.Spec.Version))
            || (
                IsAtRest(context)
                && context is { Record.Import: null, Live.Membership: not null }
                && context.Live.Members.All(member => member.Entry is not null)
                && context.Voters.All(voter => VersionChangeRules.VersionOfData(context, voter) is not null)
            );
    }

    /// <summary>
    /// Returns the version to restart members with until a new version can be accepted. This is normally the accepted version. It is the
    /// previous version if a member fails to restart on the accepted version, or has been unresponsive since before the rollout began.
    /// </summary>
    private static EtcdVersion VersionMeanwhile(EtcdPlanningContext context)
    {
        var accepted = context.Accepted.Spec.Version;
        if (context.Intent is EtcdIntent.Update { Index: var index } && context.Member(index) is { } restarted)
        {
            return MemberHealth.IsSilentForLong(restarted) ? VersionChangeRules.VersionOfData(context, restarted) ?? accepted : accepted;
        }

        return
            !context.Stopped.IsEmpty
            && context.Live.Members.Select(m => VersionChangeRules.LastVersionOf(context, m)).Distinct().ToArray() is [{ } all]
            ? all
            : accepted;
    }

    /// <summary>
    /// Returns the newest spec with the given interim version. Settings that belong to the newer version are deferred with it: an image
    /// that is pinned by tag or digest, and flags that the interim version does not support.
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
    /// Returns the spec that introduced a version: either the accepted spec or the spec that the members have run so far.
    /// </summary>
    private static EtcdSpec DocumentOf(EtcdPlanningContext context, EtcdVersion version)
    {
        var accepted = context.Accepted.Spec;
        var ran = context.Record.Waiting is { } waiting ? context.Desired.Ran(waiting) : accepted;
        return accepted.Version != version && ran.Version == version ? ran : accepted;
    }

    /// <summary>
    /// Returns whether the manifest's storage can be accepted now. An expansion is always accepted, because members may need the space to
    /// start. Any other change replaces members, so the operator first checks that the data fits and recovers stopped voters on their
    /// existing volumes.
    /// </summary>
    private static bool IsStorageDue(EtcdPlanningContext context)
    {
        var was = StorageMeanwhile(context);
        var asked = context.Desired.Spec.Storage;
        return was == asked
            || (was is EtcdStorage.Persistent small && asked is EtcdStorage.Persistent large && IsLarger(small, large))
            || (context.Live.Membership is not null && IsAtRest(context) && context.Stopped.IsEmpty);
    }

    private static bool IsLarger(EtcdStorage.Persistent was, EtcdStorage.Persistent asked) =>
        was.StorageClassName == asked.StorageClassName && was.Size < asked.Size;

    /// <summary>
    /// Returns the storage to restart members with until the new storage can be accepted. The PVC template of a StatefulSet is immutable.
    /// </summary>
    private static EtcdStorage StorageMeanwhile(EtcdPlanningContext context)
    {
        var templates = context.Stopped.Select(member => (member.StatefulSet?.ClaimSize, member.StatefulSet?.StorageClass));
        return templates.Distinct().ToArray() is [({ } size, var storageClass)]
            ? new EtcdStorage.Persistent(size, storageClass)
            : context.Accepted.Spec.Storage;
    }

    /// <summary>Returns whether no recorded intent has started, so that the intent can be dropped and decided again.</summary>
    private static bool IsAtRest(EtcdPlanningContext context) => IntentLeft(context) is null;

    /// <summary>
    /// Returns the intent that continues under the newer manifest. Returns null if there is no intent or it can be dropped.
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
                // Keep counting a member that failed to join until its removal is complete, because its volume is deleted with it.
                FailedJoins = intent is EtcdIntent.Remove ? Math.Min(context.Record.FailedJoins, 1) : 0,
                Reconnects = 0,
                Unreached = DriftRules.IsUnreached(context),
                HasBegun = context.Record.HasBegun && IsRunByAny(context),
                Intent = intent,
                SnapshotDue = IsSnapshotDue(context, intent),
                DowngradedFrom = DowngradeRules.From(context),
            },
            $"the document of {PlanText.ShortCommit(context.Desired.Source.Commit)} is "
                + $"accepted{(isWhole ? "" : " in part")}{Changes(context)}"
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
    /// Returns whether a snapshot must be taken first. A version change requires one unless all members already run the new version or a
    /// restart is in progress. Ephemeral storage has no durability guarantee, so such a cluster takes no snapshot and needs no storage
    /// class.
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
