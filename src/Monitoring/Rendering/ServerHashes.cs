using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Monitoring.Live;
using GitOpsOperator.Reconcile.Caching;
using k8s.Models;

namespace GitOpsOperator.Monitoring.Rendering;

/// <summary>The functions that hash the rendered objects. Model checks replace these functions to avoid rendering.</summary>
public abstract record ServerHashes
{
    protected ServerHashes(Func<ServersDesired, string?, V1Service> service, Func<ServersDesired, int, Workload> workload)
    {
        Service = (desired, existing) => service(desired, existing).GetAnnotation(ObjectLabels.SpecHashAnnotation);
        StatefulSet = CacheHash(nameof(StatefulSet), rendered => rendered.HashStatefulSet());
        Template = CacheHash(nameof(Template), rendered => rendered.HashTemplate());
        DisruptionBudget = CacheHash(
            nameof(DisruptionBudget),
            rendered => rendered.RenderBudget().GetAnnotation(ObjectLabels.SpecHashAnnotation)
        );

        Func<ServersDesired, int, string> CacheHash(string name, Func<Workload, string> hash) =>
            (desired, shard) => ResultCache.For(desired.Source).GetOrCompute((name, shard), desired, () => hash(workload(desired, shard)));
    }

    /// <summary>Hashes the governing Service. The second argument is the hash of the existing Service, if any.</summary>
    public Func<ServersDesired, string?, string> Service { get; init; }

    public Func<ServersDesired, int, string> StatefulSet { get; init; }

    public Func<ServersDesired, int, string> Template { get; init; }

    public Func<ServersDesired, int, string> DisruptionBudget { get; init; }

    public Func<ServersDesired, string> Desired { get; init; } = ServerObjects.ComputeDesiredHash;
}
