using System.Globalization;
using System.Text.Json.Nodes;
using GitOpsOperator.TestKit.ModelChecks;
using GitOpsOperator.TestKit.Servers.ModelChecks;

namespace GitOpsOperator.Domains.Prometheus.Tests.ModelChecks;

public sealed class PrometheusFieldPairTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public Task Safe_change_of_a_field_or_a_key_pair_is_harmless(bool isAgent) =>
        new FieldPairs(isAgent).AssertSingleFieldsAndKeyPairsAsync();

    [Theory]
    [Tier(Tier.Long)]
    [InlineData(false)]
    [InlineData(true)]
    public Task Safe_change_of_any_pair_is_harmless(bool isAgent) => new FieldPairs(isAgent).AssertAllPairsAsync();

    private sealed class FieldPairs(bool isAgent) : ServerFieldPairs(new PrometheusDomainAdapter(isAgent), "{}")
    {
        private const string RemoteWrite = "remoteWrite: [{url: 'https://other.example/write'}]";

        protected override IEnumerable<FieldValues> KeyFields =>
            [
                .. base.KeyFields,
                FieldValues.Of("{version: v2.53.3}", "{version: v3.5.4}", "{version: v3.11.0}"),
                FieldValues.Of("{shards: 2}"),
            ];

        protected override IEnumerable<FieldValues> SpecialFields =>
            [
                .. base.SpecialFields,
                FieldValues.Of("{enableRemoteWriteReceiver: true}", "{enableOTLPReceiver: true}"),
                .. isAgent
                    ? [FieldValues.Of("{mode: DaemonSet, replicas: null, storage: null, serviceMonitorSelector: null}")]
                    : (FieldValues[])
                        [
                            FieldValues.Of("{retention: 7d}", "{retention: 30d}", "{retentionSize: 1GB}"),
                            FieldValues.Of("{alerting: {alertmanagers: [{name: alertmanager-operated, port: web}]}}"),
                            FieldValues.Of("{shardRetentionPolicy: {whenScaled: Retain}}"),
                        ],
            ];

        protected override IEnumerable<JsonObject> ListedValues =>
            [
                Parse($"{{{RemoteWrite}, additionalArgs: [{{name: scrape.discovery-reload-interval, value: 10s}}]}}"),
                Parse("{serviceMonitorSelector: {matchLabels: {team: orders}}}"),
                .. isAgent
                    ? []
                    : (JsonObject[])[Parse("{remoteRead: [{url: 'https://store.example/read'}], rules: {alert: {resendDelay: 2m}}}")],
            ];

        /// <summary>The observer reports the arguments of a StatefulSet, which the model omits.</summary>
        protected override async Task<SimulatedShards?> CreateAsync(Variant variant)
        {
            var arguments = PrometheusArguments.Render((PrometheusDesired)variant.Resumed!, "prometheus.yaml", "data");
            var cluster = await base.CreateAsync(variant);
            return cluster?.Change(0, shard => shard with { Set = shard.Set! with { Arguments = [.. arguments] } });
        }

        /// <summary>An agent stores no samples that can be queried.</summary>
        protected override IEnumerable<string> ListHarm(JsonNode specBefore, JsonNode specAfter, IReadOnlyList<SimulatedShards> states) =>
            base.ListHarm(specBefore, specAfter, states).Concat(isAgent ? [] : ListLosses(specBefore, specAfter, states));

        protected override IEnumerable<string> ListClients(JsonNode spec) =>
            base.ListClients(spec)
                .Concat(
                    ((string[])["enableRemoteWriteReceiver", "enableOTLPReceiver", "alerting"])
                        .Where(name => spec[name] is not null)
                        .Select(name => $"the users of {name}")
                );

        private static IEnumerable<string> ListLosses(JsonNode specBefore, JsonNode specAfter, IReadOnlyList<SimulatedShards> states)
        {
            var stores = ListStores(specBefore, states[0]).ToList();
            if (states.Any(state => stores.Except(ListStores(specAfter, state)).Any()))
            {
                yield return "the samples of a replica are deleted";
            }

            var addsLimit = ListSizeLimits(specAfter).Except(ListSizeLimits(specBefore)).Any();
            if (stores.Count > 0 && (addsLimit || GetRetentionDays(specAfter) < GetRetentionDays(specBefore)))
            {
                yield return "the retention deletes samples";
            }
        }

        /// <summary>Lists the PVCs and pods that store samples. Replicas do not copy samples from each other.</summary>
        private static IEnumerable<string> ListStores(JsonNode spec, SimulatedShards state) =>
            state.Live.Shards.SelectMany(shard =>
                shard
                    .Replicas.Where(replica => replica.DataInPod)
                    .Select(replica => replica.PodUid)
                    .Concat(ListClaims(spec, shard).Select(claim => claim.Uid))
            );

        /// <summary>Releases before 3.11 have no limit by percentage.</summary>
        private static IEnumerable<string> ListSizeLimits(JsonNode spec)
        {
            string[] names = (string?)spec["version"] == "v3.11.0" ? ["retentionSize", "retentionPercentage"] : ["retentionSize"];
            return names.Where(name => spec[name] is not null);
        }

        private static int GetRetentionDays(JsonNode spec) =>
            int.Parse(((string)spec["retention"]!).TrimEnd('d'), CultureInfo.InvariantCulture);
    }
}
