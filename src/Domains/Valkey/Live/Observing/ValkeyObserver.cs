using System.Collections.Concurrent;
using GitOpsOperator.Domains.Valkey.Live.Access;
using GitOpsOperator.Domains.Valkey.Spec;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Engine;
using GitOpsOperator.Reconcile.Members;
using GitOpsOperator.Reconcile.Objects;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Domains.Valkey.Live.Observing;

/// <summary>Reads a cluster's objects from the watch cache, and queries each member.</summary>
internal sealed class ValkeyObserver(DomainServices services, KubernetesView view)
{
    /// <summary>A kubelet expands a mounted file system within about two minutes, if the driver supports that.</summary>
    private static readonly TimeSpan ResizeLimit = TimeSpan.FromMinutes(5);

    /// <summary>A pod that was unready before its node failed shows that failure only by outlasting its deletion.</summary>
    private static readonly TimeSpan DeletionLimit = TimeSpan.FromMinutes(2);

    private readonly ConcurrentDictionary<ClusterKey, ValkeyTimers> _timers = new();
    private readonly ConcurrentDictionary<ClusterKey, PrimaryMonitor> _monitors = new();
    private readonly PodRefusals _refusals = new(services.Kubernetes, services.Time);

    /// <param name="monitorsPrimary">True for the reconcile loop, whose token also stops the monitor.</param>
    public async Task<ValkeyLive> ObserveAsync(ValkeyDesired desired, bool monitorsPrimary, CancellationToken cancellationToken)
    {
        view.EnsureFresh();
        var live = ReadObjects(desired.Cluster);
        live = live with
        {
            TakenServiceNames = ListTakenServiceNames(
                live.Cluster,
                live.Names.AdditionalService,
                live.Names.ReplicaService,
                desired.Spec.AdditionalService,
                desired.Spec.ReplicaService
            ),
        };
        var queries = new ServerQueries(services, view, live.Names);

        // The address comes from the record, so a pull request cannot make the operator contact a server.
        var import = (live.Record?.Operation as Operation.Bootstrap)?.Import;
        if (import is not null)
        {
            live = await AddImportSourceAsync(live, desired, queries, import, cancellationToken);
        }

        live = live with { Slots = [.. live.Slots.Select(slot => ReadMember(desired, live.Record, slot.Index))] };
        var monitor = monitorsPrimary ? MonitorPrimary(live, cancellationToken) : null;
        var members = await Task.WhenAll(
            live.Slots.Select(member =>
                ObserveMemberAsync(member, queries, import, member == live.Primary ? monitor : null, cancellationToken)
            )
        );
        live = live with { Slots = [.. members] };
        if (ImportAttempt.IsFailing(live) && !desired.Manifest.IsSuspended)
        {
            live = live with { ImportFailure = await queries.ExplainFailedCopiesAsync(import!, cancellationToken) };
        }

        var timers = _timers.GetOrAdd(live.Cluster, _ => new(services.Time, services.SettleTime, services.GracePeriod));
        return await AddPodRefusalsAsync(timers.AddTimedFacts(live), cancellationToken);
    }

    /// <summary>Only an Event shows why Kubernetes does not create a pod. The request must not delay a failover.</summary>
    private async Task<ValkeyLive> AddPodRefusalsAsync(ValkeyLive live, CancellationToken cancellationToken)
    {
        foreach (var member in live.Slots.Where(member => member.Pod is null && (live.HasPrimary || member.IsOverdue)))
        {
            var statefulSet = view.StatefulSets.Find(live.Cluster.Namespace, live.Names.GetMember(member.Index));
            if (
                statefulSet is not null
                && await _refusals.ReadLastErrorAsync(live.Cluster.Namespace, statefulSet.Uid(), cancellationToken) is { } refusal
            )
            {
                live = live.WithMember(member.Index, slot => slot with { Error = refusal, IsPodRefused = true });
            }
        }

        return live;
    }

    private static async Task<ValkeyLive> AddImportSourceAsync(
        ValkeyLive live,
        ValkeyDesired desired,
        ServerQueries queries,
        ImportSource import,
        CancellationToken cancellationToken
    )
    {
        if (!desired.Manifest.Policy.AllowsImport($"redis://{import}", isManifestMerged: true))
        {
            return live with
            {
                Source = (State: null, Error: "allow.importFrom does not list it"),
                SourceFix = $"Add redis://{import} to allow.importFrom in the operator's configuration",
            };
        }

        var (sourceServer, error) = await queries.QuerySourceAsync(import, cancellationToken);
        var fix = error switch
        {
            PasswordException => "Set spec.importFrom.secretName and spec.importFrom.key to the Secret and key with the source's password. "
                + "If the source has no password, remove both",
            ErrorReplyException { Reply.IsProtectedMode: true } => "Set protected-mode no on the source, or give it a password",
            _ => null,
        };
        return live with { Source = (sourceServer, error?.Message), SourceFix = fix };
    }

