using GitOpsOperator.Reconcile.Decisions.Approvals;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Reconcile.Preflight.Admission;

/// <summary>One effect of a step in the cluster's namespace. Plans check these effects, and refusals refer to them.</summary>
public abstract record ObjectWrite(string Kind, string Name)
{
    public string Target => $"{Kind}/{Name}";

    /// <summary>Identifies the target together with the written content.</summary>
    public virtual string ComputeKey() => Target;

    /// <summary>Creates or updates an object. Kubernetes then creates a workload's missing pods and PVCs.</summary>
    public sealed record Apply(IKubernetesObject<V1ObjectMeta> Object) : ObjectWrite(Object.Kind, Object.Name())
    {
        /// <summary>True if the workload is deleted and created again, while its pods keep running.</summary>
        public bool Recreates { get; init; }

        public override string ComputeKey() => $"{Target} {ContentDigest.Compute([KubernetesJson.Serialize(Object)])}";
    }

    /// <summary>Stores a Secret or ConfigMap with credentials, files or the operator's state.</summary>
    /// <param name="PublicData">The content of a ConfigMap, if plans may send it.</param>
    public sealed record Store(string Kind, V1ObjectMeta Metadata, IDictionary<string, string>? PublicData = null)
        : ObjectWrite(Kind, Metadata.Name)
    {
        public override string ComputeKey() => $"{Target} {ContentDigest.Compute(PublicData?.Values ?? [])}";
    }

    public sealed record Expand(string Name, Quantity Size) : ObjectWrite(V1PersistentVolumeClaim.KubeKind, Name)
    {
        public override string ComputeKey() => $"{Target} {Size}";
    }

    /// <summary>Deletes a pod, which Kubernetes recreates from the template of <paramref name="Set"/>.</summary>
    public sealed record Restart(string Name, V1StatefulSet Set) : ObjectWrite(V1Pod.KubeKind, Name);

    /// <summary>Deletes an object. A StatefulSet's pods are deleted with it.</summary>
    public sealed record Delete(string Kind, string Name) : ObjectWrite(Kind, Name);

    /// <summary>Passes the content of a user's Secret to the servers, so the Secret must exist.</summary>
    public sealed record UseSecret(string Name, string? Key = null) : ObjectWrite(V1Secret.KubeKind, Name);

    /// <summary>Sends settings to a running server. No dry run can predict the response.</summary>
    public sealed record Configure(string Name, string Settings) : ObjectWrite("Server", Name)
    {
        public override string ComputeKey() => $"{Target} {ContentDigest.Compute([Settings])}";
    }
}
