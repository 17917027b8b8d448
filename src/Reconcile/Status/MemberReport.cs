using GitOpsOperator.Reconcile.Objects.Pods;

namespace GitOpsOperator.Reconcile.Status;

public sealed record MemberReport(string Name, string Role, string Version, bool Healthy, string Detail)
{
    /// <summary>When the member's health last changed.</summary>
    public DateTimeOffset? Since { get; init; }

    /// <summary>The time when the member first appeared in the cluster's status.</summary>
    public DateTimeOffset? FirstSeen { get; init; }

    /// <summary>
    /// True if the member responds to the operator, even if the member is unhealthy. Only an unresponsive member can be reported as lost.
    /// </summary>
    public bool IsResponsive { get; init; }

    /// <summary>True if the member stopped responding although the operator did not stop it.</summary>
    public bool IsLost { get; init; }

    /// <summary>True if there is proof that the member's data is gone. Not serialized.</summary>
    public bool HasLostData { get; init; }

    /// <summary>The last crash of the member's current pod, or null. Not serialized.</summary>
    public Crash? LastCrash { get; init; }

    /// <summary>The member that is taking over this member's role in a failover, or null. Not serialized.</summary>
    public string? Successor { get; init; }

    /// <summary>True if the member works, but the kubelet has not marked its pod as ready. Not serialized.</summary>
    public bool AwaitsReadiness { get; init; }

    /// <summary>The measured values from the last observation, such as the data size. Empty if the member is unresponsive.</summary>
    public ImmutableArray<Figure> Figures { get; init; } = [];
}
