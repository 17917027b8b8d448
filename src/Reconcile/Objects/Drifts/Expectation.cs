using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Reconcile.Objects.Drifts;

/// <summary>One entry in a cluster's <see cref="ExpectedObjects"/>.</summary>
public closed record Expectation(string Kind, string Name)
{
    /// <summary>The kind and name, as in <see cref="DriftFact.Target"/>.</summary>
    public string Target => $"{Kind}/{Name}";

    /// <summary>The reason why the object cannot be compared now, or null if it can.</summary>
    public string? SkipReason { get; init; }

    /// <summary>Reinterprets a difference whose cause only the domain knows. Returns null to omit the difference.</summary>
    public Func<DriftFact, DriftFact?> Interpret { get; init; } = fact => fact;
}

/// <summary>An object that the operator applies.</summary>
/// <param name="Render">Receives the live object. Returns the expected object, or null if its content is no longer known.</param>
public sealed record ExpectedObject(
    string Kind,
    string Name,
    Func<IKubernetesObject<V1ObjectMeta>, IKubernetesObject<V1ObjectMeta>?> Render
) : Expectation(Kind, Name)
{
    /// <summary>Everything besides the live object that the comparison depends on. If null, the result is not cached.</summary>
    public object? CacheInputs { get; init; }

    /// <summary>The action to report if the object is missing. Null if the object is optional.</summary>
    public string? ActionWhenMissing { get; init; } = "reapplied";

    /// <summary>True if the object counts as missing even if it exists.</summary>
    public bool IsIncomplete { get; init; }

    /// <summary>
    /// Whether the live object was rendered from the same manifest, so that only an operator upgrade can explain a different rendering. If
    /// null, the desired hash annotations decide.
    /// </summary>
    public bool? IsSameManifest { get; init; } = false;

    /// <summary>True if the operator first writes the object in another form, which is not compared.</summary>
    public bool HasInitialForm { get; init; }

    /// <summary>True for a Secret or ConfigMap whose data is compared as a whole, and displayed only as a digest.</summary>
    public bool HoldsFiles { get; init; }

    /// <summary>Renders the object from the newest manifest in Git. Null if no change is pending.</summary>
    public Func<IKubernetesObject<V1ObjectMeta>, IKubernetesObject<V1ObjectMeta>>? RenderProposed { get; init; }

    /// <summary>For a workload, the manifest fields that can keep its manual edits.</summary>
    public WorkloadFields? Fields { get; init; }
}

/// <summary>A pod that Kubernetes creates from a workload. A missing pod is not drift, because evictions are routine.</summary>
public sealed record ExpectedPod(string Name, ExpectedObject Workload) : Expectation(V1Pod.KubeKind, Name)
{
    /// <summary>False if a restart would delete data, so that an edited pod is only reported.</summary>
    public bool MayRestart { get; init; } = true;

    /// <summary>True if the domain has observed that the pod is being replaced. The watch cache may already hold the replacement.</summary>
    public bool IsBeingReplaced { get; init; }

    /// <summary>False if the domain reports and repairs a deleted PVC itself.</summary>
    public bool ReportsDeletedClaims { get; init; } = true;

    /// <summary>False if the pending change needs a new pod even if the template stays the same.</summary>
    public bool MayKeep { get; init; } = true;

    /// <summary>An environment variable whose effect the domain applies without a restart, or null.</summary>
    public string? RuntimeVariable { get; init; }

    /// <summary>A PVC that the pending change enlarges. The pod is kept only if a manual expansion has already reached that size.</summary>
    public ExpectedClaim? GrowingClaim { get; init; }
}

/// <summary>A PVC that must not request more than the size in Git, because its replacement would be smaller.</summary>
/// <param name="Size">Null if a change of the size explains the PVC's request.</param>
public sealed record ExpectedClaim(string Name, Quantity? Size) : Expectation(V1PersistentVolumeClaim.KubeKind, Name)
{
    public string SizeField { get; init; } = "spec.storage.size";
}

/// <summary>A PVC that no replica uses. It is listed, but is not drift, because a scale-down in Git also keeps its PVCs.</summary>
public sealed record UnusedClaim(string Name) : Expectation(V1PersistentVolumeClaim.KubeKind, Name);

/// <summary>
/// The PVCs of a cluster that has a StatefulSet for each member. Scaling such a StatefulSet above one replica creates PVCs that outlive
/// both the edit and the member.
/// </summary>
/// <param name="Name">The prefix of the PVCs' names.</param>
public sealed record MemberClaims(string Name, OwnerId Owner) : Expectation(V1PersistentVolumeClaim.KubeKind, Name);
