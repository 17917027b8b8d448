using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Members;
using GitOpsOperator.Reconcile.Members.Objects;
using GitOpsOperator.Reconcile.Members.Records;
using k8s;

namespace GitOpsOperator.Domains.Postgres.Rendering;

/// <summary>
/// Renders the Kubernetes objects for the spec in a record. Roles and orders stay as observed, unless a write names others.
/// </summary>
internal sealed class PostgresRendering(PostgresDesired desired, PostgresLive live, PostgresRecord record)
{
    private static readonly (string, int)[] Ports = [(PostgresNames.Application, PostgresNames.Port)];

    private PostgresNames Names => live.Names;

    private Dictionary<string, string> Selector => MemberObjects.CreateSelector(PostgresNames.Application, live.Cluster.Name);

    private Dictionary<string, string> Labels => Names.CreateLabels(desired.Owner);

    /// <param name="existing">The live object, or the content of a Secret. Null if there is none.</param>
    public IKubernetesObject<V1ObjectMeta> Render(IObjectId id, IKubernetesObject<V1ObjectMeta>? existing) =>
        id switch
        {
            ToolId tool => RenderTool(tool),
            BackupStep.Claim => new BackupRendering(desired, record).RenderClaim(),
            StartBackup backup => new BackupRendering(desired, record).RenderPod(backup.Index, backup.Attempt),
            MemberSet set => RenderStatefulSet(set, existing as V1StatefulSet),
            Route route => RenderClientService(route.Index, existing as V1Service),
            ObjectId { Type: ObjectType.StatefulSet, Index: var index } => Render(
                new MemberSet(index, live.FindMember(index)?.Order),
                existing
            ),
            ObjectId { Type: ObjectType.ClientService } => Render(new Route(live.Routed), existing),
            _ => RenderOther(ObjectId.From(id, Names), existing as V1Secret),
        };

    public V1ConfigMap RenderRecord() => RecordStore.Render(new(live.Cluster.Namespace, Names.Record), Labels, record.Serialize(), []);

    public V1StatefulSet RenderStatefulSet(MemberSet set, V1StatefulSet? existing)
    {
        var spec = record.ChooseMemberSpec(set, live);
        var annotations = KubernetesJson.Deserialize<Dictionary<string, string>>(spec.Pods.Annotations);
        annotations[ObjectLabels.DesiredHashAnnotation] = spec.ComputePodHash();
        annotations[ParameterFile.Annotation] = ParameterFile.Format(spec);
        if (set.Order is { } order)
        {
            annotations[Order.Annotation] = order.Format();
        }

        var labels = KubernetesJson.Deserialize<Dictionary<string, string>>(spec.Pods.Labels).Concat(Labels).Union(SelectMember(set.Index));
        var template = new V1PodTemplateSpec
        {
            Metadata = new() { Labels = labels.ToDictionary(), Annotations = annotations },
            Spec = PostgresPod.Render(desired, spec, set.Index, Selector),
        };
        var claim = MemberObjects.RenderDataClaim(Labels, record.Spec.Storage, existing);
        var statefulSet = MemberObjects.RenderStatefulSet(Names.PeerService, SelectMember(set.Index), template, claim);
        return AddMetadata(ObjectId.ForMember(set.Index), statefulSet, spec: spec);
    }

    private IKubernetesObject<V1ObjectMeta> RenderTool(ToolId id) =>
        id switch
        {
            ToolId.Archiver => new BackupRendering(desired, record).RenderArchiver(),
            ToolId.LoaderClaim => new LoaderRendering(desired, live, record, record.Replacement!).RenderClaim(),
            ToolId.LoaderPod => new LoaderRendering(desired, live, record, record.Replacement!).RenderPod(),
        };

    private IKubernetesObject<V1ObjectMeta> RenderOther(ObjectId id, V1Secret? content) =>
        id.Type switch
        {
            ObjectType.PeerService => AddMetadata(id, MemberObjects.RenderPeerService(Selector, Ports)),
            ObjectType.ReplicaService => AddMetadata(
                id,
                MemberObjects.RenderService(
                    ClientServiceSettings.DefaultType,
                    new(Selector) { [ObjectLabels.Role] = RouteReads.Role },
                    Ports
                )
            ),
            ObjectType.NetworkPolicy => live.Isolation.Annotate(AddMetadata(id, RenderNetworkPolicy())),
            ObjectType.DisruptionBudget => AddMetadata(
                id,
                // The budget does not select a single member, because Kubernetes would refuse to evict it while it is not ready.
                MemberObjects.RenderBudget(record.MinAvailable, record.MinAvailable == 0 ? SelectMember(null) : Selector)
            ),
            _ => AddMetadata(id, new V1Secret { Data = content?.Data }, ServerCertificateRenderer.SerializeAnnotations(content)),
        };

    /// <summary>
    /// The Service ignores readiness, so that no probe delays a failover. The gate keeps clients from a primary that is not ready. A
    /// failover must write the Service, so it keeps the live type if the policy forbids the type in the record.
    /// </summary>
    private V1Service RenderClientService(int? routedIndex, V1Service? existing)
    {
        var settings = record.Spec.ClientService ?? ClientServiceSettings.Default;
        var isForbidden = settings.HasNodePorts && desired.CheckPolicy(live, record.Spec).OpenService is not null;
        var type = isForbidden ? existing?.Spec?.Type ?? ClientServiceSettings.DefaultType : settings.Type;
        var service = MemberObjects.RenderService(type, SelectMember(routedIndex), Ports);
        service.Spec.PublishNotReadyAddresses = true;
        return AddMetadata(new(ObjectType.ClientService), service, settings.Annotations);
    }

    private V1NetworkPolicy RenderNetworkPolicy()
    {
        var clients = live.GetProtections(record.Spec).Clients;
        V1NetworkPolicyPeer[] knownSources =
        [
            IngressRules.SelectPods(Selector),
            IngressRules.SelectPods(new() { [ObjectLabels.Application] = PostgresNames.ToolApplication }),
            IngressRules.CreateOperatorPeer(desired.OperatorNamespace),
            .. IngressRules.ParsePeers(clients ?? "[]"),
        ];
        List<V1NetworkPolicyIngressRule> rules = [IngressRules.AllowPort(PostgresNames.Port, clients is null ? null : knownSources)];
        if (record.Spec.Metrics is not null)
        {
            rules.Add(
                IngressRules.AllowPort(PostgresNames.MetricsPort, live.Isolation.RestrictsMetrics(record.Spec.Pods) ? knownSources : null)
            );
        }

        return MemberObjects.RenderNetworkPolicy(Selector, rules);
    }

    private Dictionary<string, string> SelectMember(int? index) =>
        new(Selector) { [ObjectLabels.Member] = index is null ? "none" : Names.GetMember(index.Value) };

    private T AddMetadata<T>(ObjectId id, T rendered, string? annotationsJson = null, PostgresSpec? spec = null)
        where T : IKubernetesObject<V1ObjectMeta> =>
        MemberObjects.AddMetadata(
            rendered,
            new(live.Cluster.Namespace, id.GetName(Names)),
            Labels,
            (desired.ManifestRevision.Repository, record.Path, id.ComputeHash(spec is null ? record : record with { Spec = spec })),
            annotationsJson
        );
}
