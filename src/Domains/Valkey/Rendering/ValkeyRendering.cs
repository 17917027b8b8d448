using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Members;
using GitOpsOperator.Reconcile.Members.Objects;
using GitOpsOperator.Reconcile.Members.Records;
using GitOpsOperator.Specs.Findings;
using k8s;

namespace GitOpsOperator.Domains.Valkey.Rendering;

/// <summary>Renders the Kubernetes objects for the spec in a record.</summary>
internal sealed class ValkeyRendering(ValkeyDesired desired, ValkeyRecord record, NamespaceIsolation? isolation = null)
{
    private NamespaceIsolation Isolation => isolation ?? NamespaceIsolation.None;

    private ValkeyNames Names => record.GetNames(desired.Cluster);

    private Dictionary<string, string> Selector => MemberObjects.CreateSelector(ValkeyNames.Application, desired.Cluster.Name);

    private IEnumerable<(string Name, int Port)> Ports => ValkeyPod.ListPorts(record.Spec).Select(port => (port.Name, port.ContainerPort));

    private Dictionary<string, string> Labels => Names.CreateLabels(desired.Owner);

    /// <param name="routedIndex">The member for the client Service, which selects none unless this is the recorded primary.</param>
    /// <param name="existing">The live object, or null if it does not exist.</param>
    public IKubernetesObject<V1ObjectMeta> Render(ObjectId id, int? routedIndex, IKubernetesObject<V1ObjectMeta>? existing) =>
        id.Type switch
        {
            ObjectType.Secret or ObjectType.Authority or ObjectType.Certificate => RenderSecret(id, existing as V1Secret),
            ObjectType.Settings => AddMetadata(id, RenderSettingsConfigMap()),
            ObjectType.PeerService => AddMetadata(id, MemberObjects.RenderPeerService(Selector, Ports)),
            ObjectType.ClientService => AddMetadata(
                id,
                RenderClientService(routedIndex, ChooseServiceType(existing as V1Service)),
                record.Spec.ClientService?.Annotations
            ),
            ObjectType.AdditionalService => AddMetadata(id, RenderClientService(routedIndex, ClientServiceSettings.DefaultType)),
            ObjectType.ReplicaService => AddMetadata(id, RenderReplicaService()),
            ObjectType.NetworkPolicy => Isolation.Annotate(AddMetadata(id, RenderNetworkPolicy())),
            ObjectType.DisruptionBudget => AddMetadata(id, RenderDisruptionBudget()),
            _ => RenderStatefulSet(id.Index, existing as V1StatefulSet),
        };

    public V1ConfigMap RenderRecord() => RecordStore.Render(new(desired.Cluster.Namespace, Names.Record), Labels, record.Serialize(), []);

    public V1StatefulSet RenderStatefulSet(int memberIndex, V1StatefulSet? existing)
    {
        var id = ObjectId.ForMember(memberIndex);
        var annotations = KubernetesJson.Deserialize<Dictionary<string, string>>(record.Spec.Pods.Annotations);
        annotations[ObjectLabels.DesiredHashAnnotation] = id.ComputeHash(record);
        var labels = KubernetesJson
            .Deserialize<Dictionary<string, string>>(record.Spec.Pods.Labels)
            .Concat(Labels)
            .Union(CreateMemberSelector(memberIndex))
            .ToDictionary();
        var template = new V1PodTemplateSpec
        {
            Metadata = new() { Labels = labels, Annotations = annotations },
            Spec = ValkeyPod.Render(desired, record, memberIndex, Selector),
        };
        var claim = record.Spec.Storage is MemberStorage.Persistent storage
            ? MemberObjects.RenderDataClaim(Labels, storage, existing)
            : null;
        return AddMetadata(id, MemberObjects.RenderStatefulSet(Names.PeerService, CreateMemberSelector(memberIndex), template, claim));
    }