    private PrimaryMonitor MonitorPrimary(ValkeyLive live, CancellationToken cancellationToken)
    {
        var monitor = _monitors.GetOrAdd(
            live.Cluster,
            cluster => new(() => new(services, view, new(cluster)), view.GetChangeSignal(cluster.Namespace, cluster.Name), services.Time)
        );
        var mayFailOver = live is { Obstacle: null, Record: { Size: > 1, IsDeleted: false }, Primary.Pod.IsRunning: true };
        monitor.Follow(mayFailOver ? live.Primary : null, live.Record?.Spec, cancellationToken);
        if (live.Primary.Pod is { IsTerminating: true })
        {
            monitor.HastenExit(live.Replicas.Where(member => member.Pod is { IsRunning: true }));
        }

        return monitor;
    }

    private static async Task<MemberLive> ObserveMemberAsync(
        MemberLive member,
        ServerQueries queries,
        ImportSource? import,
        PrimaryMonitor? monitor,
        CancellationToken cancellationToken
    )
    {
        if (member.Pod is not { IsRunning: true })
        {
            return member;
        }

        var knownFailure = monitor?.Failure;
        var query = knownFailure is { IsCompleted: true } ? null : queries.QueryMemberAsync(member, import, cancellationToken);
        var hasFailed = knownFailure is not null && (query is null || await Task.WhenAny(query, knownFailure) != query);
        var (server, error) = hasFailed ? (null, await knownFailure!) : await query!;
        var cause = error is not null && member.Pod.IsTerminating ? "its pod is terminating" : error?.Message;
        return member with
        {
            Server = server,
            Error = cause,
            Reply = (error as ErrorReplyException)?.Reply,
            HasExited = error is EndOfStreamException,
            AnswersPings = server is null && monitor is { IsAnswered: true },
        };
    }

    public void Forget(ClusterKey cluster)
    {
        _timers.TryRemove(cluster, out _);
        _monitors.TryRemove(cluster, out var monitor);
        monitor?.Dispose();
    }

    public ValkeyLive ReadObjects(ClusterKey cluster)
    {
        var recordConfigMap = view.ConfigMaps.Find(cluster.Namespace, new ValkeyNames(cluster).Record);
        var isRecordForeign = recordConfigMap is not null && !BelongsTo(recordConfigMap, cluster);
        var record = recordConfigMap is null || isRecordForeign ? null : ParseRecord(recordConfigMap);
        var names = record?.GetNames(cluster) ?? new(cluster);
        var objectById = new OrderedDictionary<ObjectId, IKubernetesObject<V1ObjectMeta>>();
        foreach (var id in ObjectId.List(ValkeyNames.MaxMembers))
        {
            // A foreign Service with a name that the user chose is expected during a migration, and must not prevent failovers.
            if (id.Find(view, names) is { } liveObject && (!id.IsNamedByUser || IsOwnService(liveObject, cluster, services.Owner)))
            {
                objectById.Add(id, liveObject);
            }
        }

        int? FindSelectedMember(ObjectId id) =>
            names.FindIndex(
                (objectById.GetValueOrDefault(id) as V1Service)?.Spec?.Selector?.AsReadOnly().GetValueOrDefault(ObjectLabels.Member)
            );
        return new(cluster)
        {
            Obstacle = FindForeignObjectsBlocker(objectById.Values.Append(recordConfigMap), cluster),
            Record = record,
            RecordVersion = recordConfigMap?.ResourceVersion(),
            Objects = objectById.Keys.ToImmutableDictionary(
                id => id,
                id => objectById[id].GetAnnotation(ObjectLabels.DesiredHashAnnotation) ?? ""
            ),
            Terminating = [.. objectById.Keys.Where(id => objectById[id].DeletionTimestamp() is not null)],
            Isolation = NamespaceIsolation.Observe(
                view.NetworkPolicies!.Objects,
                new(cluster.Namespace, names.ClientService),
                names.CreateLabels(services.Owner)
            ),
            Routed = isRecordForeign ? null : FindSelectedMember(new(ObjectType.ClientService)),
            AdditionalRouted = FindSelectedMember(ObjectId.AdditionalService),
        };
    }

    /// <summary>Users choose the additional name, so it can belong to any other cluster of this operator, including another kind.</summary>
    public static bool IsOwnService(IKubernetesObject<V1ObjectMeta> service, ClusterKey cluster, OwnerId owner) =>
        Ownership.IsOwned(service.Metadata, owner)
        && service.GetLabel(ObjectLabels.Cluster) == cluster.Name
        && service.GetLabel(ObjectLabels.Application) == ValkeyNames.Application;

