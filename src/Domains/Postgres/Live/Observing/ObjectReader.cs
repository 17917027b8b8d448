using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Members;
using GitOpsOperator.Reconcile.Members.Objects;
using GitOpsOperator.Reconcile.Members.Records;
using GitOpsOperator.Reconcile.Members.Volumes;
using GitOpsOperator.Reconcile.Objects.Caching;
using GitOpsOperator.Reconcile.Objects.Pods;
using k8s;

namespace GitOpsOperator.Domains.Postgres.Live.Observing;

/// <summary>Reads a cluster's objects from the watch cache.</summary>
internal sealed class ObjectReader(DomainServices services, KubernetesView view, ClusterKey cluster)
{
    /// <summary>A PVC that was restored without its labels is found only by its name, so this many further indexes are looked up.</summary>
    private const int UnlabeledIndexes = 10;

    private readonly PostgresNames _names = new(cluster);

    public PostgresRecord? ReadRecord() => ParseRecord(view.ConfigMaps.Find(cluster.Namespace, _names.Record));

    public PostgresLive Read(PostgresDesired desired)
    {
        var configMap = view.ConfigMaps.Find(cluster.Namespace, _names.Record);
        var record = ParseRecord(configMap);
        var indexes = ListIndexes(record).ToList();
        var roles = desired.Spec.Roles.Concat(record?.Spec.Roles ?? []);
        var objectById = new OrderedDictionary<ObjectId, IKubernetesObject<V1ObjectMeta>>();
        foreach (var id in ObjectId.Singletons.Concat(indexes.Select(ObjectId.ForMember)).Union(roles.Select(ObjectId.ForRole)))
        {
            // Another cluster can have the name of a connection Secret or an optional Service, which must not prevent failovers.
            var isOptional = id.Type is ObjectType.RoleSecret or ObjectType.ReplicaService;
            if (view.Find(id.Kind, cluster.Namespace, id.GetName(_names)) is { } liveObject && (!isOptional || IsOwn(liveObject)))
            {
                objectById.Add(id, liveObject);
            }
        }

        var service = objectById.GetValueOrDefault(new(ObjectType.ClientService)) as V1Service;
        var isolation = NamespaceIsolation.Observe(
            view.NetworkPolicies!,
            new(cluster.Namespace, _names.ClientService),
            _names.CreateLabels(services.Owner)
        );
        return new(cluster, record, [.. indexes.Select(index => ReadMember(desired, index))])
        {
            RecordVersion = configMap?.ResourceVersion(),
            Obstacle = MemberObjects.FindForeignBlocker(objectById.Values.Append(configMap), cluster.Name, services.Owner.Label),
            Objects = objectById.ToImmutableDictionary(
                entry => entry.Key,
                entry => entry.Value.GetAnnotation(ObjectLabels.DesiredHashAnnotation) ?? ""
            ),
            Terminating = [.. objectById.Keys.Where(id => objectById[id].DeletionTimestamp() is not null)],
            Isolation = isolation with { KeepsPortsOpen = false, IsNamespaceOnly = false },
            Routed = _names.FindIndex(service?.Spec?.Selector?.AsReadOnly().GetValueOrDefault(ObjectLabels.Member)),
        };
    }

    private bool IsOwn(IKubernetesObject<V1ObjectMeta> liveObject) =>
        MemberObjects.BelongsTo(liveObject, cluster.Name, services.Owner.Label);

    private PostgresRecord? ParseRecord(V1ConfigMap? configMap) =>
        configMap is not null && IsOwn(configMap)
            ? ResultCache
                .For(configMap)
                .GetOrCompute(RecordStore.Key, inputs: null, () =>
                    PostgresRecord.Parse(configMap.Data?.AsReadOnly().GetValueOrDefault(RecordStore.Key))
                )
            : null;

    private IEnumerable<int> ListIndexes(PostgresRecord? record)
    {
        IEnumerable<IKubernetesObject<V1ObjectMeta>> labeled =
        [
            .. view.Pods.ListByCluster(cluster.Namespace, cluster.Name),
            .. view.Claims.ListByCluster(cluster.Namespace, cluster.Name),
        ];
        return labeled
            .Select(liveObject => _names.FindIndex(liveObject.GetLabel(ObjectLabels.Member)))
            .Concat(view.StatefulSets.ListByCluster(cluster.Namespace, cluster.Name).Select(set => _names.FindIndex(set.Name())))
            .OfType<int>()
            .Concat(
                Enumerable
                    .Range(0, UnlabeledIndexes)
                    .Where(index => view.Claims.Find(cluster.Namespace, _names.GetClaim(index)) is not null)
            )
            .Union(record?.Topology.Members.Select(member => member.Index) ?? [])
            .Order();
    }

    private MemberLive ReadMember(PostgresDesired desired, int index)
    {
        var statefulSet = view.StatefulSets.Find(cluster.Namespace, _names.GetMember(index));
        var member = new MemberLive(index)
        {
            Claim = ClaimLive.ReadMemberClaim(view.Claims.Find(cluster.Namespace, _names.GetClaim(index)), services.Owner, services.Time),
            Order = Order.Parse(statefulSet?.Spec?.Template?.GetAnnotation(Order.Annotation)),
        };
        if (view.Pods.Find(cluster.Namespace, _names.GetPod(index)) is not { } pod || !IsOwn(pod))
        {
            return member with
            {
                HasNoData = statefulSet is null && member.Claim is null,
                Error = $"its pod does not exist. Check the events of StatefulSet {_names.GetMember(index)}",
            };
        }

        var status = pod.Status?.ContainerStatuses?.FirstOrDefault(container => container.Name == PostgresNames.Application);
        var isRunning = status?.State?.Running is not null;
        var isTerminating = pod.DeletionTimestamp() is not null;
        var tls = pod
            .Spec?.Containers.SelectMany(container => container.Env ?? [])
            .FirstOrDefault(variable => variable.Name == PostgresNames.TlsVariable);
        return member with
        {
            Error = PodMessages.FindNotReadyReason(pod, status) ?? "its container has not started",
            HasNoData =
                !isRunning
                && !isTerminating
                && (status?.State?.Terminated ?? status?.LastState?.Terminated)?.ExitCode == PostgresNames.NoDataExitCode,
            IsLoading = isRunning && status!.Started != true && status.RestartCount < PodMessages.CrashLoopRestarts,
            Pod = new(pod.Name(), pod.Uid(), Order.Parse(pod.GetAnnotation(Order.Annotation)))
            {
                Hash = pod.GetAnnotation(ObjectLabels.DesiredHashAnnotation),
                Parameters = pod.GetAnnotation(ParameterFile.Annotation),
                Tls = Enum.TryParse<TlsMode>(tls?.Value, out var mode) ? mode : TlsMode.Disabled,
                Address = isRunning ? pod.Status!.PodIP : null,
                IsReady = PodMessages.IsReady(pod),
                IsTerminating = isTerminating,
                ServesReads = pod.GetLabel(ObjectLabels.Role) == RouteReads.Role,
                IsRestartDue = services.Restarts.IsRestartDue(cluster, desired.Manifest.RestartBefore, pod.CreationTimestamp()),
                HasFailed = (pod.Status?.InitContainerStatuses ?? [])
                    .Concat(pod.Status?.ContainerStatuses ?? [])
                    .Any(container => container.RestartCount > 0 || PodContainers.CannotStart(container)),
                UnreadySince = PodMessages.FindUnreadyTime(pod),
                LastCrash = Crash.FindLast(pod, status),
            },
        };
    }
}
