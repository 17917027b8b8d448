using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Sandbox.Api;
using GitOpsOperator.Sandbox.Api.Disruptions;
using GitOpsOperator.Sandbox.Controllers.Scheduling;
using GitOpsOperator.Sandbox.Controllers.StatefulSets;

namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary>A volume that is bound to one node.</summary>
internal sealed class SimulatedVolume(string node)
{
    public string Node { get; } = node;

    /// <summary>The member's data, or null if the volume is empty.</summary>
    public MemberData? Data { get; set; }

    /// <summary>An earlier copy of the data that a fault can restore, or null if no copy exists.</summary>
    public MemberData? Copy { get; set; }
}

/// <summary>
/// Simulates the Kubernetes cluster that hosts the members. It combines the sandbox's API server with a StatefulSet controller, a scheduler
/// and kubelets, which act with random delays.
/// </summary>
internal sealed partial class SimulatedKubernetes
{
    public const string Namespace = "default";

    private static readonly ResourceKind Claims = Kinds.Find("", "v1", "persistentvolumeclaims")!;
    private static readonly ResourceKind ConfigMaps = Kinds.Find("", "v1", "configmaps")!;
    private static readonly ResourceKind Secrets = Kinds.Find("", "v1", "secrets")!;
    private static readonly ResourceKind Services = Kinds.Find("", "v1", "services")!;
    private static readonly ResourceKind Nodes = Kinds.Find("", "v1", "nodes")!;

    private readonly Random _random;
    private readonly TimeProvider _time;
    private readonly SimulatedEtcd _etcd;
    private readonly EtcdNames _names;
    private readonly Writes _writes;
    private readonly Deletions _deletions;
    private readonly ConditionalWeakTable<StoredObject, object> _read = [];
    private readonly Dictionary<string, Container> _containers = [];
    private readonly Dictionary<string, Dictionary<string, string>> _labels = NodeNames.ToDictionary(
        name => name,
        _ => new Dictionary<string, string>()
    );
    private JsonObject? _record;
    private readonly Dictionary<string, SimulatedVolume> _volumes = [];

    public SimulatedKubernetes(Random random, TimeProvider time, SimulatedEtcd etcd, EtcdNames names)
    {
        _random = random;
        _time = time;
        _etcd = etcd;
        _names = names;
        Store = new(historyLimit: 5_000, watchBuffer: 5_000);
        (_writes, _deletions) = (new(Store, time), new(Store, time));
        BootstrapObjects.Create(Store, time);
        foreach (var node in NodeNames)
        {
            SetNode(node, up: true);
        }

        // These controllers run in the background and react to changes in the store.
        _ = new GarbageCollector(Store, _deletions).RunAsync(CancellationToken.None);
        _ = new BudgetStatus(Store, time).RunAsync(CancellationToken.None);
    }

    public static IReadOnlyList<string> NodeNames { get; } = ["node-1", "node-2", "node-3"];

    public Store Store { get; }

    public HashSet<string> Down { get; } = [];

    /// <summary>Whether the scheduler spreads pods evenly across the nodes instead of selecting a random node.</summary>
    public bool SpreadsPods { get; set; }

    /// <summary>Whether StatefulSets get a status. Only drift detection reads it, and computing it slows down a run.</summary>
    public bool ReportsRevisions { get; set; }

    /// <summary>Whether the next operator process manages NetworkPolicies. They are not enforced.</summary>
    public bool HasNetworkPolicies { get; set; }

    /// <summary>Returns the resource of which a pod requests more than any node has, or null if the pod fits.</summary>
    public Func<V1Pod, string?> FindInsufficientResource { get; set; } = _ => null;

    /// <summary>The nodes that temporarily do not start containers.</summary>
    public HashSet<string> Slow { get; } = [];

    public IEnumerable<V1Pod> Pods => Read<V1Pod>(Kinds.Pod);

    /// <summary>
    /// Returns the data on a member's volume, even if the member is not running. Returns null if the volume is missing or empty.
    /// </summary>
    public MemberData? FindData(int index) => FindVolume(index)?.Data;

