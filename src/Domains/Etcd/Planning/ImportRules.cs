using System.Globalization;
using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using static GitOpsOperator.Domains.Etcd.Planning.RuleAnswers;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// Imports a running, externally managed cluster without downtime. The operator's members join the cluster one at a time. Once they are all
/// voters, the original members are removed one at a time. To etcd and to clients, it remains the same cluster.
/// </summary>
/// <remarks>
/// Before any change, the record lists the foreign members by their etcd IDs. The operator contacts them at the addresses in etcd's member
/// list, and the quorum gate counts them as ordinary voters.
/// </remarks>
internal static class ImportRules
{
    /// <summary>Checks the source cluster and records its members before the operator changes that cluster.</summary>
    /// <param name="record">The initial record of a new cluster.</param>
    public static Decision<EtcdStep> Begin(EtcdPlanningContext context, OtherEtcd from, EtcdRecord record)
    {
        if (context.Live.Import is not { IsAskedAfterMerge: false } import)
        {
            return new Progress($"the etcd at {from.Endpoint} to be asked for its members");
        }

        if (import.Fault is { } fault)
        {
            return new Blocked(
                EtcdBlockers.ImportUnreachable,
                $"the etcd at {from.Endpoint}, which is to be taken over, cannot be asked: {fault}",
                "Give the URL at which this operator reaches it, and clientSecret where it serves clients over TLS; or remove "
                    + "spec.importFrom, and an empty cluster begins"
            );
        }

        var silent = import.Members.Where(m => m.Endpoint is EndpointLive.Unreachable).ToArray();
        if (silent.Length > 0 || context.Live.Membership is null)
        {
            return silent.Any(m => m.IsSilentForLong)
                ? new Blocked(
                    EtcdBlockers.ImportUnreachable,
                    $"of the etcd at {from.Endpoint}, which is to be taken over, {NamesOf(silent)} does not answer this operator at "
                        + string.Join(", ", silent.Select(m => m.Member.ClientUrls)),
                    "Have each of its members run, and list an address for clients at which it is reached (--advertise-client-urls)"
                )
                : new Progress($"all members of the etcd at {from.Endpoint} to answer");
        }

        if (Unsuitable(context, import, context.Live.Membership) is var (why, remediation))
        {
            return new Blocked(
                EtcdBlockers.ImportUnsuitable,
                $"the etcd at {from.Endpoint} is not taken over as it is: {why}",
                $"{remediation}; or copy it into a new cluster (docs/etcd/migration.md)"
            );
        }

        if (!context.Live.Settled)
        {
            return new Progress($"the members of the etcd at {from.Endpoint} to be steady");
        }

        return new Act(
            new EtcdStep.WriteRecord(
                record with
                {
                    ClusterId = context.Live.Membership.ClusterId,
                    Intent = null,
                    NextIndex = Math.Max(record.Intent!.Index, FreeIndex(context, import)),
                    Import = new(from, [.. import.Members.Select(m => m.Member)]),
                },
                $"cluster {context.Live.Membership.ClusterId:x} of {NamesOf(import.Members)} is taken over"
            )
        );
    }

    /// <summary>
    /// Returns the lowest index that is higher than the index in any existing member name. A member is identified by name when it first
    /// starts, so names must be unique.
    /// </summary>
    private static int FreeIndex(EtcdPlanningContext context, ImportLive import) =>
        import.Members.Select(m => context.Names.IndexOfMember(m.Member.Name) + 1 ?? 0).Max();

    private static (string Why, string Remediation)? Unsuitable(EtcdPlanningContext context, ImportLive import, MembershipLive list)
    {
        var version = context.Desired.Spec.Version;
        var quota = EtcdVolumeSizing.QuotaOf(context.Desired.Spec);
        if (import.Members.Any(m => m.Endpoint is EndpointLive.Closed || m.Status is { NeedsUser: true }))
        {
            return (
                "its authentication is on, and this operator has no user there",
                "Have somebody with its root user run etcdctl auth disable"
            );
        }

        if (list.Entries.FirstOrDefault(entry => entry.IsLearner || !entry.Started) is { } joining)
        {
            return (
                $"the member at {joining.PeerUrl} is still joining",
                "Promote it (etcdctl member promote), or remove it (etcdctl member remove)"
            );
        }

        if (FindManaged(context, list) is { } managed)
        {
            return managed;
        }

        if (list.Entries.FirstOrDefault(entry => entry.PeerUrl.Contains("https://", StringComparison.Ordinal)) is { } encrypted)
        {
            return (
                $"its members talk to each other over TLS ({encrypted.PeerUrl}), and those that join would have to be known to its "
                    + "authority",
                "Have them talk in plain text first (etcdctl member update, --listen-peer-urls)"
            );
        }

        if (import.Members.FirstOrDefault(m => m.Status!.Version != version.ToString()) is { } other)
        {
            return (
                $"{other.Member.Name} runs etcd {other.Status!.Version}, and spec.version is {version}",
                "Give the version that it runs"
            );
        }

        if (import.Members.SelectMany(m => m.Status!.Alarms.Concat(m.Status.OtherAlarms.Select(a => a.Name))).FirstOrDefault() is { } alarm)
        {
            return ($"it has raised the alarm {alarm}", "Cure that first, and disarm it (etcdctl alarm disarm)");
        }

        if (import.Members.FirstOrDefault(m => m.Status!.DbSizeBytes >= quota) is { } large)
        {
            return (
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"{large.Member.Name} has stored {large.Status!.DbSizeBytes >> 20}Mi, and the quota here is {quota >> 20}Mi"
                ),
                "Raise options.quotaBackendBytes, and storage.size with it"
            );
        }

