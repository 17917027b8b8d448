using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Monitoring.Live;
using k8s.Models;

namespace GitOpsOperator.Monitoring.Rendering;

/// <summary>The functions that hash the rendered objects. Model checks replace these functions to avoid rendering.</summary>
public abstract record ServerHashes
{
    protected ServerHashes(Func<ServersDesired, string?, V1Service> service, Func<ServersDesired, int, Workload> workload)
    {
        Service = (desired, existing) => service(desired, existing).GetAnnotation(ObjectLabels.SpecHashAnnotation);
        StatefulSet = (desired, shard) => workload(desired, shard).HashStatefulSet();
        Template = (desired, shard) => workload(desired, shard).HashTemplate();
        DisruptionBudget = (desired, shard) => workload(desired, shard).RenderBudget().GetAnnotation(ObjectLabels.SpecHashAnnotation);
    }

    /// <summary>Hashes the governing Service. The second argument is the hash of the existing Service, if any.</summary>
    public Func<ServersDesired, string?, string> Service { get; init; }

    public Func<ServersDesired, int, string> StatefulSet { get; init; }

    public Func<ServersDesired, int, string> Template { get; init; }

    public Func<ServersDesired, int, string> DisruptionBudget { get; init; }

    public Func<ServersDesired, string> Desired { get; init; } = ServerObjects.ComputeDesiredHash;
}