    /// <summary>
    /// Returns a member's volume, or null if the member has no volume. Without a PVC, the volume belongs to the pod and is deleted with the
    /// pod.
    /// </summary>
    public SimulatedVolume? FindVolume(int index) =>
        (Store.Get(Claims, Namespace, _names.GetClaimName(index)) ?? Store.Get(Kinds.Pod, Namespace, _names.GetPodName(index)))
            is { } holder
            ? _volumes.GetValueOrDefault(holder.Uid)
            : null;

    /// <summary>The content of the record ConfigMap, or null if the ConfigMap is missing or unreadable.</summary>
    public EtcdRecord? Record =>
        Store.Get(ConfigMaps, Namespace, _names.Record) is { } stored ? EtcdRecordJson.Read(Read<V1ConfigMap>(stored)).Record : null;

    public void Tick()
    {
        ReleaseClaims();
        foreach (var set in Read<V1StatefulSet>(Kinds.StatefulSet))
        {
            MakePod(set);
            ReportRevision(set);
        }

        foreach (var pod in Pods)
        {
            if (pod.Spec.NodeName is not { } node)
            {
                Schedule(pod);
            }
            else if (!Down.Contains(node))
            {
                Run(pod);
            }
        }

        foreach (var claim in Read<V1PersistentVolumeClaim>(Claims).Where(claim => _volumes.ContainsKey(claim.Metadata.Uid)))
        {
            Bind(claim);
        }

        // Delete a volume only after the PVC or pod that holds it has been removed.
        var holders = Read<V1PersistentVolumeClaim>(Claims)
            .Select(claim => claim.Metadata.Uid)
            .Concat(Pods.Select(pod => pod.Metadata.Uid));
        foreach (var deletedUid in _volumes.Keys.Except(holders).ToList())
        {
            _volumes.Remove(deletedUid);
        }
    }

    public void NodeDown(string node)
    {
        Down.Add(node);
        SetNode(node, up: false);
        foreach (var pod in Pods.Where(pod => pod.Spec.NodeName == node && IndexOf(pod) is not null))
        {
            _etcd.End(IndexOf(pod)!.Value);
            if (_containers.TryGetValue(pod.Metadata.Uid, out var container))
            {
                // The node controller marks a pod as not ready when its kubelet is unresponsive.
                container.ReportedState = null;
                Put(pod, CreateStatus(container, ready: false));
            }
        }
    }

    /// <summary>Restores a node. The kubelet then restarts the node's containers.</summary>
    public void NodeUp(string node)
    {
        Down.Remove(node);
        SetNode(node, up: true);
    }

    /// <summary>Deletes an object, like <c>kubectl delete</c>.</summary>
    /// <param name="isForced">Whether to delete a pod immediately, without waiting for its kubelet.</param>
    public void Delete(ResourceKind kind, string name, Propagation propagation = Propagation.Background, bool isForced = false)
    {
        if (Store.Get(kind, Namespace, name) is not null)
        {
            _deletions.Delete(kind, Namespace, name, new(Grace: isForced ? 0 : null, Propagation: propagation));
        }
    }

    public void DeleteConfigMap(string name) => Delete(ConfigMaps, name);

    /// <summary>Deletes the record ConfigMap and keeps a copy for <c>RestoreRecord</c>.</summary>
    public void DeleteRecord()
    {
        if (Store.Get(ConfigMaps, Namespace, _names.Record) is { } record)
        {
            _record = record.ToNode();
            Delete(ConfigMaps, _names.Record);
        }
    }

    /// <summary>Recreates the record ConfigMap from the saved copy, unless the ConfigMap exists.</summary>
    public void RestoreRecord()
    {
        if (_record is not null && Store.Get(ConfigMaps, Namespace, _names.Record) is null)
        {
            var metadata = _record.Object("metadata");
            metadata.Remove("uid");
            metadata.Remove("resourceVersion");
            _writes.Create(ConfigMaps, Namespace, _record, new("kubectl"));
            _record = null;
        }
    }

    /// <summary>Returns the objects of one kind. The deserialized objects are cached, so callers must not modify them.</summary>
    private IEnumerable<T> Read<T>(ResourceKind kind)
        where T : class => [.. Store.List(kind, null).Objects.Select(Read<T>)];

    private T Read<T>(StoredObject stored)
        where T : class => (T)_read.GetValue(stored, _ => KubernetesJson.Deserialize<T>(new MemoryStream(stored.Json)));

