using GitOpsOperator.Domains.Etcd.Drifts;
using GitOpsOperator.Domains.Etcd.Planning.Recovery;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Engine.Contract;
using GitOpsOperator.Reconcile.Members;
using GitOpsOperator.Reconcile.Objects.Drifts;

namespace GitOpsOperator.Domains.Etcd;

public sealed partial class EtcdDomain : ITimedObserver<EtcdDesired, EtcdLive>
{
    protected override async Task<EtcdLive> ObserveAsync(EtcdDesired desired, CancellationToken cancellationToken)
    {
        EnsureSecretAccess(desired, hasTls: desired.Spec.Tls is not null);
        var live = await _observer.ObserveAsync(
            desired.Cluster,
            Services.Owner,
            cancellationToken,
            desired.Spec.Grace,
            desired.Import,
            mayStartImport: desired.Tombstone is null
        );
        EnsureSecretAccess(desired, hasTls: live.Members.Any(member => member.Pod is { ServesTls: true }));
        live = await MarkDefaultClassAsync(desired, live, cancellationToken);
        return await AddManifestFactsAsync(desired, HistoryChoice.MaskDiscardedMembers(desired, live), cancellationToken);
    }

    private async Task<EtcdLive> MarkDefaultClassAsync(EtcdDesired desired, EtcdLive live, CancellationToken cancellationToken)
    {
        MemberStorage?[] storages =
        [
            desired.Spec.Storage,
            live.Record?.Accepted?.Spec.Storage,
            live.Record?.Waiting?.Previous.Spec.Storage,
        ];
        var knownStorages = storages.Concat(live.Members.Select(member => member.StatefulSet?.Storage)).OfType<MemberStorage>();
        if (knownStorages.DistinctBy(storage => storage.FindClassName()).Count() == 1)
        {
            return live;
        }

        var defaultClass = await DefaultStorageClass.FindAsync(Services.Kubernetes, cancellationToken);
        MemberLive Mark(MemberLive member) =>
            member.Claim is { StorageClass: { } name } claim
                ? member with
                {
                    Claim = claim with { HasDefaultClass = name == defaultClass },
                }
                : member;
        return live with { Members = [.. live.Members.Select(Mark)] };
    }

    private async Task<EtcdLive> AddManifestFactsAsync(EtcdDesired desired, EtcdLive live, CancellationToken cancellationToken)
    {
        // The drift detection reads requested restarts, and finds further pods to restart.
        var withRequestedRestarts = MarkDueRestarts(desired, live);
        var withDrifts = withRequestedRestarts with
        {
            Drifts = await _driftDetection.DetectAsync(desired, withRequestedRestarts, cancellationToken),
            SnapshotInOtherCluster = _recordReader.FindSnapshotInOtherCluster(live, desired.Spec.Restore),
        };
        return MarkDueRestarts(desired, withDrifts);
    }

    /// <summary>Marks the members that run with a manual edit, or for which a user has requested a restart.</summary>
    private EtcdLive MarkDueRestarts(EtcdDesired desired, EtcdLive live) =>
        live with
        {
            Members = [.. live.Members.Select(member => MarkRestartIfDue(desired, live, member))],
        };

    private MemberLive MarkRestartIfDue(EtcdDesired desired, EtcdLive live, MemberLive member)
    {
        if (member.Pod is not { } pod)
        {
            return member;
        }

        var isRestartRequested = Services.Restarts.IsRestartDue(live.Cluster, desired.RestartBefore, pod.CreatedAt);
        var isRestartDue = isRestartRequested || NeedsRestartToUndoEdit(desired, live, member);
        return member with { Pod = pod with { IsRestartDue = isRestartDue } };
    }

    private static bool NeedsRestartToUndoEdit(EtcdDesired desired, EtcdLive live, MemberLive member) =>
        desired.Mode == DriftMode.Correct
        && live.Drifts.Any(drift => !drift.AwaitsRevert && drift.PodToRestart == new EtcdNames(live.Cluster).GetPodName(member.Index));

    /// <summary>
    /// Throws if the cluster uses TLS and the operator cannot access Secrets. Without a client certificate, the operator would mistake
    /// healthy members for unresponsive ones.
    /// </summary>
    private void EnsureSecretAccess(EtcdDesired desired, bool hasTls)
    {
        if (hasTls && Services.SecretsDeniedReason is { } reason)
        {
            throw new SecretsDeniedException(desired.Cluster, "its certificates are", reason);
        }
    }

    public EtcdLive AssumeStable(EtcdLive live) => live with { IsSettled = true };

    public async Task<EtcdLive> ObserveForPlanAsync(EtcdDesired desired, EtcdLive? lastObserved, CancellationToken cancellationToken) =>
        lastObserved is null
            ? await ObserveAfterElectionAsync(desired, cancellationToken)
            : await AddManifestFactsAsync(desired, lastObserved, cancellationToken);

    /// <summary>
    /// Observes a cluster for the first time. A single observation cannot distinguish an election from a partition, so this method waits
    /// for the settle time if a majority responds without quorum.
    /// </summary>
    private async Task<EtcdLive> ObserveAfterElectionAsync(EtcdDesired desired, CancellationToken cancellationToken)
    {
        var firstObservation = await ObserveAsync(desired, cancellationToken);
        if (!EtcdModel.MayBeElecting(firstObservation) || firstObservation.SettlesIn is null)
        {
            return firstObservation;
        }

        await Task.Delay(firstObservation.SettlesIn.Value, Services.Time, cancellationToken);
        var secondObservation = await ObserveAsync(desired, cancellationToken);
        return EtcdModel.MayBeElecting(secondObservation) ? AssumeStable(secondObservation) : secondObservation;
    }

    protected override ExpectedObjects ListExpectedObjects(EtcdDesired desired, EtcdLive live) =>
        EtcdDrift.CanCompare(live)
            ? new EtcdExpectedObjects(desired.GetEffectiveTarget(live), live, RenderCache.For(desired).Hashes).List()
            : new(live.Cluster, []);
}
