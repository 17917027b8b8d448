using System.Collections.Concurrent;
using GitOpsOperator.Domains.Valkey.Planning;
using GitOpsOperator.Domains.Valkey.Steps.Backups;
using GitOpsOperator.Domains.Valkey.Steps.Execution;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Backups;
using GitOpsOperator.Reconcile.Backups.Scheduling;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Objects.Writing;

namespace GitOpsOperator.Domains.Valkey.Backups;

/// <summary>Observes and writes the Kubernetes objects of backups.</summary>
internal sealed class BackupRunner(DomainServices services, KubernetesView view, ValkeyOptions options)
{
    private const string UnknownImageError = "cannot determine the operator's image";
    private const string SetImageAdvice = "Set valkey.image in the operator's configuration";

    /// <summary>A slow admission webhook must not hold the loop for as long as a primary needs to count as failed.</summary>
    private static readonly TimeSpan StartLimit = TimeSpan.FromSeconds(5);

    private readonly OperatorImageResolver _images = new(services.Kubernetes, options.Image);

    /// <summary>The errors of attempts that have created no pod, until the next step records them.</summary>
    private readonly ConcurrentDictionary<ClusterKey, string> _startErrorByCluster = new();

    /// <summary>Resolves the image only for a restore that is still pending, because that can take a request in every pass.</summary>
    public async Task<ValkeyDesired> AddRestoreImageAsync(ValkeyDesired desired, ValkeyRecord? record, CancellationToken cancellationToken)
    {
        var image = LacksRestoreImage(desired, record) ? await _images.ResolveImageAsync(cancellationToken) : null;
        return image is null ? desired : desired with { OperatorImage = image };
    }

    /// <summary>Rejects a manifest whose first pod could not download its data. A plan outside the operator cannot check this.</summary>
    public static ValkeyLive RejectIfRestoreImageIsMissing(ValkeyDesired desired, ValkeyLive live)
    {
        if (!LacksRestoreImage(desired, live.Record))
        {
            return live;
        }

        var rejection = new Blocker(ValkeyBlockers.OperatorImage, $"{UnknownImageError}, which downloads the backup", SetImageAdvice);
        return live with { PodCheck = new(rejection, Warning: null) };
    }

    public BackupLive? Observe(ValkeyLive live)
    {
        var pod = view.Pods.Find(live.Cluster.Namespace, live.Names.BackupPod);
        var ownedPod = pod is not null && Ownership.IsOwned(pod.Metadata, services.Owner) ? pod : null;
        var requestConfigMap = view.ConfigMaps.Find(live.Cluster.Namespace, live.Names.SnapshotRequest);
        var isRequestOwned = requestConfigMap is not null && Ownership.IsOwned(requestConfigMap.Metadata, services.Owner);
        var request = isRequestOwned ? SnapshotRequest.ReadFileName(requestConfigMap) : null;
        var record = live.Record;
        var usesBackups =
            record is { Spec.Backup: not null } or { Spec.Hibernate: true } or { Catalog: not null }
            || ownedPod is not null
            || request is not null;
        if (record is null || !usesBackups)
        {
            return null;
        }

        var claim = view.Claims.Find(live.Cluster.Namespace, live.Names.BackupClaim);
        var limits = new BackupLimits(services.GracePeriod, record.Spec.EstimateBackupBytes());
        var backup = BackupLive.Read(ownedPod, claim, services.Time.GetUtcNow(), limits) with { Request = request };
        return _startErrorByCluster.TryGetValue(live.Cluster, out var error) ? backup with { StartError = error } : backup;
    }

    public async Task<StepOutcome> RunAsync(ValkeyDesired desired, ValkeyLive live, BackupStep step, CancellationToken cancellationToken)
    {
        Forget(live.Cluster);
        switch (step)
        {
            case StartBackup start:
                var startError = await StartBackupOrReturnErrorAsync(desired, live, start, cancellationToken);
                if (startError is not null)
                {
                    _startErrorByCluster[live.Cluster] = startError;
                    return new StepOutcome.NotYet(startError);
                }

                break;
            case DeleteBackupPod:
                await new StepExecution(services, view, desired, live).SendAsync(step.ListWrites(live), cancellationToken);
                break;
            case RecordBackup:
                return await new StepExecution(services, view, desired, live).RunAsync(step, cancellationToken);
        }

        return new StepOutcome.Done();
    }

    public void Forget(ClusterKey cluster) => _startErrorByCluster.TryRemove(cluster, out _);

    private static bool LacksRestoreImage(ValkeyDesired desired, ValkeyRecord? record) =>
        desired.OperatorImage is null
        && (desired.Spec.Restore ?? record?.Spec.Restore)?.Store is not null
        && (record is null or { IsDeleted: true } or { Operation: Operation.Bootstrap } || desired.RequestsRestore(record));

    /// <summary>Returns the error instead of throwing it, because a rejected backup must not block the cluster.</summary>
    private async Task<string?> StartBackupOrReturnErrorAsync(
        ValkeyDesired desired,
        ValkeyLive live,
        StartBackup step,
        CancellationToken cancellationToken
    )
    {
        using var timeout = new TimeLimit(StartLimit, services.Time, cancellationToken);
        try
        {
            if (await _images.ResolveImageAsync(timeout.Token) is not { } image)
            {
                return $"{UnknownImageError}. {SetImageAdvice}";
            }

            if (
                view.StatefulSets.Find(live.Cluster.Namespace, live.Names.GetMember(step.Index))?.Spec?.Template.Spec
                is not { } memberPodSpec
            )
            {
                return $"StatefulSet {live.Names.GetMember(step.Index)} is missing";
            }

            var rendering = new BackupRendering(desired, live.Record!);
            var pod = rendering.PlaceBesideClaimUser(rendering.RenderPod(live.Slots[step.Index], memberPodSpec, step.Attempt, image), live);
            var execution = new StepExecution(services, view, desired, live)
            {
                RenderBackupObject = id => id is StartBackup.Pod ? pod : rendering.RenderClaim(),
            };
            await execution.SendAsync(step.ListWrites(live), timeout.Token);
            return null;
        }
        catch (Exception error) when (error is KubernetesCallException or ForeignObjectException)
        {
            return error.Message.TrimEnd('.');
        }
        catch (OperationCanceledException) when (timeout.HasExpired)
        {
            return $"Kubernetes has not accepted the PVC and the pod within {Duration.Format(StartLimit)}";
        }
    }
}