    /// <summary>Erases a member's volume and terminates the member's process.</summary>
    public void Wipe(int index)
    {
        if (FindVolume(index) is { Data: { } data } volume)
        {
            _etcd.End(index);
            _etcd.Damaged.Add(data.Id);
            volume.Data = null;
        }
    }

    /// <summary>Returns the ready pods that a Service selects.</summary>
    public IEnumerable<V1Pod> Behind(string service) =>
        Store.Get(Services, Namespace, service) is { } stored
            ? Pods.Where(pod =>
                Read<V1Service>(stored).Spec.Selector.All(label => pod.GetLabel(label.Key) == label.Value)
                && pod.Status?.Conditions?.Any(condition => condition is { Type: "Ready", Status: "True" }) == true
            )
            : [];

    /// <summary>Sets the class of a member's PVC, as Kubernetes does if there is a default class.</summary>
    public void AssignClass(int index, string name)
    {
        var claim = Store.Get(Claims, Namespace, _names.GetClaimName(index))!.ToNode();
        claim["spec"]!["storageClassName"] = name;
        Store.Put(Claims, claim);
    }

    /// <summary>Marks a PVC as bound, with the capacity that it requests.</summary>
    private void Bind(V1PersistentVolumeClaim claim)
    {
        var size = claim.Spec.Resources.Requests["storage"];
        if (claim.Status?.Capacity?["storage"].ToString() == size.ToString())
        {
            return;
        }

        var stored = Store.Get(Claims, Namespace, claim.Metadata.Name)!.ToNode();
        stored["status"] = Node(
            new V1PersistentVolumeClaimStatus
            {
                Phase = "Bound",
                Capacity = new Dictionary<string, ResourceQuantity> { ["storage"] = size },
            }
        );
        Store.Put(Claims, stored);
    }

    /// <summary>Sets a label on a node, or removes the label if the value is null.</summary>
    public void Label(string node, string key, string? value)
    {
        if (value is null)
        {
            _labels[node].Remove(key);
        }
        else
        {
            _labels[node][key] = value;
        }

        SetNode(node, up: !Down.Contains(node));
    }

    private void SetNode(string name, bool up)
    {
        var node = new V1Node
        {
            Metadata = new V1ObjectMeta
            {
                Name = name,
                Uid = name,
                Labels = _labels[name],
            },
            Status = new V1NodeStatus
            {
                Conditions =
                [
                    new V1NodeCondition
                    {
                        Type = "Ready",
                        Status = up ? "True" : "Unknown",
                        Reason = up ? "KubeletReady" : "NodeStatusUnknown",
                        LastTransitionTime = Now,
                    },
                ],
            },
        };
        Store.Put(Nodes, Node(node));
    }

    private void MakePod(V1StatefulSet set)
    {
        if (set.Metadata.DeletionTimestamp is not null)
        {
            return;
        }

        if (set.Spec.Replicas == 0)
        {
            Delete(Kinds.Pod, SetPod.Name(set, 0));
            return;
        }

        if (Store.Get(Kinds.Pod, Namespace, SetPod.Name(set, 0)) is { } existing)
        {
            Adopt(set, Read<V1Pod>(existing));
            return;
        }

        if (_random.Next(3) == 0)
        {
            return;
        }

        foreach (var template in set.Spec.VolumeClaimTemplates ?? [])
        {
            if (Store.Get(Claims, Namespace, SetPod.ClaimName(set, template, 0)) is null)
            {
                _writes.Create(Claims, Namespace, Node(SetPod.RenderClaim(set, template, 0)), new("kube-controller-manager"));
            }
        }

        try
        {
            _writes.Create(Kinds.Pod, Namespace, Node(SetPod.Render(set, 0, TemplateRevision.Of(set))), new("kube-controller-manager"));
        }
        catch (ApiException)
        {
            // A quota, a policy or a missing ServiceAccount can block the pod. The controller retries in a later round.
        }
    }

    private void ReportRevision(V1StatefulSet set)
    {
        if (
            ReportsRevisions
            && set.Status?.ObservedGeneration != set.Metadata.Generation
            && Store.Get(Kinds.StatefulSet, Namespace, set.Name())?.ToNode() is { } stored
        )
        {
            stored["status"] = Node(
                new V1StatefulSetStatus { ObservedGeneration = set.Metadata.Generation, UpdateRevision = TemplateRevision.Of(set) }
            );
            Store.Put(Kinds.StatefulSet, stored);
            var name = TemplateRevision.Of(set);
            var revision = new V1ControllerRevision
            {
                Metadata = new()
                {
                    Name = name,
                    NamespaceProperty = Namespace,
                    Uid = name,
                },
                Data = new { spec = new { template = set.Spec.Template } },
            };
            Store.Put(Kinds.Find("apps", "v1", "controllerrevisions")!, Node(revision.Initialize()));
        }
    }

