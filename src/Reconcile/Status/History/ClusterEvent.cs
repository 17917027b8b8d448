namespace GitOpsOperator.Reconcile.Status.History;

/// <summary>An event from a cluster's reconcile loop. Each event is reported once, not on every pass.</summary>
/// <param name="Reason">The machine-readable name of the step or rule, in CamelCase.</param>
/// <param name="Text">A description of the event, as a sentence without a period.</param>
public sealed record ClusterEvent(ClusterKey Cluster, ClusterEventKind Kind, string Reason, string Text)
{
    /// <summary>Whether the event needs attention. Such an event is published as a Kubernetes Event of type <c>Warning</c>.</summary>
    public bool IsWarning =>
        Kind
            is ClusterEventKind.Blocked
                or ClusterEventKind.Refused
                or ClusterEventKind.Failed
                or ClusterEventKind.Warning
                or ClusterEventKind.MemberLost
                or ClusterEventKind.DataAtRisk
                or ClusterEventKind.DocumentRefused
                or ClusterEventKind.Orphaned;
}

public enum ClusterEventKind
{
    /// <summary>A step completed.</summary>
    Step,

    /// <summary>A minor step completed. Minor steps only support other steps.</summary>
    Bookkeeping,

    /// <summary>A step is incomplete, or the operator is waiting for an expected event.</summary>
    Waiting,

    /// <summary>An external condition must change before the operator can continue.</summary>
    Blocked,

    /// <summary>A rule forbids the desired state.</summary>
    Refused,

    /// <summary>The cluster could not be observed or changed.</summary>
    Failed,

    /// <summary>A step recorded a problem that does not block the cluster, such as a failed backup.</summary>
    Warning,

    /// <summary>A healthy member failed, and the operator did not cause the failure.</summary>
    MemberLost,

    /// <summary>A member that had failed is healthy again or was replaced.</summary>
    MemberRecovered,

    Converged,

    /// <summary>The newest manifest in Git is unusable. The operator continues to use the last accepted manifest.</summary>
    DocumentRefused,

    /// <summary>The cluster no longer has a manifest.</summary>
    Orphaned,

    /// <summary>Storage that the cluster needs was deleted or lost.</summary>
    DataAtRisk,

    /// <summary>A health check that had failed passes again.</summary>
    HealthRecovered,

    /// <summary>A pod was evicted or deleted, and the operator did not cause the deletion.</summary>
    PodDeleted,
}