    private ImmutableArray<string> ListTakenServiceNames(ClusterKey cluster, params string?[] names) =>
        [
            .. from name in names.OfType<string>()
            where view.Services.Find(cluster.Namespace, name) is { } service && !IsOwnService(service, cluster, services.Owner)
            select name,
        ];

    private Blocker? FindForeignObjectsBlocker(IEnumerable<IKubernetesObject<V1ObjectMeta>?> liveObjects, ClusterKey cluster)
    {
        var foreignNames = liveObjects
            .Where(liveObject => liveObject is not null && !BelongsTo(liveObject, cluster))
            .Select(liveObject => liveObject.Name())
            .ToList();
        if (foreignNames.Count == 0)
        {
            return null;
        }

        var reason = $"these objects have another owner, so no failover happens: {string.Join(", ", foreignNames.Distinct())}";
        return new(ReconcileBlockers.ForeignObjects, reason, ReconcileBlockers.ForeignObjectsRemediation);
    }

    private static ValkeyRecord? ParseRecord(V1ConfigMap configMap)
    {
        var json = configMap.Data?.AsReadOnly().GetValueOrDefault(ValkeyRecord.Key);
        return ResultCache.For(configMap).GetOrCompute(ValkeyRecord.Key, inputs: null, () => ValkeyRecord.Parse(json));
    }

    private bool BelongsTo(IKubernetesObject<V1ObjectMeta> liveObject, ClusterKey cluster) =>
        Ownership.IsOwned(liveObject.Metadata, services.Owner)
        && (liveObject.GetLabel(ObjectLabels.Cluster) ?? cluster.Name) == cluster.Name;

    private MemberLive ReadMember(ValkeyDesired desired, ValkeyRecord? record, int memberIndex)
    {
        var names = new ValkeyNames(desired.Cluster);
        var member = new MemberLive(memberIndex)
        {
            Claim = ReadClaim(view.Claims.Find(desired.Cluster.Namespace, names.GetClaim(memberIndex))),
        };
        var pod = view.Pods.Find(desired.Cluster.Namespace, names.GetPod(memberIndex));
        if (pod is null || !BelongsTo(pod, desired.Cluster))
        {
            return member with { Error = $"its pod does not exist. Check the events of StatefulSet {names.GetMember(memberIndex)}" };
        }

        List<V1ContainerStatus> containerStatuses = [.. pod.Status?.ContainerStatuses ?? [], .. pod.Status?.InitContainerStatuses ?? []];
        var serverStatus = containerStatuses.Find(status => status.Name == ValkeyNames.Application);
        var unreadySidecars = containerStatuses.FindAll(status =>
            status != serverStatus && status is { Ready: false, State.Terminated: not { ExitCode: 0 } }
        );
        var isRestoring = containerStatuses.Exists(status =>
            status is { Name: ValkeyNames.RestoreContainer or ValkeyNames.FetchContainer, State.Running: not null, RestartCount: 0 }
        );

        // A pod that was kept after a manual edit of its limit still has the previous limit in its environment.
        var hasAcceptedTemplate =
            record is not null && pod.GetAnnotation(ObjectLabels.DesiredHashAnnotation) == record.ComputeTemplateHash();
        return member with
        {
            Error = isRestoring
                ? "the backup is being restored"
                : PodMessages.FindNotReadyReason(pod, serverStatus) ?? "its container has not started",
            Pod = new(
                pod.Uid(),
                pod.GetAnnotation(ObjectLabels.DesiredHashAnnotation),
                IsRunning: serverStatus?.State?.Running is not null,
                PodMessages.IsReady(pod)
            )
            {
                Address = pod.Status?.PodIP,
                Node = pod.Spec?.NodeName,
                MemoryLimit = ReadMemoryLimit(pod, serverStatus),
                TemplateMemoryLimit = hasAcceptedTemplate
                    ? record!.Spec.FormatMemoryLimit()
                    : FindVariable(pod, ValkeyNames.MemoryLimitVariable)?.Value,
                Password = FindVariable(pod, ValkeyNames.PasswordVariable)?.ValueFrom?.SecretKeyRef is { } key ? (key.Name, key.Key) : null,
                ServesReads = pod.GetLabel(ObjectLabels.Role) == ValkeyNames.ReplicaRole,
                Tls = Enum.TryParse<TlsMode>(FindVariable(pod, ValkeyNames.TlsVariable)?.Value, out var mode) ? mode : TlsMode.Disabled,
                WritesNoFiles = FindVariable(pod, ValkeyNames.NoFilesVariable) is not null,
                ForgetsUsers = !StartScriptContains(pod, "stored_users"),
                ResetsDefaultUser = !StartScriptContains(pod, "default_user"),
                IsTerminating = pod.DeletionTimestamp() is not null,
                IsStranded =
                    PodMessages.IsNodeUnresponsive(pod) || pod.DeletionTimestamp() < services.Time.GetUtcNow().UtcDateTime - DeletionLimit,
                HasNeverStarted =
                    serverStatus is null or { State.Waiting: not null, RestartCount: 0 } && serverStatus?.LastState?.Terminated is null,
                IsRestoring = isRestoring,
                MountsBackup = FindVariable(pod, ValkeyNames.RestoreClaimVariable) is not null,
                ExpiredKeys = ReadExpiredKeys(containerStatuses),
                HasUnreadySidecar = unreadySidecars.Count > 0,
                SidecarError = FindSidecarError(pod, unreadySidecars),
                UnreadySince = PodMessages.IsReady(pod) ? null : FindLastReadinessChange(pod),
                IsRestartDue = services.Restarts.IsRestartDue(desired.Cluster, desired.Manifest.RestartBefore, pod.CreationTimestamp()),
            },
        };
    }