    /// <summary>Makes a StatefulSet the owner of a pod that an earlier StatefulSet orphaned.</summary>
    private void Adopt(V1StatefulSet set, V1Pod pod)
    {
        if (pod.Metadata is { OwnerReferences: null or { Count: 0 }, DeletionTimestamp: null })
        {
            var owners = Node(SetPod.Render(set, 0, TemplateRevision.Of(set))).Object("metadata")["ownerReferences"];
            Put(pod, stored => stored.Object("metadata")["ownerReferences"] = owners?.DeepClone());
        }
    }

    private void Schedule(V1Pod pod)
    {
        var bound = IndexOf(pod) is { } index ? FindVolume(index)?.Node : null;
        var fitting = Read<V1Node>(Nodes)
            .Where(candidate => NodeRules.Selects(pod, candidate))
            .Select(candidate => candidate.Metadata.Name)
            .ToHashSet();
        var node = bound
            ?? NodeNames
                .Where(name => !Down.Contains(name) && fitting.Contains(name))
                .OrderBy(name => SpreadsPods ? Pods.Count(other => other.Spec.NodeName == name) : 0)
                .ThenBy(_ => _random.Next())
                .FirstOrDefault();
        if (node is not null && !Down.Contains(node) && fitting.Contains(node) && FindInsufficientResource(pod) is null)
        {
            Put(pod, stored => stored.Object("spec")["nodeName"] = node);
        }
        else if (pod.Status?.Conditions is not { Count: > 0 })
        {
            Put(
                pod,
                new V1PodStatus
                {
                    Phase = "Pending",
                    Conditions =
                    [
                        new V1PodCondition
                        {
                            Type = "PodScheduled",
                            Status = "False",
                            Reason = "Unschedulable",
                            Message = FindInsufficientResource(pod) is { } resource
                                ? $"0/3 nodes are available: 3 Insufficient {resource}"
                                : "0/3 nodes are available",
                        },
                    ],
                }
            );
        }
    }

    private void Run(V1Pod pod)
    {
        if (IndexOf(pod) is not { } index)
        {
            RunTool(pod);
            return;
        }

        var process = _etcd.At(index) is { } running && running.PodUid == pod.Metadata.Uid ? running : null;
        if (pod.Metadata.DeletionTimestamp is not null)
        {
            // A terminating member continues to respond for a short time.
            if (process is null || _random.Next(2) == 0)
            {
                if (process is not null)
                {
                    _etcd.End(index);
                }

                Remove(pod);
            }

            return;
        }

        var starts = !Slow.Contains(pod.Spec.NodeName);
        if (!_containers.TryGetValue(pod.Metadata.Uid, out var container))
        {
            if (!starts || IsHeldUp(pod))
            {
                return;
            }

            _containers[pod.Metadata.Uid] = container = new();
            Start(pod, index, container);
        }
        else if (process is null && container.Runs)
        {
            (container.Runs, container.Ended, container.Message) = (false, Now, "");
        }
        else if (process is null && starts && _random.Next(2) == 0)
        {
            container.Restarts++;
            Start(pod, index, container);
        }
        else if (process is not null && _random.Next(3) == 0)
        {
            // The kubelet refreshes mounted Secrets periodically.
            process.Tls.Certificate = FindCertificate(pod, process.Tls.Certificate);
        }

        var ready = container.Runs && _etcd.At(index) is { IsStopped: false, Self.IsLearner: false };
        var state = string.Create(CultureInfo.InvariantCulture, $"{ready} {container.Runs} {container.Restarts} {container.Ended:O}");
        if (container.ReportedState != state)
        {
            container.ReportedState = state;
            Put(pod, CreateStatus(container, ready));
        }
    }

