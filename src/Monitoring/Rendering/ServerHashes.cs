using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Objects.Caching;

namespace GitOpsOperator.Monitoring.Rendering;

/// <summary>The functions that hash the rendered objects. Model checks replace these functions to avoid rendering.</summary>
public abstract record ServerHashes
{
    protected ServerHashes(Func<ServersDesired, string?, V1Service> renderService, Func<ServersDesired, int, Workload> createWorkload)
    {
        Func<ServersDesired, int, string> CreateCachingHasher(string hashName, Func<Workload, string> computeHash)
        {
            string GetShardHash(ServersDesired desired, int shard) =>
                ResultCache.For(desired.Source).GetOrCompute((hashName, shard), desired, () => computeHash(createWorkload(desired, shard)));

            return GetShardHash;
        }

        Service = (desired, existingHash) => renderService(desired, existingHash).GetAnnotation(ObjectLabels.SpecHashAnnotation);
        StatefulSet = CreateCachingHasher(nameof(StatefulSet), shardWorkload => shardWorkload.HashStatefulSet());
        Template = CreateCachingHasher(nameof(Template), shardWorkload => shardWorkload.HashTemplate());
        DisruptionBudget = CreateCachingHasher(nameof(DisruptionBudget), shardWorkload =>
            shardWorkload.RenderBudget().GetAnnotation(ObjectLabels.SpecHashAnnotation)
        );
    }

    /// <summary>Hashes the governing Service. The second argument is the hash of the existing Service, if any.</summary>
    public Func<ServersDesired, string?, string> Service { get; init; }

    public Func<ServersDesired, int, string> StatefulSet { get; init; }

    public Func<ServersDesired, int, string> Template { get; init; }

    public Func<ServersDesired, int, string> DisruptionBudget { get; init; }

    public Func<ServersDesired, string> Desired { get; init; } = ServerObjects.ComputeDesiredHash;
}
