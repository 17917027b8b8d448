using System.Collections.Concurrent;
using GitOpsOperator.Domains.Etcd.Live.Access;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.References;
using k8s.Models;

namespace GitOpsOperator.Domains.Etcd.Live;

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
    /// <param name="mayStartImport">True if a new import is allowed to start.</param>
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
        var history = _histories.GetOrAdd(
            cluster,
            _ => new() { Writers = new(options.Writer), Refusals = new(options.RefusalRetry, time) }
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
        var knownIndexes = objects.Indexes;
        var pods = knownIndexes.ToDictionary(index => index, objects.ReadPod);

        var certificates = view.Secrets is { } secretCache
            ? new EtcdCertificates(secretCache.Objects, names, owner, time.GetUtcNow())
            : null;
        foreach (var index in knownIndexes)
        {
            endpoints.SetIdentity(names.GetClientUrl(index), pods[index] is { ServesTls: true } ? certificates?.FindIdentity() : null);
        }

        var runningIndexes = knownIndexes.Where(index => pods[index] is { Phase: PodPhase.Running });
        var responses = await queries.GetEndpointsAsync([.. runningIndexes], cancellationToken);
        var (membership, otherLists) = await queries.ListMembersAsync(responses, cancellationToken);
        var (record, recordError) = objects.Record is { } configMap ? history.ReadRecord(configMap) : (null, null);
        var foreignQueries = new ForeignMemberQueries(endpoints, queries, secrets, history.ForeignAddresses, cluster.Namespace);
        var (import, foreignLists) = await foreignQueries.QueryAsync(
            record,
            requestedImport,
            isNew: knownIndexes.IsEmpty && mayStartImport,
            membership,
            cancellationToken
        );
        import = import is null ? null : history.ApplyGracePeriod(import, grace, time);
        membership = ForeignMemberQueries.FindAgreedMembership(membership, foreignLists);
        var localMembership =
            membership is null && record is { Encrypted: not null }
                ? await queries.GetNewestMembershipAsync(responses, cancellationToken)
                : null;

        CloseStaleConnections(
            endpoints,
            history,
            runningIndexes.Select(index => names.GetClientUrl(index)).Concat(import?.Members.Select(member => member.Url) ?? [])
        );
        var tls = record?.Accepted?.Spec.Tls;
        history.ExternalSecrets = certificates is null
            ? null
            : await ReadExternalSecretsAsync(cluster.Namespace, tls, history.ExternalSecrets, cancellationToken);
        var successor =
            certificates is not null && record?.Successor is { Accepted.Spec.Tls: var successorTls }
                ? (successorTls, await ReadExternalSecretsAsync(cluster.Namespace, successorTls, previous: null, cancellationToken))
                : ((EtcdTls? Tls, ExternalSecrets? Outside)?)null;

        var baseState = MemberListComparison.WithAuthoritativeList(
            new EtcdLive
            {
                Cluster = cluster,
                Record = record,
                Import = import,
                Members =
                [
                    .. from index in knownIndexes
                    let set = objects.ReadStatefulSet(index)
                    let claim = objects.ReadClaim(index)
                    select new MemberLive(index)
                    {
                        StatefulSet = set,
                        Boot = objects.ReadBoot(index),
                        Pod = pods[index],
                        Claim = history.Refusals.WithExpansionError(claim),
                        IsSetRefused = history.Refusals.IsSetRefused(index, set),
                        DefragmentationError = history.Refusals.FindDefragmentationError(index, claim),
                    },
                ],
                Settled = false,
            },
            membership
        );
        var indexes = baseState.Members.Select(member => member.Index).ToHashSet();
        history.ForgetAllBut(indexes);
        var limits = new WaitLimits(grace, history.EstimateDatabaseBytes(responses.Values, record));
        var live = baseState with
        {
            RecordVersion = objects.Record?.Metadata.ResourceVersion,
            RecordError = recordError,
            DeletedRecord = recordError is null ? history.TrackRecordDeletion(record) : null,
            OtherWriter = history.Writers.DetectRivalOperator(
                objects.Record?.GetAnnotation(EtcdRecordStore.WriterAnnotation),
                objects.Record?.GetAnnotation(EtcdRecordStore.ContenderAnnotation),
                objects.Record?.Metadata.ResourceVersion,
                time
            ),
            Certificates = certificates?.Read(
                objects.TrustBundles,
                tls,
                history.ExternalSecrets,
                index => GetPresentedSerial(responses.GetValueOrDefault(index)),
                successor
            ),
            Foreign = objects.ListForeignObjects(record?.NextIndex ?? 0, indexes),
            Namesake = objects.Namesake,
            Shared = objects.Shared,
            NetworkPolicy = objects.NetworkPolicy,
            ServesDisruptionBudgets = view.DisruptionBudgets.Served,
            OtherLists = otherLists,
            ListOfOne = localMembership,
            Snapshot = await ObserveToolPodAsync(
                names.SnapshotPod,
                objects.Snapshot,
                objects,
                history,
                new(grace, history.EstimateDatabaseBytes([], record)),
                cancellationToken
            ),
            Restore = await ObserveToolPodAsync(
                names.RestorePod,
                objects.Restore,
                objects,
                history,
                new(grace, EstimateRestoreBytes(record)),
                cancellationToken
            ),
            IsSnapshotOld = history.StoredSnapshotAge.IsOld(record?.Snapshot?.TakenAt, time),
            IsRestoreOld = history.RestoreAge.IsOld(
                objects.Restore is { State: SnapshotState.Verified } restore ? restore.Taken : null,
                time
            ),
            SnapshotClaim = objects.SnapshotClaim,
            RefusedClientService = history.Refusals.FindServiceRefusal(),
            RequestedSnapshot =
                objects.RequestedSnapshot is { } requestedFile && record?.LastRequestResult?.File != requestedFile
                    ? requestedFile
                    : BackupSchedule.FindDueSnapshot(record, objects.Snapshot?.File, time.GetUtcNow(), IsClaimDeleted(objects, history))
                        ?? objects.RequestedSnapshot,
            Members =
            [
                .. await Task.WhenAll(
                    baseState.Members.Select(async member =>
                        EvaluateMember(
                            await WithRefusalAsync(cluster, member, history, cancellationToken),
                            responses.GetValueOrDefault(member.Index),
                            await ReadNodeAsync(member.Pod, responses.ContainsKey(member.Index), cancellationToken),
                            history,
                            record?.Defragmenting == member.Index ? limits.ExtendForDefragmentation() : limits
                        )
                    )
                ),
            ],
            MaintenanceDue = MaintenanceSchedule.FindDueTime(record, time.GetUtcNow()),
            JoinIsDue = history.IsJoinDue(record?.FailedJoins ?? 0, options.JoinRetry, time),
        };
        live = live with { RequestedSnapshotError = history.Refusals.FindSnapshotError(live.RequestedSnapshot) };
        live = await WithRisksAsync(live, history, cancellationToken);
        foreach (var (index, _) in live.Certificates?.Members.Where(member => !member.Value.IsLoaded) ?? [])
        {
            // A member presents its certificate only during the TLS handshake, so the next observation needs a new connection.
            endpoints.Close(names.GetClientUrl(index));
        }

        var settlesIn = history.Settling.MeasureTimeToSettle(live, options.Settle, time);
        var observation = RetainedClaims.SeparateVolumes(live) with { Settled = settlesIn is null, SettlesIn = settlesIn };
        return await RunAdditionalQueriesAsync(observation, record, queries, history, cancellationToken);
    }

    /// <param name="previous">The externally managed Secrets from the previous observation.</param>
    private async Task<ExternalSecrets?> ReadExternalSecretsAsync(
        string @namespace,
        EtcdTls? tls,
        ExternalSecrets? previous,
        CancellationToken cancellationToken
    )
    {
        if (tls?.Issuer is { } issuer)
        {
            return new(await secrets.ReadAsync(@namespace, issuer, cancellationToken, previous?.Issuer?.Secret));
        }

        return tls?.Certificates is { } certificates
            ? new(
                Issuer: null,
                await secrets.ReadAsync(@namespace, certificates.MemberSecret, cancellationToken, previous?.Member?.Secret),
                await secrets.ReadAsync(@namespace, certificates.ClientSecret, cancellationToken, previous?.Client?.Secret)
            )
            : null;
    }

    /// <summary>Returns the serial number of the certificate that a member presented during the TLS handshake.</summary>
    private static string? GetPresentedSerial(EndpointLive? response) => (response as EndpointLive.Reachable)?.Status.Certificate;

    /// <summary>
    /// Returns true if the snapshot PVC is missing and was presumably deleted. Returns false if the PVC was never created because the
    /// snapshot could not be started.
    /// </summary>
    private static bool IsClaimDeleted(EtcdObjects objects, EtcdHistory history) =>
        objects.SnapshotClaim is null && !history.Refusals.IsSnapshotRefused;

    /// <summary>
    /// Returns the operations that Kubernetes or etcd recently rejected for a cluster. Returns null if the cluster has not been observed.
    /// </summary>
    internal RefusalCache? FindRefusals(ClusterKey cluster) => _histories.GetValueOrDefault(cluster)?.Refusals;

    /// <summary>Returns the cluster's record from the watch cache, or null if the record is missing or unreadable.</summary>
    public EtcdRecord? FindRecord(ClusterKey cluster, OwnerId owner) =>
        new EtcdObjects(view, cluster, owner).Record is { } configMap ? EtcdRecordJson.Read(configMap).Record : null;

    /// <inheritdoc cref="EtcdLive.KeptElsewhere"/>
    public KeptSnapshot? FindSnapshotInOtherCluster(EtcdLive live, OwnerId owner, EtcdRestore? restore)
    {
        if (
            restore is not { Claim: { } claim }
            || EtcdNames.ParseSnapshotClaim(live.Cluster.Namespace, claim) is not { } sourceCluster
            || sourceCluster == live.Cluster
            || (live.Record is { ClusterId: not null, Accepted: { } accepted } && restore.IsSameDataAs(accepted.Spec.Restore))
        )
        {
            return null;
        }

        var objects = new EtcdObjects(view, sourceCluster, owner);
        return objects.Record is { } configMap && EtcdRecordJson.Read(configMap).Record is { } record
            ? KeptSnapshot
                .ListAll(record)
                .FirstOrDefault(snapshot => snapshot.File == restore.File && snapshot.IsStoredOn(objects.SnapshotClaim))
            : null;
    }

    /// <summary>Closes the connections to members that are no longer running.</summary>
    private static void CloseStaleConnections(EtcdEndpoints endpoints, EtcdHistory history, IEnumerable<string> runningUrls)
    {
        var urls = runningUrls.ToHashSet(StringComparer.Ordinal);
        foreach (var staleUrl in history.Urls.Except(urls))
        {
            endpoints.Close(staleUrl);
        }

        history.Urls = urls;
    }

    /// <summary>Closes the connections to a cluster that is no longer managed.</summary>
    public void Forget(ClusterKey cluster)
    {
        if (_histories.TryRemove(cluster, out var history))
        {
            foreach (var url in history.Urls)
            {
                allEndpoints.ForCluster(cluster).Close(url);
            }
        }
    }
}