        return null;
    }

    /// <summary>
    /// Blocks an import that the manifest does not request. Otherwise anyone who can edit the cluster's record ConfigMap could take over an
    /// unrelated etcd cluster. Also blocks the import if another operator has started to manage the source cluster.
    /// </summary>
    public static Decision<EtcdStep>? GoesOn(EtcdPlanningContext context)
    {
        if (context.Record.Import is not { } import)
        {
            return null;
        }

        if (IsNotAskedFor(context.Desired, context.Record))
        {
            // Keep recording departures even while the import is blocked. The import is complete when the last original member has left.
            return ForeignMemberRules.Departed(context) is Act departed ? departed : NotAsked(context, import.From);
        }

        if (IsUndone(context) || context.Live.Membership is not { } list || FindManaged(context, list) is not var (why, remediation))
        {
            return null;
        }

        return new Blocked(
            EtcdBlockers.ImportUnsuitable,
            $"the etcd at {import.From.Endpoint} is not taken over any further: {why}",
            remediation
        );
    }

    private static Blocked NotAsked(EtcdPlanningContext context, OtherEtcd from)
    {
        var git = context.Desired.IsFromGit ? $"{context.Desired.Source.Path} does not ask for that" : "the document in git cannot be read";
        return new(
            EtcdBlockers.ImportNotAsked,
            $"the record of the cluster says that the etcd at {from.Endpoint} is being taken over, and {git}; nothing is changed, and "
                + "members of both keep running",
            $"Have the document give spec.importFrom with the endpoint {from.Endpoint} until the cluster has been taken over; or if nobody "
                + $"has ever asked for that, remove import from the ConfigMap {context.Names.Record}"
        );
    }

    /// <summary>Returns whether the cluster record contains an import that the manifest does not request.</summary>
    public static bool IsNotAskedFor(EtcdDesired desired, EtcdRecord record) => record.Import is { } import && !desired.AsksFor(import);

    /// <summary>Detects members that an instance of this operator manages as part of another cluster.</summary>
    private static (string Why, string Remediation)? FindManaged(EtcdPlanningContext context, MembershipLive list) =>
        list
            .Entries.Select(entry => EtcdNames.ClusterOfPeerUrl(entry.PeerUrl))
            .FirstOrDefault(known => known is not null && known != context.Live.Cluster)
            is { } managed
            ? (
                $"its members are those of cluster {managed}, which has an operator like this one, and that would put back whoever leaves",
                "Change that cluster by its own document"
            )
            : null;

    /// <summary>
    /// Rejects a manifest that adds <c>importFrom</c> to an existing cluster, because the user may have intended a new cluster. A cluster
    /// that was created by an import may keep the field.
    /// </summary>
    public static Refused? IntoExisting(EtcdPlanningContext context) =>
        context.Desired.Spec.ImportFrom is { } from
        && context.Accepted.Spec.ImportFrom?.Endpoint != from.Endpoint
        && context.Live.Record?.Import?.From.Endpoint != from.Endpoint
            ? new(
                EtcdBlockers.ImportIntoExisting,
                $"spec.importFrom names {from.Endpoint}, and this cluster is there already, with data of its own; nothing of this commit "
                    + "is applied",
                "Give importFrom in the document of a new cluster, with another metadata.name; or remove it"
            )
            : null;

    /// <summary>
    /// Returns whether a tombstone was added during an import, which reverts the import. The operator's members then leave the source
    /// cluster. Original members that have already been removed are not restored.
    /// </summary>
    public static bool IsUndone(EtcdPlanningContext context) =>
        context.Live.Record is { Import: not null, Deleted: null } record && context.Desired.Tombstone == record.Incarnation;

    /// <summary>
    /// Reverts an import. The normal scale-down rules remove the operator's members from etcd before any Kubernetes object is deleted. A
    /// stopped member that remained in the etcd member list would make quorum harder to reach.
    /// </summary>
    /// <returns>An update of the cluster record that prepares the revert, or null if no update is needed.</returns>
    public static Decision<EtcdStep>? GiveBack(EtcdPlanningContext context)
    {
        if (context.Record.Import is { IsGivenBack: false } import && context.Intent is not EtcdIntent.Remove)
        {
            return Write(
                context,
                context.Record with
                {
                    Import = import with { IsGivenBack = true },
                },
                "the import is undone by a tombstone"
            );
        }

        return context is { Live.Membership: not null, Intent: EtcdIntent.Add { Index: var joining }, IntentIsUntouched: true }
            ? Write(context, context.Record with { Intent = null }, $"{context.Name(joining)} does not join, since the import is undone")
            : null;
    }

    /// <summary>Resumes the import if the tombstone is removed before the revert is complete.</summary>
    public static Decision<EtcdStep>? Continue(EtcdPlanningContext context) =>
        context.Record.Import is { IsGivenBack: true } import && context.Intent is not EtcdIntent.Remove
            ? Write(
                context,
                context.Record with
                {
                    Import = import with { IsGivenBack = false },
                },
                "the tombstone is gone, and the import continues"
            )
            : null;

    /// <summary>Describes the progress of the import for the status. Returns null if no import is in progress.</summary>
    public static string? Progress(EtcdPlanningContext context)
    {
        if (context.Live.Record?.Import is not { } import)
        {
            return null;
        }

        if (IsUndone(context))
        {
            return $"giving the etcd at {import.From.Endpoint} back, {context.Voters.Length} to leave";
        }

        return context.Voters.Length < context.Size
            ? $"taking over the etcd at {import.From.Endpoint}, {context.Voters.Length} of {context.Size} joined"
            : $"taking over the etcd at {import.From.Endpoint}, {import.Members.Count} of its own to leave";
    }

    private static string NamesOf(IEnumerable<ForeignMemberLive> members) => string.Join(", ", members.Select(m => m.Member.Name));
}
