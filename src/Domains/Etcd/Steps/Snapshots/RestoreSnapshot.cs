using GitOpsOperator.Domains.Etcd.Spec.Backups;

namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>Creates the PVC of a cluster's first member and starts the pod that restores a snapshot to that PVC.</summary>
    /// <param name="Incarnation">The UID of the restored cluster.</param>
    public sealed record RestoreSnapshot(int Index, string Incarnation, EtcdRestore From) : EtcdStep
    {
        /// <summary>
        /// The UID of an unscheduled restore pod to replace with a pod that requests no scratch space, or null. An unscheduled pod has not
        /// written to the PVC, and Kubernetes deletes it immediately.
        /// </summary>
        public string? UnscheduledPodUid { get; init; }

        public override StepDescription Describe(EtcdLive liveBefore) =>
            new()
            {
                Symbol = StepSymbol.Add,
                Subject = GetNames(liveBefore).GetClaimName(Index),
                Sentence =
                    $"restore {From.Describe(GetNames(liveBefore).SnapshotClaim)} to the new PVC {GetNames(liveBefore).GetClaimName(Index)}"
                    + (UnscheduledPodUid is null ? "" : ", without requesting ephemeral storage for the snapshot"),
                ClientImpact = ClientImpact.NoneBecause("this step does not affect running members"),
                Risk = RiskClass.None,
                Undo = "delete the new PVC",
                IsMinor = false,
                IsDisruptive = false,
            };

        internal override ImmutableArray<Write> ListWrites(StepInputs inputs)
        {
            var target = inputs.Live.Record?.Successor is { } successor
                ? inputs.Accepted.WithManifest(successor.Accepted, inputs.Live)
                : inputs.Accepted;
            Write[] imageCheck = From.Store is null ? [] : [new EtcdWrite.ConfirmOperatorImage()];
            Write[] deletion = UnscheduledPodUid is { } uid ? [new Write.Delete(V1Pod.KubeKind, inputs.Names.RestorePod, uid)] : [];
            var pod = new SnapshotObject.RestorePod(this, target) { OmitsScratchSpace = UnscheduledPodUid is not null };

            // Create the pod first, and let it wait for the PVC. The planner interprets a PVC without a pod as an interrupted restore.
            return [.. imageCheck, .. deletion, pod.CreatePod(), new Write.Apply(new SnapshotObject.RestoredClaim(Index, target))];
        }
    }
}
