using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Specs;
using static GitOpsOperator.Domains.Etcd.Planning.RuleAnswers;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// Verifies that the operator owns the cluster and that the cluster matches its record ConfigMap. The operator makes no change until both
/// checks pass.
/// </summary>
internal static class SafetyRules
{
    private const string BringThemBack =
        "Bring enough members back, and it resumes automatically. Where the document keeps them from running (nodeSelector, image, "
        + "resources), correct it in git: those that do not run are restarted with it";

    /// <summary>
    /// Rejects a manifest that was written for another operator if that operator still runs the cluster. A second cluster would be empty,
    /// and clients could reach either cluster. Once a cluster record exists, this operator owns the cluster's name and treats a Service
    /// with that name as an alias.
    /// </summary>
    public static Refused? ClusterOfOtherOperator(EtcdPlanningContext context)
    {
        if (context is not { Desired.WrittenFor: { } project, Live: { Record: null, RecordFault: null, Namesake: { } namesake } })
        {
            return null;
        }

        return new(
            EtcdBlockers.ClusterOfOtherOperator,
            $"the document is one of {project}, and {namesake} is there, as that operator has one for each of its clusters: this one "
                + "is not taken over, and none is made beside it",
            "To leave it to that operator, take the document's group out of repositories.alsoRead in this operator's configuration. To "
                + "move it, have gitops-operator convert write the document anew, and give it another metadata.name and restore: "
                + "{endpoint: URL} for a copy of the data (docs/etcd/migration.md). If the data may go, delete the cluster in that "
                + "operator's way"
        );
    }

    public static Refused? ForeignObjects(EtcdPlanningContext context)
    {
        if (context.Live.Foreign.IsEmpty)
        {
            return null;
        }

        return new(
            ReconcileBlockers.ForeignObjects,
            $"objects with this cluster's names belong to someone else: {string.Join(", ", context.Live.Foreign)}",
            $"{ReconcileBlockers.ForeignObjectsRemediation}. Where somebody has changed the labels of an object of this cluster, give "
                + $"{ObjectLabels.Owner}: {context.Desired.Owner.Label} and {ObjectLabels.Cluster}: {context.Desired.Cluster.Name} back to "
                + "it. A cluster made by other means is taken over by a new one, or copied (docs/etcd/migration.md)"
        );
    }

    public static Blocked? RecordUnreadable(EtcdPlanningContext context)
    {
        if (context.Live.RecordFault is not { } fault)
        {
            return null;
        }

        return new(
            EtcdBlockers.RecordUnreadable,
            $"the record, ConfigMap {context.Names.Record}, cannot be read: {fault}",
            "Put its last good content back; guessing what was in flight could remove a member twice"
        );
    }

    public static Refused? ForeignOwner(EtcdPlanningContext context)
    {
        if (context.Live.Record is not { } record || record.OwnerId == context.Desired.Owner.Value)
        {
            return null;
        }

        return new(
            EtcdBlockers.ForeignOwner,
            $"the record, ConfigMap {context.Names.Record}, belongs to operator '{record.OwnerId}', "
                + $"this one is '{context.Desired.Owner.Value}'",
            "Let the other operator manage the cluster, or give this one the same operator id after the other has stopped"
        );
    }

    /// <summary>
    /// Blocks if another operator instance writes the same cluster record. The operator that detects the conflict stops writing, so it must
    /// first flag the conflict for the other operator. The record is the only object that both operators read.
    /// </summary>
    public static Decision<EtcdStep>? OtherOperator(EtcdPlanningContext context)
    {
        if (context.Live.OtherWriter is not { } other)
        {
            return null;
        }

        if (other is { IsTold: false, Name: var name } && context.Live.Record is { } record)
        {
            return new Act(
                new EtcdStep.WriteRecord(record, $"{name} writes it in turn with this operator, and neither changes anything any more")
                {
                    Contender = name,
                }
            );
        }

        return new Blocked(
            EtcdBlockers.OtherOperator,
            $"{other.Name} writes the record of this cluster in turn with this operator: both have the operator id "
                + $"'{context.Desired.Owner.Value}' and not the same lease, so each undoes what the other does"
                + (context.Live.Record?.Accepted is { } accepted ? $"; last accepted was {accepted.Path} at {accepted.Commit}" : ""),
            "Stop one of them, or give it another operator id. This one continues when the other has written nothing for "
                + $"{RecordWriters.Quiet.TotalMinutes:0} minutes"
        );
    }

    /// <summary>
    /// Blocks while <c>spec.suspend</c> is set. The field is read from Git instead of the accepted manifest, so that a user can also
    /// suspend a change in progress. The cluster record stores the value in case the operator restarts while the manifest is unusable.
    /// </summary>
    public static Decision<EtcdStep>? Suspended(EtcdPlanningContext context)
    {
        var suspends = context.Desired.Spec.Suspend;
        if (context.Desired.IsFromGit && context.Live.Record is { } record && (record.Suspended ?? false) != suspends)
        {
            return Write(
                context,
                record with
                {
                    Suspended = suspends,
                },
                suspends ? "nothing is changed while spec.suspend is true" : "spec.suspend is not true any more"
            );
        }

        return suspends
            ? new Blocked(EtcdBlockers.Suspended, $"spec.suspend is true in {context.Desired.Source.Path}", "Set spec.suspend to false")
            : null;
    }

