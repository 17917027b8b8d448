namespace GitOpsOperator.Operator.Configuration;

/// <summary>Configures sharding, which divides the clusters among several operators.</summary>
public sealed class ShardConfiguration
{
    /// <summary>Zero-based index of this operator's shard.</summary>
    public int Index { get; set; }

    /// <summary>Total number of shards. All shards use the same <c>operatorId</c>.</summary>
    public int Of { get; set; } = 1;

    internal Shard Shard => new(Index, Of);

    internal IEnumerable<string> Validate(OperatorConfiguration configuration)
    {
        if (Of is < 1 or > Shard.MaxCount)
        {
            yield return $"shard.of: must be between 1 and {Shard.MaxCount}, but is {Of}";
        }
        else if (Index < 0 || Index >= Of)
        {
            yield return $"shard.index: {Index} is out of range. When shard.of is {Of}, the index must be between 0 and {Of - 1}";
        }

        var isSharded = Of > 1;
        if (!isSharded)
        {
            yield break;
        }

        if (configuration.LeaderElection.Enabled is false)
        {
            yield return "leaderElection.enabled: sharding requires leader election. Otherwise, two operators could manage the same "
                + "cluster when the number of shards changes. Remove this option";
        }

        foreach (var (index, repository) in configuration.Repositories.Index())
        {
            if (repository.Waves.Count > 0)
            {
                yield return $"repositories[{index}].waves: cannot use waves with sharding, because a shard cannot wait for clusters "
                    + "in other shards. Manage this repository with a separate, unsharded operator that has its own operatorId";
            }
        }
    }
}
