using System.Collections.Immutable;
using GitOpsOperator.Monitoring.Steps.Comparison;

namespace GitOpsOperator.TestKit.Servers.ModelChecks;

/// <summary>
/// One state of the model check. It contains the desired state, the true state of the servers, and the work that each process performs.
/// </summary>
/// <param name="Work">
/// The work flags of each process, keyed by pod UID. Work is the targets that a Prometheus has discovered, or the silences that an
/// Alertmanager has.
/// </param>
/// <param name="Stored">The work flags that are stored on volumes, keyed by shard index and ordinal.</param>
/// <param name="Unresponsive">The status of each process that is serving but unreachable, keyed by pod UID.</param>
/// <param name="Disturbed">
/// Whether a fault has occurred since the last convergence. No further fault is injected until the planner converges again.
/// </param>
internal sealed record ServerWorld(
    ServerDesiredModel Wish,
    ServersLive Live,
    ImmutableDictionary<string, int> Work,
    ImmutableSortedDictionary<string, int> Stored,
    ImmutableDictionary<string, ServerLive> Unresponsive,
    bool Disturbed
)
{
    public bool RefusesWrites { get; init; }

    public static ServerWorld Beginning(ServerDesiredModel wish) =>
        new(
            wish,
            wish.SeenIn(wish.Nothing),
            ImmutableDictionary<string, int>.Empty,
            ImmutableSortedDictionary<string, int>.Empty,
            ImmutableDictionary<string, ServerLive>.Empty,
            Disturbed: false
        );

    /// <summary>Returns this state with a new live state, in which the files are rendered for the current desired state.</summary>
    public ServerWorld With(ServersLive live) => this with { Live = Wish.SeenIn(live) };

    public ServerWorld With(int shard, Func<ShardLive, ShardLive> change) =>
        With(Live with { Shards = [.. Live.Shards.Select(liveShard => liveShard.Index == shard ? change(liveShard) : liveShard)] });

    /// <summary>Returns whether a replica is actually serving, even if the operator cannot reach it.</summary>
    public bool Serves(ReplicaLive replica) => ProcessComparison.IsServing(replica) || Unresponsive.ContainsKey(replica.PodUid);

    public bool IsOutdated(ShardLive shard, ReplicaLive replica) => replica.TemplateHash != Wish.TemplateHash(shard.Index);

    public IEnumerable<ReplicaLive> Replicas => Live.Shards.SelectMany(shard => shard.Replicas);

    /// <summary>Whether a pod with the current template is serving but not ready. The operator cannot repair this condition.</summary>
    public bool IsHeldByPods =>
        Live.Shards.Any(shard => shard.Replicas.Any(replica => !replica.IsPodReady && replica.TemplateHash == shard.Set?.TemplateHash));

    /// <summary>The work that a running process performs, or that a future process will restore from its volume.</summary>
    public int Done
    {
        get
        {
            var done = Replicas.Where(Serves).Aggregate(0, (all, replica) => all | Work.GetValueOrDefault(replica.PodUid));
            return Wish.KeepsWorkOnVolumes ? Stored.Values.Aggregate(done, (all, work) => all | work) : done;
        }
    }

    /// <summary>
    /// Returns a key that identifies the state and omits irrelevant details. Digests identify the files, and hashes identify the pod
    /// templates.
    /// </summary>
    public string Key()
    {
        var key = new StringBuilder(160);
        key.Append(Wish.Name)
            .Append(Disturbed ? '!' : ' ')
            .Append(RefusesWrites ? "refusing " : "")
            .Append(Short(Live.Confirmed?.Digest))
            .Append(Short(Live.Rejected?.Digest))
            .Append(Short(Live.Rejected?.TemplateHash))
            .Append(Short(Live.ReachedHash))
            .Append(Live.ServiceHash is null ? '-' : 's')
            .Append(Live.Approval.IsActive ? 'a' : ' ')
            .Append(Wish.GetKey(Live));
        foreach (var (name, suspect) in Live.Suspects.ByName)
        {
            key.Append(CultureInfo.InvariantCulture, $" {name}?{Short(suspect.Digest)}{(suspect.IsUntried ? 'u' : ' ')}");
        }

        foreach (var (name, work) in Stored)
        {
            key.Append(CultureInfo.InvariantCulture, $" {name}={work}");
        }

        foreach (var shard in Live.Shards)
        {
            key.Append(
                CultureInfo.InvariantCulture,
                $" |{shard.Index}:{Short(shard.ConfigurationDigest)}{Short(shard.ConfigurationGeneration)}"
            );
            key.Append(shard.DisruptionBudgetHash is null ? "" : "b");
            if (shard.Set is { } set)
            {
                key.Append(CultureInfo.InvariantCulture, $" {set.Replicas}x{Short(set.TemplateHash)}{Short(set.Hash)}");
            }

            foreach (var replica in shard.Replicas)
            {
                Append(key, replica);
            }
        }

        return key.ToString();
    }

    public override string ToString() => Key();

    private void Append(StringBuilder key, ReplicaLive replica)
    {
        if (Unresponsive.TryGetValue(replica.PodUid, out var unresponsive))
        {
            key.Append(CultureInfo.InvariantCulture, $" silent{Wish.GetKey(unresponsive)}{unresponsive.HasSettled}");
        }

        key.Append(CultureInfo.InvariantCulture, $" {replica.Ordinal}{Short(replica.TemplateHash)}")
            .Append(ProcessComparison.IsServing(replica) ? 'u' : 'd')
            .Append(replica.IsPodReady ? ' ' : '!')
            .Append(replica.IsFailing ? "F" : "")
            .Append(replica.StartError is null ? ' ' : '?')
            .Append(replica.CreatedAfterFiles ? 'n' : ' ')
            .Append(replica.Server is { } server ? Wish.GetKey(server) : "-")
            .Append(replica.Server?.ReloadSucceeded == false ? 'R' : ' ')
            .Append(replica.Refusal is { } refusal ? Short(refusal.Digest) : "")
            .Append(replica.Server?.HasSettled == true ? 'S' : ' ')
            .Append(Work.GetValueOrDefault(replica.PodUid));
    }

    public static string Short(string? digest) => digest is null ? "-" : digest[..4];
}
