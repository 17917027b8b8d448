using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Rendering;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Plans;
using static GitOpsOperator.Domains.Etcd.Planning.RuleAnswers;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// Decides when a newer document takes the place of the accepted one: before any rule acts for the accepted one, waits for it or is blocked
/// by it. So a commit can correct whatever the one before it asked for. Only what could cost data waits until it can be judged: another
/// version, and storage that is not just larger. Everything else of the document is accepted meanwhile.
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
            // Nothing of a document is accepted of which a part is refused: its size would be applied, and its version not.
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

    /// <summary>Returns what waits of the newest document, as the end of a sentence; empty where nothing does.</summary>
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
    /// While most members are on their way they come back with what they ran: after an outage, or after hibernation, nothing else is
    /// changed at the same time. Where what they ran is refused, or cannot be given to them, only a newer document brings them back.
    /// </summary>
    private static bool IsQuorumAwaited(EtcdPlanningContext context) =>
        (context.Live.Membership is null || context.HealthyCount < Quorum.Majority(context.VoterCount))
        && !context.Live.Members.Any(member => member.IsSetRefused)
        && ObjectRules.NetworkPolicy(context) is not Decision<EtcdStep>.Blocked
        && CertificateRules.Certificates(context) is not Decision<EtcdStep>.Blocked
        && (!context.Live.Members.Any(MemberHealth.IsSilentForLong) || ObjectRules.RestoreMember(context) is not null);

    /// <summary>
    /// Members contradict each other, or are behind what the record knows: a person decides first which data is the cluster's.
    /// </summary>
    private static bool IsHistoryInDoubt(EtcdPlanningContext context) =>
        context.Live.Membership is not null
        && (
            context.Live.OtherLists.Any(other => other.List is not null)
            || (context.Record.Reached is { } reached && context.Position?.IsBehind(reached) == true)
        );

    /// <summary>Returns the newer document as far as it can be accepted now.</summary>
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
            // Members of the other cluster connect in plain text, and stay until ours can do without them.
            spec = spec with
            {
                Tls = context.Accepted.Spec.Tls,
                Auth = context.Accepted.Spec.Auth,
            };
        }

        return context.Desired.Source.InPart(spec);
    }

    /// <summary>
    /// Whether the document's version may be accepted now. Another one than members ran needs a snapshot and a trial on a copy of the data,
    /// and the oldest member decides whether it may be gone to: so every member has to answer, and none may be in the middle of a change,
    /// nor belong to a cluster that is being taken over. The way back is open at any time.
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
    /// The version that members are restarted with until another one is due. Where a member does not come back with the accepted one, or
    /// has been silent since before anybody ran it, that is what members ran before.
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
    /// Returns the newest document with the version that members are restarted with meanwhile. What belongs to the newer version waits with
    /// it: an image that is named by its tag or digest, and flags that the version meanwhile does not take.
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

    /// <summary>Returns the document that a version came with: the accepted one, or the one that members have run until now.</summary>
    private static EtcdSpec DocumentOf(EtcdPlanningContext context, EtcdVersion version)
    {
        var accepted = context.Accepted.Spec;
        var ran = context.Record.Waiting is { } waiting ? context.Desired.Ran(waiting) : accepted;
        return accepted.Version != version && ran.Version == version ? ran : accepted;
    }

    /// <summary>
    /// Larger volumes may be what members need to start. Any other change takes new members: the room for the data is judged first, and a
    /// voter that does not run is brought back on the volume that it has.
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

    /// <summary>What members are restarted with until another storage is due: a claim's template never changes.</summary>
    private static EtcdStorage StorageMeanwhile(EtcdPlanningContext context)
    {
        var templates = context.Stopped.Select(member => (member.StatefulSet?.ClaimSize, member.StatefulSet?.StorageClass));
        return templates.Distinct().ToArray() is [({ } size, var storageClass)]
            ? new EtcdStorage.Persistent(size, storageClass)
            : context.Accepted.Spec.Storage;
    }

    /// <summary>Nothing that was announced has begun, so that it can be dropped and decided anew.</summary>
    private static bool IsAtRest(EtcdPlanningContext context) => IntentLeft(context) is null;

    /// <summary>What goes on under the newer document: what was announced and has not begun does not.</summary>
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
                // A newcomer that never joined is counted until it is gone, since its volume goes with it.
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
    /// Whether a member is as the newer document has it. If none is, restarting them is another change, which waits for its own time.
    /// </summary>
    private static bool IsRunByAny(EtcdPlanningContext context) =>
        context.Voters.Any(member =>
            !OutdatedMember.Is(context.Desired.Under(context.Desired.Source, context.Live), member, context.Hashes)
        );

    /// <summary>
    /// No member has run the version yet, and none is on its way back to it. Ephemeral storage promises nothing, so nothing is asked of the
    /// cluster's storage classes.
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
