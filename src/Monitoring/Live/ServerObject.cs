namespace GitOpsOperator.Monitoring.Live;

/// <summary>A Kubernetes object that belongs to one cluster, and that a tombstone may delete.</summary>
public sealed record ServerObject(string Kind, string Name, string Uid)
{
    public bool IsTerminating { get; init; }

    /// <summary>True for a StatefulSet whose retention policy makes Kubernetes delete the PVCs together with it.</summary>
    public bool OwnsClaims { get; init; }

    /// <summary>True for a PVC that Kubernetes deletes with its StatefulSet. A new policy skips the PVCs of stopped replicas.</summary>
    public bool IsOwnedBySet { get; init; }

    /// <summary>True for a PVC that a user has created in advance, which the operator never deletes.</summary>
    public bool IsForeign { get; init; }

    public string Target => $"{Kind}/{Name}";

    public bool RunsServers => Kind is V1StatefulSet.KubeKind or V1DaemonSet.KubeKind or V1Pod.KubeKind;

    public bool IsClaim => Kind == V1PersistentVolumeClaim.KubeKind;

    public bool HoldsFiles => Kind is V1Secret.KubeKind or V1ConfigMap.KubeKind;
}
