using System.Net;
using System.Text.Json.Serialization;
using GitOpsOperator.Reconcile.Objects.Pods;
using GitOpsOperator.Reconcile.Status.Health;

namespace GitOpsOperator.Monitoring.Live;

/// <param name="TemplateHash">The hash of the pod's template, or null if the template did not come from this operator.</param>
/// <param name="Ready">Whether the kubelet reports the server container as ready. Other containers are ignored.</param>
/// <param name="Address">The server's API address. Null if the pod has no IP address or the server listens only on localhost.</param>
public sealed record ReplicaLive(
    int Ordinal,
    string PodUid,
    string? TemplateHash,
    bool Running,
    bool Ready,
    bool Terminating,
    ServerAddress? Address
)
{
    /// <summary>Whether the whole pod is ready, including all containers. Services route traffic only to ready pods.</summary>
    public bool IsPodReady { get; init; } = true;

    /// <summary>The name that Kubernetes generated for a DaemonSet pod, or null if the name is derived from the ordinal.</summary>
    public string? PodName { get; init; }

    public string? PodIp { get; init; }

    [JsonIgnore]
    public Crash? LastCrash { get; init; }

    /// <summary>The pod's creation time according to the API server's clock, or null if unknown.</summary>
    [JsonIgnore]
    public DateTime? CreatedAt { get; init; }

    /// <summary>Whether the pod runs with a manual edit, or a user requested a restart after the pod was created.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsRestartDue { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsFailing { get; init; }

    /// <summary>Whether the kubelet has never started the server container of this pod, for example because its image is missing.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasNeverStarted { get; init; }

    /// <inheritdoc cref="PodMessages.IsNodeUnresponsive"/>
    public bool IsNodeUnresponsive { get; init; }

    /// <summary>The status that the server reports, or null if the server does not respond.</summary>
    public ServerLive? Server { get; init; }

    /// <summary>
    /// True if the kubelet reports the server as ready, but the server has not responded to the operator for a prolonged time. A single
    /// slow response does not count.
    /// </summary>
    public bool IsUnreachable { get; init; }

    /// <summary>The HTTP status, 401 or 403, with which the replica rejected the status query. Null for any other outcome.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public HttpStatusCode? DenialStatus { get; init; }

    /// <summary>Whether the replica has been ready or serving for at least <c>minReadySeconds</c>.</summary>
    public bool HasBeenReady { get; init; } = true;

    /// <summary>
    /// The number of ConfigMaps and Secrets that the pod mounts. Null if the pod mounts the same objects as the current pod template.
    /// </summary>
    public FileLayout? Layout { get; init; }

    /// <summary>True if the replica has no PVC. In that case, deleting the pod also deletes the replica's data.</summary>
    public bool DataInPod { get; init; }

    /// <summary>True if the pod contains data that no PVC stores. A pod that has never started contains no data.</summary>
    public bool HoldsData => DataInPod && !HasNeverStarted;

    /// <summary>The arguments of all containers in the pod.</summary>
    public ImmutableArray<string> Arguments { get; init; } = [];

    /// <summary>The reason that Kubernetes reports for an unready pod. Null if the pod is ready or no problem is known.</summary>
    public string? NotReadyReason { get; init; }

    /// <summary>
    /// The most recent configuration error that made the server exit during startup, or null if there was no such error. The error is not
    /// cleared while the restarted container is <see cref="Running"/> but not yet ready.
    /// </summary>
    public string? StartError { get; init; }

    /// <summary>Whether the server fails to start for a reason other than its configuration.</summary>
    public bool CannotStart =>
        this
            is {
                Ready: false,
                Server: null or { Ready: false },
                StartError: null,
                NotReadyReason: not (null or "ContainerCreating" or "PodInitializing")
            };

    /// <summary>
    /// True if the pod was created after the operator last wrote the configuration files. A startup error of such a pod refers to the
    /// current configuration.
    /// </summary>
    public bool CreatedAfterFiles { get; init; }

    /// <summary>The error from the last failed reload, or null if there was no failure or a later reload succeeded.</summary>
    public ReloadError? Refusal { get; init; }

    /// <summary>Describes <see cref="DenialStatus"/> for a status message, or returns null if access was not denied.</summary>
    public string? DescribeDenial() =>
        DenialStatus is { } status ? $"rejects the operator's requests with HTTP {(int)status} {status}" : null;

    /// <summary>Returns the result of a health check, or null if the server does not respond or the check does not apply.</summary>
    public HealthResult? FindHealth(HealthCheck check) => Server?.Health.FirstOrDefault(healthResult => healthResult.Check == check);
}

/// <summary>
/// The status that a server process reports, or an inferred status if <see cref="IsAssumed"/> is true. Prometheus and Alertmanager each
/// define a subtype.
/// </summary>
/// <param name="Ready">True if the server is serving. False while the server is still replaying its data.</param>
/// <param name="ReloadSucceeded">True if the last reload succeeded, even if the server loaded an outdated configuration.</param>
public abstract record ServerLive(string Version, bool Ready, bool ReloadSucceeded)
{
    /// <summary>
    /// True if the server has been running long enough to be fully operational. For example, Prometheus needs time to start scraping, and
    /// Alertmanager needs time for gossip to settle.
    /// </summary>
    public bool HasSettled { get; init; }

    /// <summary>
    /// True if the operator inferred this status, because the server listens only on localhost and cannot be queried. After a fixed delay,
    /// the operator assumes that the server has loaded the published configuration.
    /// </summary>
    public bool IsAssumed { get; init; }

    /// <summary>The results of the health checks. Empty if the server was not sampled.</summary>
    [JsonIgnore]
    public ImmutableArray<HealthResult> Health { get; init; } = [];

    /// <summary>The jobs, rule groups or receivers that the server has loaded. Needed only for the pods of prometheus-operator.</summary>
    [JsonIgnore]
    public ImmutableArray<ConfiguredItem> Items { get; init; } = [];
}
