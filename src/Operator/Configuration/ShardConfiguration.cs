using GitOpsOperator.Operator.Clusters;

namespace GitOpsOperator.Operator.Configuration;

/// <summary>Configures sharding, which divides the clusters among several operators.</summary>
public sealed class ShardConfiguration
{
    /// <summary>Zero-based index of this operator's shard.</summary>
    public int Index { get; set; }

    /// <summary>Total number of shards. All shards use the same <c>operatorId</c>.</summary>
    public int Of { get; set; } = 1;

    internal Shard Shard => new(Index, Of);

    internal IEnumerable<string> Errors(OperatorConfiguration configuration)
    {
        if (Of is < 1 or > Shard.Most)
        {
            yield return $"shard.of: {Of} is not between 1 and {Shard.Most}";
        }
        else if (Index < 0 || Index >= Of)
        {
            yield return $"shard.index: {Index} is none of {Of}; they are counted from 0 to {Of - 1}";
        }

        if (Of > 1 && configuration.LeaderElection.Enabled == false)
        {
            yield return "leaderElection.enabled: false would let two operators manage one cluster while shard.of changes; leave it out";
        }

        for (var index = 0; Of > 1 && index < configuration.Repositories.Count; index++)
        {
            if (configuration.Repositories[index].Waves.Count > 0)
            {
                yield return $"repositories[{index}].waves: an operator knows nothing of other shards' clusters, and cannot wait for them; "
                    + "follow this repository by an operator of its own, with another operatorId";
            }
        }
    }
}