    private V1Secret RenderSecret(ObjectId id, V1Secret? content) =>
        AddMetadata(id, new V1Secret { Data = content?.Data }, ServerCertificateRenderer.SerializeAnnotations(content));

    private V1ConfigMap RenderSettingsConfigMap()
    {
        var files = new Dictionary<string, string> { ["valkey.conf"] = record.Settings.Text };
        if (record.Spec.DefaultUser is not null)
        {
            // The start script appends these words to the password.
            var user = ValkeyUser.CreateDefault(record.Spec, Names);
            files["default-user"] = user.Mode == LoginMode.Password ? user.Definition : $"resetpass {user.Definition}";
        }

        return new() { Data = files };
    }

    /// <summary>A failover must write the Service, so it keeps the live type if the policy forbids the type in the record.</summary>
    private string ChooseServiceType(V1Service? existing)
    {
        var isForbidden =
            record.Spec.ClientService is { HasNodePorts: true }
            && new PolicyViolations(desired.Manifest.Policy, "Valkey", desired.Manifest with { Spec = record.Spec }).OpenService
                is not null;
        return (isForbidden ? existing?.Spec?.Type : record.Spec.ClientService?.Type) ?? ClientServiceSettings.DefaultType;
    }

    private V1Service RenderClientService(int? routedIndex, string type) =>
        MemberObjects.RenderService(type, CreateMemberSelector(routedIndex == record.Primary ? routedIndex : null), Ports);

    private V1Service RenderReplicaService() =>
        MemberObjects.RenderService(ClientServiceSettings.DefaultType, new(Selector) { [ObjectLabels.Role] = RouteReads.Role }, Ports);

    /// <summary>The budget does not select a single member, because Kubernetes would refuse to evict it while it is not ready.</summary>
    private V1PodDisruptionBudget RenderDisruptionBudget() =>
        MemberObjects.RenderBudget(
            record.Hibernates ? 0 : record.Size - 1,
            record.Size == 1 ? CreateMemberSelector(memberIndex: null) : Selector
        );

    private V1NetworkPolicy RenderNetworkPolicy()
    {
        var clients = Isolation.ResolveClients(record.Spec.Clients, record.Spec.Pods, record.Spec.ClientService);
        V1NetworkPolicyPeer[] knownSources =
        [
            IngressRules.SelectPods(Selector),
            IngressRules.SelectPods(Names.BackupSelector),
            IngressRules.CreateOperatorPeer(desired.OperatorNamespace),
            .. IngressRules.ParsePeers(clients ?? "[]"),
        ];
        var sources = clients is null ? null : knownSources;

        // The members still replicate over TLS during the rollout that disables it.
        var tlsSources = record.Spec.Tls is null ? [IngressRules.SelectPods(Selector)] : sources;
        List<V1NetworkPolicyIngressRule> rules =
        [
            IngressRules.AllowPort(ValkeyNames.Port, sources),
            IngressRules.AllowPort(ValkeyNames.TlsPort, tlsSources),
        ];
        if (record.Spec.Metrics is not null)
        {
            var isRestricted = Isolation.RestrictsMetrics(record.Spec.Pods);
            rules.Add(IngressRules.AllowPort(ValkeyNames.MetricsPort, isRestricted ? knownSources : null));
        }

        return MemberObjects.RenderNetworkPolicy(Selector, rules);
    }

    private Dictionary<string, string> CreateMemberSelector(int? memberIndex) =>
        new(Selector) { [ObjectLabels.Member] = memberIndex is null ? "none" : Names.GetMember(memberIndex.Value) };

    private T AddMetadata<T>(ObjectId id, T renderedObject, string? annotationsJson = null)
        where T : IKubernetesObject<V1ObjectMeta> =>
        MemberObjects.AddMetadata(
            renderedObject,
            new(desired.Cluster.Namespace, id.GetName(Names)),
            Labels,
            (desired.ManifestRevision.Repository, record.Path, id.ComputeHash(record)),
            annotationsJson
        );
}
