using System.Collections.Immutable;
using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// Repairs and backs up a cluster while the restore that is to replace its data has failed, or waits for its time. That may take days, in
/// which the cluster serves clients as the accepted document says.
/// </summary>
internal static class UpkeepRules
{
    /// <summary>Rules that carry out a change, for which members that are to be stopped for good are not disrupted any more.</summary>
    internal static readonly ImmutableHashSet<string> Changing = ["hibernate", "roll", "shrink", "reached", "hibernation-awaited"];

    /// <summary>Returns what the rules after that of the successor decide, in their order.</summary>
    public delegate IEnumerable<(Decision<EtcdStep> Decision, string Rule)> LaterRules(EtcdPlanningContext context);

    /// <summary>Returns what is done or waited for in the place of the restore's own decision. Null if that is nothing.</summary>
    public static Decision<EtcdStep>? Before(EtcdPlanningContext context, Decision<EtcdStep> restoring, LaterRules rules)
    {
        // A change that has begun is admitted outside of maintenance windows, and the end of all members would be admitted with it.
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

    /// <summary>Returns what the running cluster needs next. Null if that is nothing, or if no cluster runs beside the restore.</summary>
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

    /// <summary>Returns the cluster as if git still said what is accepted, and the successor's first member did not exist.</summary>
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

    /// <summary>Returns why no snapshot may be taken: files are written in turn, and the next is the one that is restored.</summary>
    private static string? Overwritten(EtcdPlanningContext context, SuccessorCluster successor)
    {
        var next = KeptSnapshot.FileAfter(context.Record.Snapshot, context.Accepted.Spec.KeptSnapshots);
        return successor.From is { } from && from.File == next && RestoreRequest.IsOnOwnClaim(context, from)
            ? $"it would be written over {next}, which spec.restore names; backups go on once that is carried out or removed"
            : null;
    }
}
