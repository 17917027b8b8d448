namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>Deletes the pod that took a snapshot. The snapshot file is kept.</summary>
    public sealed record EndSnapshot(string PodUid) : EtcdStep
    {
        /// <summary>
        /// True if the pod is force-deleted because its node does not confirm the termination. This is safe even if the pod is still
        /// writing the snapshot file, because a snapshot is accepted only after verification.
        /// </summary>
        public bool IsForced { get; init; }

        public override StepDescription Describe(EtcdLive liveBefore) =>
            new()
            {
                Symbol = StepSymbol.Change,
                Subject = liveBefore.Cluster.Name,
                Sentence = $"delete the snapshot pod and keep the snapshot file on PVC {GetNames(liveBefore).SnapshotClaim}",
                ClientImpact = "",
                Risk = RiskClass.None,
                Undo = "reapply the previous Kubernetes objects",
                IsMinor = true,
                IsDisruptive = false,
            };

        internal override async Task<StepOutcome> ExecuteAsync(EtcdExecution execution, CancellationToken cancellationToken)
        {
            var podKey = execution.GetKey(execution.Names.SnapshotPod);
            await execution.Objects.DeleteAsync(
                execution.Objects.Kinds.Pods,
                podKey,
                execution.Owner,
                PodUid,
                cancellationToken,
                force: IsForced
            );
            return Done;
        }

        internal override EtcdLive ApplyTo(EtcdLive live, EtcdModel model) => live with { Snapshot = null };
    }
}