    private void Start(V1Pod pod, int index, Container container)
    {
        container.LastStarted = container.Started;
        container.Started = Now;
        if (Store.Get(ConfigMaps, Namespace, _names.GetBootName(index)) is not { } stored || FindVolume(index, pod) is not { } volume)
        {
            (container.Runs, container.Ended, container.Message) = (false, Now, "CreateContainerConfigError");
            return;
        }

        var boot = Read<V1ConfigMap>(stored).Data;
        var (data, exited) = _etcd.Start(
            index,
            pod.Metadata.Uid,
            GetVersion(pod.Spec.Containers[0].Image),
            Argument(pod, "--initial-advertise-peer-urls") ?? "",
            GetTls(pod),
            volume.Data,
            boot[EtcdBoot.StateKey],
            boot[EtcdBoot.InitialClusterKey],
            boot.TryGetValue(EtcdBoot.TokenKey, out var token) ? token : "etcd-cluster"
        );
        volume.Data = data;
        container.Runs = exited is null;
        if (exited is not null)
        {
            container.Ended = Now;
            container.Message = exited;
        }
    }

    private SimulatedVolume? FindVolume(int index, V1Pod pod)
    {
        var isOwn = pod.Spec.Volumes?.Any(volume => volume is { Name: "data", EmptyDir: not null }) == true;
        var holder = isOwn ? pod.Metadata.Uid : Store.Get(Claims, Namespace, _names.GetClaimName(index))?.Uid;
        if (holder is null)
        {
            return null;
        }

        return _volumes.TryGetValue(holder, out var volume) ? volume : _volumes[holder] = new(pod.Spec.NodeName);
    }

    /// <summary>A placeholder address. The simulation reaches members by name, so the value is irrelevant.</summary>
    private const string PodAddress = "192.0.2.1";

    private static V1PodStatus CreateStatus(Container container, bool ready)
    {
        var ended = container.Ended is { } at
            ? new V1ContainerStateTerminated
            {
                ExitCode = 1,
                Message = container.Message,
                FinishedAt = at,
                StartedAt = container.Runs ? container.LastStarted : container.Started,
            }
            : null;
        return new()
        {
            Phase = "Running",
            PodIP = PodAddress,
            Conditions = [new V1PodCondition { Type = "Ready", Status = ready ? "True" : "False" }],
            ContainerStatuses =
            [
                new V1ContainerStatus
                {
                    Name = "etcd",
                    Ready = ready,
                    RestartCount = container.Restarts,
                    State = container.Runs
                        ? new V1ContainerState { Running = new V1ContainerStateRunning { StartedAt = container.Started } }
                        : new V1ContainerState { Waiting = new V1ContainerStateWaiting { Reason = "CrashLoopBackOff" } },
                    LastState = ended is null ? null : new V1ContainerState { Terminated = ended },
                },
            ],
        };
    }

    private DateTime Now => _time.GetUtcNow().UtcDateTime;

    /// <summary>Returns the index of the pod's member, or null for a pod that is not a member, such as a snapshot pod.</summary>
    private int? IndexOf(V1Pod pod) => pod.GetLabel(ObjectLabels.Member) is { } member ? _names.ParseMemberIndex(member) : null;

    private void Remove(V1Pod pod)
    {
        _containers.Remove(pod.Metadata.Uid);
        _deletions.Delete(Kinds.Pod, Namespace, pod.Metadata.Name, new(Grace: 0, Uid: pod.Metadata.Uid));
    }

    private void Put(V1Pod pod, V1PodStatus status) => Put(pod, stored => stored["status"] = Node(status));

    private void Put(V1Pod pod, Action<JsonObject> change)
    {
        var stored = Store.Get(Kinds.Pod, Namespace, pod.Metadata.Name)!.ToNode();
        change(stored);
        Store.Put(Kinds.Pod, stored);
    }

    private static JsonObject Node<T>(T item) => JsonNode.Parse(KubernetesJson.Serialize(item))!.AsObject();

    private sealed class Container
    {
        public bool Runs { get; set; }

        public int Restarts { get; set; }

        public DateTime? Started { get; set; }

        public DateTime? LastStarted { get; set; }

        /// <summary>The time when the container last terminated, or null if it has never terminated.</summary>
        public DateTime? Ended { get; set; }

        public string Message { get; set; } = "";

        /// <summary>A summary of the container state that was last written to the pod's status. Null forces a status update.</summary>
        public string? ReportedState { get; set; }
    }
}