    private static long ReadExpiredKeys(List<V1ContainerStatus> containerStatuses)
    {
        var message = containerStatuses.Find(status => status.Name == ValkeyNames.RestoreContainer)?.State?.Terminated?.Message;
        return long.TryParse(message, CultureInfo.InvariantCulture, out var keyCount) ? keyCount : 0;
    }

    /// <summary>Prefers the status, because the spec also shows a resize that is still pending.</summary>
    private static string ReadMemoryLimit(V1Pod pod, V1ContainerStatus? status)
    {
        var specResources = pod.Spec?.Containers.FirstOrDefault(container => container.Name == ValkeyNames.Application)?.Resources;
        var limitText = $"{(status?.Resources?.Limits ?? specResources?.Limits)?.AsReadOnly().GetValueOrDefault("memory")}";
        return Quantity.TryParse(limitText, out var limit) ? $"{limit.Units}" : "0";
    }

    private static string? FindSidecarError(V1Pod pod, List<V1ContainerStatus> unreadySidecars)
    {
        foreach (var sidecar in unreadySidecars)
        {
            if (PodMessages.FindNotReadyReason(pod, sidecar) is { } reason)
            {
                return $"container {sidecar.Name}: {reason}";
            }
        }

        return null;
    }

    private static bool StartScriptContains(V1Pod pod, string variable) =>
        (pod.Spec?.Containers ?? [])
            .SelectMany(container => container.Command ?? [])
            .Any(word => word.Contains(variable, StringComparison.Ordinal));

    private static V1EnvVar? FindVariable(V1Pod pod, string name) =>
        pod
            .Spec?.Containers.Concat(pod.Spec.InitContainers ?? [])
            .SelectMany(container => container.Env ?? [])
            .FirstOrDefault(variable => variable.Name == name);

    private static DateTime? FindLastReadinessChange(V1Pod pod)
    {
        var readyCondition = pod.Status?.Conditions?.FirstOrDefault(condition => condition.Type == "Ready");
        return readyCondition?.LastTransitionTime ?? pod.CreationTimestamp();
    }

    private ClaimLive? ReadClaim(V1PersistentVolumeClaim? claim)
    {
        if (claim is null)
        {
            return null;
        }

        var requestedSize = ClaimRequest.GetSize(claim);
        var capacity = ClaimRequest.GetCapacity(claim);
        return new(claim.Uid(), requestedSize)
        {
            IsTerminating = claim.DeletionTimestamp() is not null,
            IsForeign = !Ownership.IsOwned(claim.Metadata, services.Owner),
            StorageClass = claim.Spec?.StorageClassName ?? "",
            IsUnbound = claim.Status?.Phase != "Bound",
            SizeBeforeExpansion = capacity is not null && capacity < requestedSize ? capacity : null,
            ExpansionError = ClaimRequest.FindExpansionError(claim) ?? FindStuckResizeError(claim),
        };
    }

    private string? FindStuckResizeError(V1PersistentVolumeClaim claim)
    {
        var pendingResize = claim.Status?.Conditions?.FirstOrDefault(condition =>
            condition is { Type: "FileSystemResizePending", Status: "True" }
        );
        var isOverdue = pendingResize?.LastTransitionTime < services.Time.GetUtcNow().UtcDateTime - ResizeLimit;
        return isOverdue ? "the file system grows only when its pod restarts, so run gitops-operator restart" : null;
    }
}
