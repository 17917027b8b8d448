using GitOpsOperator.Reconcile.Connecting;
using GitOpsOperator.Reconcile.Engine.Loop;
using GitOpsOperator.Reconcile.Engine.Loop.Recording;
using GitOpsOperator.Reconcile.Engine.Loop.Timing;
using GitOpsOperator.Reconcile.Objects.Writing;
using GitOpsOperator.Reconcile.Preflight.Admission;
using GitOpsOperator.Reconcile.Status.History;
using Microsoft.Extensions.Logging;

namespace GitOpsOperator.Reconcile.Engine.Contract;

/// <summary>The services that are shared by the etcd, Prometheus and Alertmanager modules.</summary>
public sealed record DomainServices(
    IKubernetes Kubernetes,
    KubernetesCache Cache,
    OwnerId Owner,
    ILeadership Leadership,
    ReconcileTiming Timing,
    TimeProvider Time,
    ILoggerFactory Loggers
)
{
    /// <summary>How long a member may be unresponsive before it is considered lost and may be replaced. Default: 60 s.</summary>
    public TimeSpan GracePeriod { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>How long a cluster must be stable before the operator runs the next disruptive step. Default: 10 s.</summary>
    public TimeSpan SettleTime { get; init; } = TimeSpan.FromSeconds(10);

    public IChangeControl ChangeControl { get; init; } = UnrestrictedChangeControl.Instance;

    public RestartRequests Restarts { get; init; } = new(() => null, Time);

    /// <summary>The start of this process. Pods with older manual edits are only reported, so that an upgrade restarts no pod.</summary>
    public DateTimeOffset StartedAt { get; } = Time.GetUtcNow();

    public StepConcurrencyLimiter StepLimiter { get; init; } = new(StepConcurrencyLimiter.DefaultLimit);

    /// <summary>Connects to members from outside the Kubernetes network. Null if the operator connects to members directly.</summary>
    public PodConnections? Connections { get; init; }

    /// <summary>
    /// The namespace of the operator's own pods. Empty if the operator's shards may run in any namespace. Null if the operator does not run
    /// in a pod, or if this process is not the operator.
    /// </summary>
    public string? Namespace { get; init; }

    /// <summary>
    /// The reason why this process cannot read Secrets, as a sentence without a period. Null if the process has permission to read Secrets.
    /// </summary>
    public string? SecretsDeniedReason { get; init; }

    /// <summary>Records each reconcile pass in a file. Null if recording is off.</summary>
    public PassRecorder? Recorder { get; init; }

    /// <summary>
    /// Receives the events of all clusters. The callback can be called from any thread, and must neither block nor throw.
    /// </summary>
    public Action<ClusterEvent> Notify { get; init; } = _ => { };

    /// <summary>True in a command that only plans. Its missing permissions say nothing about those of the operator.</summary>
    public bool IsReadOnly { get; init; }

    /// <summary>Starts a check that reuses no earlier response.</summary>
    internal Surroundings ReadSurroundings(ClusterKey cluster) => new(Kubernetes, cluster.Namespace, new(Time)) { RunsSteps = true };
}
