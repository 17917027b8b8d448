using System.Collections.Immutable;
using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// Continues repairs and backups while a restore of the cluster is blocked or postponed. The restore can wait for days. Meanwhile, the
/// cluster serves clients and runs the accepted manifest.
/// </summary>
internal static class UpkeepRules
{
    /// <summary>
    /// The rules that roll out a change. They are skipped while a restore is pending, because the restore will stop the current members
    /// anyway.
    /// </summary>
    internal static readonly ImmutableHashSet<string> Changing = ["hibernate", "roll", "shrink", "reached", "hibernation-awaited"];

    /// <summary>
    /// Returns the decisions of all rules that follow the <c>successor</c> rule, which performs restores. The decisions are in rule order.
    /// </summary>
    public delegate IEnumerable<(Decision<EtcdStep> Decision, string Rule)> LaterRules(EtcdPlanningContext context);

    /// <summary>
    /// Returns the decision of any other rule that takes precedence over the pending restore, such as a repair of the running cluster.
    /// Returns null if no rule takes precedence.
    /// </summary>
    public static Decision<EtcdStep>? Before(EtcdPlanningContext context, Decision<EtcdStep> restoring, LaterRules rules)
    {
        // Finish any restart or removal in progress before the restore. A started change may continue outside the maintenance window. The
        // restore would otherwise inherit this exemption and stop all members outside the window.
        var wouldSlipIn =
            restoring is Act { Step: var step }
            && context.Intent is EtcdIntent.Update or EtcdIntent.Remove
            && step.Describe(context.Live).IsDisruptive;
        if (restoring is not Blocked && !wouldSlipIn)
        {
            return null;
        }

        return Next(context, rules) switch
        {
            ({ } decision, _) when decision is Act or Progress => decision,
            ({ } blocked, "removal-in-flight") when wouldSlipIn => blocked,
            _ => null,
        };
    }

    /// <summary>
    /// Returns the next decision for the running cluster while a restore is pending. Returns null if the cluster needs no action or is not
    /// running.
    /// </summary>
    public static (Decision<EtcdStep> Decision, string Rule)? Next(EtcdPlanningContext context, LaterRules rules)
    {
        var record = context.Record;
        if (record is not { ClusterId: not null, Hibernates: false, Successor: { IsRestored: false, OnlyWithoutQuorum: false } successor })
        {
            return null;
        }

        var next = rules(WithoutRestore(context, successor)).FirstOrDefault(answer => !Changing.Contains(answer.Rule));
        var isAnotherLife =
            next.Decision is Act { Step: EtcdStep.WriteRecord { Record: var written } }
            && (written.Successor != successor || written.Deleted != record.Deleted);
        return next.Decision is null || isAnotherLife ? null : next;
    }

    /// <summary>
    /// Returns a planning context that hides the pending restore from the other rules. The context shows the accepted manifest as the
    /// latest manifest in Git, and omits the first member of the restored cluster.
    /// </summary>
    private static EtcdPlanningContext WithoutRestore(EtcdPlanningContext context, SuccessorCluster successor) =>
        new(
            context.Desired with
            {
                Source = context.Accepted.Source,
            },
            context.Live with
            {
                Members = context.Live.Members.RemoveAll(member => member.Index == successor.Seed),
                AskedSnapshotFault = context.Live.AskedSnapshotFault ?? Overwritten(context, successor),
            },
            context.Hashes,
            context.Gate,
            context.Review
        );

    /// <summary>
    /// Returns an error message if the next snapshot in the rotation would overwrite the file to be restored. Otherwise returns null.
    /// </summary>
    private static string? Overwritten(EtcdPlanningContext context, SuccessorCluster successor)
    {
        var next = KeptSnapshot.FileAfter(context.Record.Snapshot, context.Accepted.Spec.KeptSnapshots);
        return successor.From is { } from && from.File == next && RestoreRequest.IsOnOwnClaim(context, from)
            ? $"the snapshot would overwrite {next}, which spec.restore needs. Backups resume when the restore is complete or canceled"
            : null;
    }
}
