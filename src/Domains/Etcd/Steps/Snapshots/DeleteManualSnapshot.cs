using GitOpsOperator.Domains.Etcd.Steps.Snapshots;
using GitOpsOperator.Reconcile.Backups;
using GitOpsOperator.Reconcile.Backups.Catalog;

namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>Starts the pod that deletes a snapshot. A user has requested this, so it is not an effect of any change.</summary>
    public sealed record DeleteManualSnapshot(string Request, StoredBackup Backup) : EtcdStep
    {
        public override StepDescription Describe(EtcdLive liveBefore) =>
            new()
            {
                Symbol = StepSymbol.Remove,
                Subject = liveBefore.Cluster.Name,
                Sentence = $"delete the snapshot {Backup.File ?? Backup.Object}, as requested",
                ClientImpact = "",
                Risk = RiskClass.None,
                Undo = "take a new snapshot",
                IsMinor = true,
                IsDisruptive = false,
            };

        internal override async Task<StepOutcome> ExecuteAsync(EtcdExecution execution, CancellationToken cancellationToken)
        {
            if (await execution.OperatorImageResolver.ResolveImageAsync(cancellationToken) is not { } image)
            {
                return MissingOperatorImage.Outcome;
            }

            var (objects, desired) = (execution.Objects, execution.Accepted);
            await ToolPods.CreateOrExpandClaimAsync(objects, EtcdRendering.RenderSnapshotClaim(desired)!, cancellationToken);
            var context = ToolPodContext.Read(execution.Live, objects.Kinds.Pods.Cache);
            await objects.ApplyAsync(
                objects.Kinds.Pods,
                EtcdRendering.RenderDeletionPod(desired, Request, Backup, image, context),
                cancellationToken
            );
            return Done;
        }

        internal override EtcdLive ApplyTo(EtcdLive live, EtcdModel model) =>
            live with
            {
                Snapshot = new(TakeSnapshot.PlannedPodUid, Request, SnapshotState.InProgress, Terminating: false),
            };
    }
}
