using GitOpsOperator.Domains.Etcd.Steps.Snapshots;
using GitOpsOperator.Reconcile.Backups;

namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>Starts the pod that saves a snapshot to the snapshot PVC and verifies it with the etcd tools in the given image.</summary>
    /// <param name="File">The logical name of the snapshot, which identifies its purpose.</param>
    /// <param name="Location">The name of the file on the PVC.</param>
    /// <param name="Index">The index of the member to take the snapshot from.</param>
    /// <param name="Version">The etcd version of that member.</param>
    public sealed record TakeSnapshot(string File, string Location, int Index, EtcdVersion Version, string Image) : EtcdStep
    {
        internal const string PlannedPodUid = "pod-snapshot";

        /// <summary>
        /// The image of the target etcd version. The snapshot pod tests this image on a copy of the snapshot before any member runs the
        /// image. If null, the pod tests the member's current image instead.
        /// </summary>
        public string? ServedBy { get; init; }

        /// <summary>The file or object that a pending restore names, or null. Pruning spares it, because the restore may wait.</summary>
        public string? RestoredName { get; init; }

        public override StepDescription Describe(EtcdLive liveBefore) =>
            new()
            {
                Symbol = StepSymbol.Add,
                Subject = File,
                Sentence =
                    $"take and verify a snapshot of {GetNames(liveBefore).GetMemberName(Index)} "
                    + $"({Location} on PVC {GetNames(liveBefore).SnapshotClaim})",
                ClientImpact = ClientImpact.NoneBecause("the only extra load is a full read of one member's database"),
                Risk = RiskClass.None,
                Undo = "not needed, because a later snapshot overwrites the file",
                IsMinor = false,
                IsDisruptive = false,
            };

        internal override async Task<StepOutcome> ExecuteAsync(EtcdExecution execution, CancellationToken cancellationToken)
        {
            var objects = execution.Objects;
            var desired = execution.Accepted;
            if (EtcdRendering.RenderSnapshotClaim(desired, execution.Live) is { } claim)
            {
                await ToolPods.CreateOrExpandClaimAsync(objects, claim, cancellationToken);
            }

            var operatorImage = await execution.OperatorImageResolver.ResolveImageAsync(cancellationToken);
            if (operatorImage is null && desired.Spec.Backup is { Store: not null })
            {
                return MissingOperatorImage.Outcome;
            }

            var servesTls = execution.FindMember(Index)?.Pod is { ServesTls: true };
            var catalog = KeptSnapshot.ReadCatalog(execution.Live.Record!).OnClaim(execution.Live.SnapshotClaim?.Uid).Sparing(RestoredName);
            var survivors = catalog.SelectSurvivors(
                desired.Spec.KeptSnapshots,
                desired.Spec.Backup?.Retain,
                execution.Now,
                KeptSnapshot.GetKind(File)
            );
            SnapshotVerifierSettings? verifier = operatorImage is null
                ? null
                : new(operatorImage, ServedBy ?? Image, execution.Incarnation)
                {
                    IsTrial = ServedBy is not null,
                    DeletesFileFirst = EtcdRendering.LacksSpaceToOverwrite(desired, execution.Live),
                    SparedObjects = [.. survivors.Backups.Select(backup => backup.Object).Append(RestoredName).OfType<string>()],
                    ExpiredFiles = [.. catalog.ListFilesExcept(survivors).Where(file => file != Location)],
                };
            await ToolPodWriter.ApplyOrRetryWithoutScratchSpaceAsync(
                objects,
                ToolPodContext.Read(execution.Live, objects.Kinds.Pods.Cache),
                context => EtcdRendering.RenderSnapshotPod(desired, File, Location, Index, Version, Image, servesTls, verifier, context),
                cancellationToken
            );
            return Done;
        }

        internal override EtcdLive ApplyTo(EtcdLive live, EtcdModel model) =>
            live with
            {
                Snapshot = new(PlannedPodUid, File, SnapshotState.InProgress, Terminating: false) { Location = Location },
                SnapshotClaim = live.SnapshotClaim ?? new("claim-snapshots", Terminating: false),
            };
    }
}
