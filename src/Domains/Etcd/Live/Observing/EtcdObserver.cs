using System.Collections.Concurrent;
using GitOpsOperator.Domains.Etcd.Live.Access;
using GitOpsOperator.Domains.Etcd.Live.Timers;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Objects.References;

namespace GitOpsOperator.Domains.Etcd.Live.Observing;

/// <summary>
/// Observes a cluster by reading its Kubernetes objects from the watch cache and querying each member at its own endpoint. Observations of
/// the same cluster run one at a time.
/// </summary>
public sealed partial class EtcdObserver(
    KubernetesView view,
    NodeStates nodes,
    PodRefusals refusals,
    SecretReader secrets,
    EtcdEndpoints allEndpoints,
    EtcdObserverOptions options,
    TimeProvider time
)
{
    private readonly ConcurrentDictionary<ClusterKey, EtcdHistory> _histories = [];

    /// <param name="grace">The time after which an unresponsive member may be considered lost, or null to use the default.</param>
    /// <param name="import">The external etcd cluster that the manifest specifies for import, or null if no import is requested.</param>
    public async Task<EtcdLive> ObserveAsync(
        ClusterKey cluster,
        OwnerId owner,
        CancellationToken cancellationToken,
        TimeSpan? grace = null,
        RequestedImport? import = null,
        bool mayStartImport = true
    )
    {
        view.EnsureFresh();
        var history = _histories.GetOrAdd(cluster, _ =>
            new() { Writers = new(options.Writer), Defragmentations = new(options.DefragmentationRetry, time) }
        );
        return await history.RunExclusiveAsync(
            () => ObserveAsync(cluster, owner, history, grace ?? options.Grace, import, mayStartImport, cancellationToken),
            cancellationToken
        );
    }

    private async Task<EtcdLive> ObserveAsync(
        ClusterKey cluster,
        OwnerId owner,
        EtcdHistory history,
        TimeSpan grace,
        RequestedImport? requestedImport,
        bool mayStartImport,
        CancellationToken cancellationToken
    )
    {
        var names = new EtcdNames(cluster);
        var endpoints = allEndpoints.ForCluster(cluster);
        var queries = new MemberQueries(endpoints, names);
        var objects = new EtcdObjects(view, cluster, owner);
        var podByIndex = objects.Indexes.ToDictionary(index => index, objects.ReadPod);
        var certificateReader = view.Secrets is { } secretCache
            ? new EtcdCertificates(secretCache.Objects, names, owner, time.GetUtcNow())
            : null;
        var connections = new MemberConnections(endpoints, names, history);
        connections.SetClientIdentities(podByIndex, certificateReader);

        var runningIndexes = objects.Indexes.Where(index => podByIndex[index] is { Phase: PodPhase.Running });
        var responses = await queries.GetEndpointsAsync([.. runningIndexes], cancellationToken);
        var observation = new Observation(names, objects, history, responses, grace);
        var live = await ReadRecordAndMembershipAsync(observation, queries, requestedImport, mayStartImport, cancellationToken);
        var runningUrls = runningIndexes.Select(index => names.GetClientUrl(index));
        connections.CloseAllExcept(runningUrls.Concat(live.ForeignVoters.Select(member => member.Url)));
        var managesSecrets = certificateReader is not null;
        await RefreshExternalSecretsAsync(live, history, managesSecrets, cancellationToken);
        var successorSecrets = managesSecrets ? await ReadSuccessorSecretsAsync(live, cancellationToken) : null;

        live = AddKubernetesObjects(live, observation, podByIndex);
        var limits = new WaitLimits(grace, history.UpdateDatabaseSizeEstimate(responses.Values, live.Record));
        live = TrackRecordDeletionAndWriters(live, objects.Record, history);
        live = AddCertificates(live, observation, certificateReader, successorSecrets);
        live = await AddSnapshotStateAsync(live, observation, cancellationToken);
        live = await EvaluateMembersAsync(live, observation, limits, cancellationToken);
        live = TrackDueWork(live, history);
        live = await AddRisksAsync(live, cancellationToken);
        connections.CloseIfAwaitingNewCertificate(live.Certificates);

        var settlesIn = history.Settling.TrackTimeUntilSettled(live, options.Settle, time);
        live = RetainedClaims.SeparateVolumesFromMembers(live) with { IsSettled = settlesIn is null, SettlesIn = settlesIn };
        return await QueryAuthAlarmsAndPeersAsync(live, queries, history, cancellationToken);
    }

    private static EtcdLive AddCertificates(
        EtcdLive live,
        Observation observation,
        EtcdCertificates? certificateReader,
        (EtcdTls? Tls, ExternalSecrets? External)? successorSecrets
    ) =>
        live with
        {
            Certificates = certificateReader?.Read(
                observation.Objects.TrustBundles,
                live.Record?.Accepted?.Spec.Tls,
                observation.History.ExternalSecrets,
                observation.GetPresentedSerial,
                successorSecrets
            ),
        };

    private async Task<EtcdLive> ReadRecordAndMembershipAsync(
        Observation observation,
        MemberQueries queries,
        RequestedImport? requestedImport,
        bool mayStartImport,
        CancellationToken cancellationToken
    )
    {
        var (names, objects, history, responses, grace) = observation;
        var (ownMembership, divergentLists) = await queries.ListMembersAsync(responses, cancellationToken);
        var (record, recordError) = objects.Record is { } configMap ? history.ReadRecord(configMap) : (null, null);
        var endpoints = allEndpoints.ForCluster(names.Cluster);
        var foreignQueries = new ForeignMemberQueries(endpoints, queries, secrets, history.ForeignAddresses, names.Cluster.Namespace);
        var canStartImport = objects.Indexes.IsEmpty && mayStartImport;
        var (observedImport, foreignLists) = await foreignQueries.ObserveImportAsync(
            record,
            requestedImport,
            canStartImport,
            ownMembership,
            cancellationToken
        );
        var importWithGrace = observedImport is null ? null : history.ApplyGracePeriod(observedImport, grace, time);
        var agreedMembership = ForeignMemberQueries.FindAgreedMembership(ownMembership, foreignLists);
        var needsLocalList = agreedMembership is null && record is { Encrypted: not null };
        var localMembership = needsLocalList ? await queries.GetNewestMembershipAsync(responses, cancellationToken) : null;
        return new EtcdLive
        {
            Cluster = names.Cluster,
            Record = record,
            RecordError = recordError,
            Import = importWithGrace,
            Membership = agreedMembership,
            DivergentMemberLists = divergentLists,
            LocalMembership = localMembership,
            IsSettled = false,
        };
    }

    private EtcdLive AddKubernetesObjects(EtcdLive live, Observation observation, Dictionary<int, PodLive?> podByIndex)
    {
        var objects = observation.Objects;
        var history = observation.History;
        var members = objects.Indexes.Select(index => ReadMemberObjects(index, podByIndex[index], objects, history));
        live = MemberListComparison.WithAuthoritativeList(live with { Members = [.. members] }, live.Membership);
        var indexes = live.Members.Select(member => member.Index).ToHashSet();
        history.ForgetAllBut(indexes);
        return live with
        {
            ForeignObjects = objects.ListForeignObjects(live.Record?.NextIndex ?? 0, indexes),
            SameNamedObject = objects.SameNamedObject,
            Shared = objects.Shared,
            NetworkPolicy = objects.NetworkPolicy,
            Isolation = objects.Isolation,
            ServesDisruptionBudgets = view.DisruptionBudgets.Served,
        };
    }

    private static MemberLive ReadMemberObjects(int memberIndex, PodLive? pod, EtcdObjects objects, EtcdHistory history)
    {
        var statefulSet = objects.ReadStatefulSet(memberIndex);
        var claim = objects.ReadClaim(memberIndex);
        return new(memberIndex)
        {
            StatefulSet = statefulSet,
            Boot = objects.ReadBoot(memberIndex),
            Pod = pod,
            Claim = claim,
            DefragmentationError = history.Defragmentations.FindError(memberIndex, claim),
        };
    }

    private EtcdLive TrackRecordDeletionAndWriters(EtcdLive live, V1ConfigMap? configMap, EtcdHistory history)
    {
        var version = configMap?.Metadata.ResourceVersion;
        var writer = configMap?.GetAnnotation(EtcdRecordStore.WriterAnnotation);
        var contender = configMap?.GetAnnotation(EtcdRecordStore.ContenderAnnotation);
        var deletedRecord = live.RecordError is null ? history.TrackRecordDeletion(live.Record) : null;
        var otherWriter = history.Writers.DetectRivalOperator(writer, contender, version, time);
        return live with { RecordVersion = version, DeletedRecord = deletedRecord, OtherWriter = otherWriter };
    }

    private async Task<EtcdLive> AddSnapshotStateAsync(EtcdLive live, Observation observation, CancellationToken cancellationToken)
    {
        var (names, objects, history, _, grace) = observation;
        var snapshotLimits = new WaitLimits(grace, history.UpdateDatabaseSizeEstimate([], live.Record));
        var snapshotPod = await ObserveToolPodAsync(
            names.SnapshotPod,
            objects.Snapshot,
            objects,
            history,
            snapshotLimits,
            cancellationToken
        );
        var restoreLimits = new WaitLimits(grace, EstimateRestoreBytes(live.Record));
        var restorePod = await ObserveToolPodAsync(names.RestorePod, objects.Restore, objects, history, restoreLimits, cancellationToken);
        var restoredAt = objects.Restore is { State: SnapshotState.Verified } verifiedRestore ? verifiedRestore.TakenAt : null;
        return live with
        {
            Snapshot = snapshotPod,
            Restore = restorePod,
            IsSnapshotOld = history.StoredSnapshotAge.TrackWhetherTooOld(live.Record?.Snapshot?.TakenAt, time),
            IsRestoreOld = history.RestoreAge.TrackWhetherTooOld(restoredAt, time),
            SnapshotClaim = objects.SnapshotClaim,
            RequestedSnapshot = FindRequestedOrDueSnapshot(live.Record, objects, history),
            IsBackupOverdue = objects.Snapshot is null && ScheduledSnapshots.FindSchedule(live.Record)?.IsOverdue(time.GetUtcNow()) == true,
        };
    }

    private string? FindRequestedOrDueSnapshot(EtcdRecord? record, EtcdObjects objects, EtcdHistory history)
    {
        var requestedFile = objects.RequestedSnapshot;
        var isRequestPending = requestedFile is not null && requestedFile != record?.LastRequestResult?.File;
        if (isRequestPending)
        {
            return requestedFile;
        }

        var dueFile = ScheduledSnapshots.FindDueSnapshot(
            record,
            objects.Snapshot?.File,
            time.GetUtcNow(),
            TrackWhetherSnapshotClaimIsDeleted(record?.Scheduled, objects, history)
        );
        return dueFile ?? requestedFile;
    }

    private EtcdLive TrackDueWork(EtcdLive live, EtcdHistory history) =>
        live with
        {
            MaintenanceDueAt = MaintenanceSchedule.FindDueTime(live.Record, time.GetUtcNow()),
            JoinIsDue = history.TrackWhetherJoinIsDue(live.Record?.FailedJoins ?? 0, options.JoinRetry, time),
        };

    private async Task RefreshExternalSecretsAsync(
        EtcdLive live,
        EtcdHistory history,
        bool managesSecrets,
        CancellationToken cancellationToken
    )
    {
        if (!managesSecrets)
        {
            history.ExternalSecrets = null;
            return;
        }

        var tls = live.Record?.Accepted?.Spec.Tls;
        history.ExternalSecrets = await ExternalSecrets.ReadAsync(
            secrets,
            live.Cluster.Namespace,
            tls,
            history.ExternalSecrets,
            cancellationToken
        );
    }

    /// <returns>The TLS settings and Secrets of the restored cluster that will replace this cluster, if there is one.</returns>
    private async Task<(EtcdTls? Tls, ExternalSecrets? External)?> ReadSuccessorSecretsAsync(
        EtcdLive live,
        CancellationToken cancellationToken
    )
    {
        if (live.Record?.Successor is not { Accepted.Spec: { } successorSpec })
        {
            return null;
        }

        var externalSecrets = await ExternalSecrets.ReadAsync(
            secrets,
            live.Cluster.Namespace,
            successorSpec.Tls,
            previous: null,
            cancellationToken
        );
        return (successorSpec.Tls, externalSecrets);
    }

    /// <summary>
    /// Returns true if the snapshot PVC is missing and was presumably deleted. Returns false if the PVC was never created because the
    /// snapshot could not be started.
    /// </summary>
    private static bool TrackWhetherSnapshotClaimIsDeleted(ScheduledSnapshot? lastAttempt, EtcdObjects objects, EtcdHistory history)
    {
        if (objects.SnapshotClaim is not null)
        {
            history.LastAttemptWithClaim = lastAttempt?.AttemptedAt;
            return false;
        }

        return lastAttempt?.Error is null || lastAttempt.AttemptedAt == history.LastAttemptWithClaim;
    }

    internal void RecordDefragmentationError(EtcdLive live, int memberIndex, string reason) =>
        _histories
            .GetValueOrDefault(live.Cluster)
            ?.Defragmentations.Record(memberIndex, live.Members.FirstOrDefault(member => member.Index == memberIndex)?.Claim, reason);

    public void Forget(ClusterKey cluster)
    {
        if (_histories.TryRemove(cluster, out var history))
        {
            new MemberConnections(allEndpoints.ForCluster(cluster), new(cluster), history).CloseAllExcept([]);
        }
    }

    private sealed record Observation(
        EtcdNames Names,
        EtcdObjects Objects,
        EtcdHistory History,
        ImmutableDictionary<int, EndpointLive> Responses,
        TimeSpan Grace
    )
    {
        public string? GetPresentedSerial(int memberIndex) =>
            (Responses.GetValueOrDefault(memberIndex) as EndpointLive.Reachable)?.Status.CertificateSerial;
    }
}
