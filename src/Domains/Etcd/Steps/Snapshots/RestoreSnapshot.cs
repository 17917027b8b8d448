using GitOpsOperator.Domains.Etcd.Spec.Backups;
using GitOpsOperator.Domains.Etcd.Spec.Pods;
using GitOpsOperator.Domains.Etcd.Steps.Snapshots;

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

        internal override async Task<StepOutcome> ExecuteAsync(EtcdExecution execution, CancellationToken cancellationToken)
        {
            var desired = execution.Live.Record?.Successor is { } successor
                ? execution.Accepted.WithManifest(successor.Accepted, execution.Live)
                : execution.Accepted;
            var objects = execution.Objects;

            var operatorImage = await execution.OperatorImageResolver.ResolveImageAsync(cancellationToken);
            if (operatorImage is null && From.Store is not null)
            {
                return MissingOperatorImage.Outcome;
            }

            // The snapshot's size is unknown before the download. A usable snapshot fits the quota that a restored cluster gets.
            var requestsScratchSpace = UnscheduledPodUid is null;
            long? estimatedBytes = requestsScratchSpace ? EtcdVolumeSizing.GetQuota(desired.Spec, isFitted: false) : null;
            if (UnscheduledPodUid is { } podUid)
            {
                var key = execution.GetKey(execution.Names.RestorePod);
                await objects.DeleteAsync(objects.Kinds.Pods, key, execution.Owner, podUid, cancellationToken);
            }

            // Create the pod first, and let it wait for the PVC. The planner interprets a PVC without a pod as an interrupted restore.
            var podContext = ToolPodContext.Read(execution.Live, objects.Kinds.Pods.Cache) with { DatabaseBytes = estimatedBytes };
            await ToolPodWriter.ApplyOrRetryWithoutScratchSpaceAsync(
                objects,
                podContext,
                context => EtcdRendering.RenderRestorePod(desired, Index, Incarnation, From, operatorImage, context),
                cancellationToken
            );
            await objects.ApplyAsync(objects.Kinds.Claims, EtcdRendering.RenderRestoredClaim(desired, Index), cancellationToken);
            return Done;
        }

        /// <summary>
        /// Returns the UID for the simulated PVC. The UID must differ from the UID of any earlier PVC with the same name.
        /// </summary>
        private string CreateClaimUid(EtcdLive live)
        {
            var uid = $"claim-{Index}";
            var replacedClaimUid = (live.Record?.Intent as EtcdIntent.Bootstrap)?.EmptyClaim;
            return uid == replacedClaimUid ? $"{uid}-anew" : uid;
        }

        internal override EtcdLive ApplyTo(EtcdLive live, EtcdModel model)
        {
            var accepted = model.GetAccepted(live);
            var size = (accepted.Spec.Storage as MemberStorage.Persistent)?.Size;
            var claim = new ClaimLive(CreateClaimUid(live), Terminating: false) { Size = size };
            var restoreKey = EtcdRendering.GetRestoreKey(live.Cluster, Index, From);
            var acceptedSpec = live.Record?.Successor?.Accepted ?? accepted.Source;
            return EtcdModel.ChangeMember(live, Index, member => member with { Claim = claim }) with
            {
                Restore = new("pod-restore", restoreKey, SnapshotState.InProgress, Terminating: false) { Commit = acceptedSpec.Commit },
            };
        }
    }
}