    public static Blocked? IndexAheadOfRecord(EtcdPlanningContext context)
    {
        var ahead = context.Live.Members.Where(m => m.Index >= context.Record.NextIndex).ToArray();
        if (ahead.Length == 0)
        {
            return null;
        }

        return new(
            EtcdBlockers.IndexAheadOfRecord,
            $"{context.NamesOf(ahead)} exists, though the record says that the next index is {context.Record.NextIndex}: the record is "
                + "older than the cluster",
            $"Put the newest content of ConfigMap {context.Names.Record} back"
        );
    }

    public static Blocked? OtherClusterId(EtcdPlanningContext context)
    {
        if (context.Record.ClusterId is not { } latched)
        {
            return null;
        }

        var strays = context.Live.Members.Where(m => MemberHealth.Status(m) is { } status && status.ClusterId != latched).ToArray();
        if (strays.Length == 0 && (context.Live.Membership is null || context.Live.Membership.ClusterId == latched))
        {
            return null;
        }

        return new(
            EtcdBlockers.OtherClusterId,
            $"{(strays.Length == 0 ? "the member list" : context.NamesOf(strays))} answers for another etcd cluster than {latched:x}, "
                + "which the record remembers",
            "Find out where that cluster came from (a restored or copied volume, a second writer); nothing is changed meanwhile"
        );
    }

    /// <summary>
    /// Reverts edits to the accepted spec in the cluster's record ConfigMap by restoring the spec from Git. Otherwise anyone who can edit
    /// ConfigMaps could start members with an image or flags that bypass the policy. If no change is in progress, the normal acceptance
    /// rule overwrites the edit instead.
    /// </summary>
    public static Decision<EtcdStep>? AcceptedEdited(EtcdPlanningContext context) =>
        context.Intent is not null
        && context.Record.Accepted is { } accepted
        && context.Desired.SpecOf(accepted.BlobId) is { } read
        && read != accepted.Spec
            ? Write(
                context,
                context.Record with
                {
                    Accepted = accepted with { Spec = read },
                },
                $"what {accepted.Path} says at {accepted.Commit} is in force: the record said otherwise of the same document"
            )
            : null;

    // An unknown member that never started has no data and only makes quorum harder to reach. A running member may have been added on
    // purpose.
    public static Decision<EtcdStep>? UnknownMembers(EtcdPlanningContext context)
    {
        var unknown = context.Live.UnknownEntries;
        if (unknown.IsEmpty)
        {
            return null;
        }

        if (
            context.Desired.Mode == DriftMode.Correct
            && context.Record.ClusterId is not null
            && unknown.FirstOrDefault(entry => !entry.Started) is { } idle
        )
        {
            return Gated(context, new EtcdStep.RemoveUnknownMember(idle.Id, idle.PeerUrl));
        }

        return new Blocked(
            EtcdBlockers.UnknownMembers,
            "etcd lists members at addresses that this cluster never gave out: "
                + $"{string.Join(", ", unknown.Select(entry => entry.PeerUrl))}",
            "Remove them with etcdctl member remove, if they are not meant to be there"
        );
    }

    /// <summary>
    /// Blocks if etcd requires a user that the operator does not have, because etcd then rejects membership changes. etcd checks
    /// permissions after the linearizable read, so an authentication error proves quorum.
    /// </summary>
    public static Blocked? AuthenticationEnabled(EtcdPlanningContext context) =>
        context.Live.Members.Any(m => m.Endpoint is EndpointLive.Closed or EndpointLive.Reachable { Status.NeedsUser: true })
            ? new(
                EtcdBlockers.AuthenticationEnabled,
                "etcd's authentication is on, and this operator has no user there: the members run and serve clients, and none is added, "
                    + "removed or restarted",
                "Have somebody with etcd's root user run etcdctl auth disable. Over TLS this operator connects as root, and spec.auth has "
                    + "it switch authentication on again"
            )
            : null;

    public static Decision<EtcdStep>? MembershipUnknown(EtcdPlanningContext context)
    {
        if (context.Live.Membership is not null)
        {
            return null;
        }

        var silent = context.Live.Members.Where(MemberHealth.IsSilentForLong).ToArray();

        // The members may have stopped because their volumes are full. Expanding a volume does not require quorum.
        if (
            silent.Length > 0
            && LostQuorumRules.Approved(context) is null
            && (VolumeRules.Grow(context) ?? VolumeRules.OtherTemplate(context)) is { } larger
        )
        {
            return larger;
        }

        if (context.Live.Members.IsEmpty)
        {
            return LossRules.NothingLeft(context);
        }

        if (LossRules.DataGone(context) is { } gone)
        {
            return gone;
        }

        // The cluster has been stable for longer than an election takes, so an election cannot explain the missing etcd member list.
        if (context.Live.Settled && !context.Live.Members.Any(MemberHealth.IsSilent))
        {
            return LostQuorumRules.Approved(context)
                ?? new Blocked(
                    EtcdBlockers.QuorumLost,
                    $"the member list cannot be read: {context.NamesOf(context.Live.Members)} can reach no majority, and of the others "
                        + "neither a pod nor a volume is left",
                    BringThemBack + LostQuorumRules.Further(context)
                );
        }

        if (silent.Length == 0)
        {
            return new Progress("a linearizable read of the member list");
        }

        if (silent.All(MemberHealth.IsOutOfReach))
        {
            return RepairRules.OutOfReach(context, silent);
        }

        return LostQuorumRules.Approved(context)
            ?? new Blocked(
                EtcdBlockers.QuorumLost,
                $"the member list cannot be read, and {context.NamesOf(silent)} {(silent.Length == 1 ? "has" : "have")} not answered "
                    + $"beyond the grace period{MemberCircumstances.Circumstances(silent)}{AcceptanceRules.Waiting(context)}",
                BringThemBack + LostQuorumRules.Further(context)
            );
    }
}
