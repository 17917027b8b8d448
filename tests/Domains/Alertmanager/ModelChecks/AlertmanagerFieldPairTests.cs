using System.Text.Json.Nodes;
using GitOpsOperator.TestKit.ModelChecks;

namespace GitOpsOperator.Domains.Alertmanager.Tests.ModelChecks;

public sealed class AlertmanagerFieldPairTests
{
    [Fact]
    public Task Safe_change_of_a_field_or_a_key_pair_is_harmless() => new FieldPairs("{}").AssertSingleFieldsAndKeyPairsAsync();

    [Theory]
    [Tier(Tier.Long)]
    [InlineData("{}")]
    [InlineData("{storage: null}")]
    public Task Safe_change_of_any_pair_is_harmless(string baseFields) => new FieldPairs(baseFields).AssertAllPairsAsync();

    private sealed class FieldPairs(string baseFields) : ServerFieldPairs(new AlertmanagerDomainAdapter(), baseFields)
    {
        private static readonly string[] GossipFlags = ["--cluster.label=", "--cluster.tls-config="];

        protected override IEnumerable<FieldValues> KeyFields =>
            [.. base.KeyFields, FieldValues.Of("{version: v0.33.1}"), FieldValues.Of("{clusterLabel: other}")];

        protected override IEnumerable<FieldValues> SpecialFields =>
            [
                .. base.SpecialFields,
                FieldValues.Of($"{{clusterTLS: {{server: {{{KeyPair}}}, client: {{{KeyPair}, serverName: alertmanager.example}}}}}}"),
                FieldValues.Of("{forceEnableClusterMode: true}"),
                FieldValues.Of("{retention: 24h}"),
            ];

        protected override IEnumerable<JsonObject> ListedValues =>
            [
                Parse("{additionalPeers: ['alerts.example.org:9094'], clusterAdvertiseAddress: '192.0.2.1:9094'}"),
                Parse("{externalUrl: 'https://alerts.example.org', additionalArgs: [{name: cluster.probe-timeout, value: 1s}]}"),
            ];

        protected override IEnumerable<string> ListHarm(JsonNode specBefore, JsonNode specAfter, IReadOnlyList<SimulatedShards> states) =>
            base.ListHarm(specBefore, specAfter, states).Concat(LosesSilences(specAfter, states) ? ["the silences are lost"] : []);

        /// <summary>Follows the silences through pods and PVCs. A new pod gets them from its PVC or from a reachable peer.</summary>
        private static bool LosesSilences(JsonNode spec, IReadOnlyList<SimulatedShards> states)
        {
            var shards = states.Select(state => state.Live.Shards[0]).ToList();
            var pods = shards[0].Replicas.Select(replica => replica.PodUid).ToHashSet();
            var claims = shards[0].Claims.Select(claim => claim.Ordinal).ToHashSet();
            if (pods.Count + claims.Count == 0)
            {
                return false;
            }

            foreach (var shard in shards)
            {
                claims.IntersectWith(ListClaims(spec, shard).Select(claim => claim.Ordinal));
                var running = shard.Replicas.Where(IsUp).ToList();
                foreach (var replica in running)
                {
                    var hasPeer = running.Exists(peer => pods.Contains(peer.PodUid) && CanGossip(peer, replica));
                    if (hasPeer || pods.Contains(replica.PodUid) || (!replica.DataInPod && claims.Contains(replica.Ordinal)))
                    {
                        pods.Add(replica.PodUid);
                        claims.UnionWith(replica.DataInPod ? [] : [replica.Ordinal]);
                    }
                }
            }

            return shards[^1].Replicas.IsEmpty ? claims.Count == 0 : !shards[^1].Replicas.All(replica => pods.Contains(replica.PodUid));
        }

        private static bool CanGossip(ReplicaLive first, ReplicaLive second) =>
            !first.Arguments.Concat(second.Arguments).Contains("--cluster.listen-address=")
            && GossipFlags.All(flag => FindArgument(first, flag) == FindArgument(second, flag));

        private static string? FindArgument(ReplicaLive replica, string flag) =>
            replica.Arguments.FirstOrDefault(argument => argument.StartsWith(flag, StringComparison.Ordinal));
    }
}
