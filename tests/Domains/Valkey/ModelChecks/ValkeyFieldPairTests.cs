using System.Text;
using System.Text.Json.Nodes;
using GitOpsOperator.Specs.Manifests;
using GitOpsOperator.TestKit.Manifests;
using GitOpsOperator.TestKit.ModelChecks;

namespace GitOpsOperator.Domains.Valkey.Tests.ModelChecks;

public sealed class ValkeyFieldPairTests
{
    [Fact]
    public Task Safe_change_of_a_field_or_a_key_pair_is_harmless() => new FieldPairs("{}").AssertSingleFieldsAndKeyPairsAsync();

    [Theory]
    [Tier(Tier.Long)]
    [InlineData("{}")]
    [InlineData("{storage: {ephemeral: true, size: null}, backup: null}")]
    public Task Safe_change_of_any_pair_is_harmless(string baseFields) => new FieldPairs(baseFields).AssertAllPairsAsync();

    private sealed class FieldPairs(string baseFields) : StoreFieldPairs<ValkeyDesired, ValkeyLive>(baseFields)
    {
        private const string AllowedTls = "client: {mode: Allowed}";

        protected override string Manifest =>
            """
                apiVersion: gitops-operator.dev/v1alpha1
                kind: Valkey
                metadata: {name: carts}
                spec:
                  size: 3
                  version: 9.1.0
                  storage: {size: 2Gi}
                  resources: {limits: {memory: 1Gi}}
                  backup: {schedule: "0 3 * * *", keep: 4}
                """;

        protected override IEnumerable<string> FieldPaths => ManifestFields.ListPaths(ValkeyFields.Table, ValkeyFields.Spec);

        protected override IEnumerable<FieldValues> KeyFields =>
            [
                .. base.KeyFields,
                FieldValues.Of("{version: 9.1.1}", "{version: 9.2.0}"),
                FieldValues.Of("{tls: {}}", $"{{tls: {{{AllowedTls}}}}}"),
            ];

        protected override IEnumerable<FieldValues> SpecialFields =>
            [
                .. base.SpecialFields,
                FieldValues.Of(
                    "{config: {maxmemory: 200mb, maxmemory-policy: allkeys-lru}}",
                    "{config: {maxmemory: 500mb}}",
                    "{config: {databases: '32'}}"
                ),
                FieldValues.Of(
                    "{auth: {users: [{name: shop, password: {secret: shop, key: valkey}, rules: '~* +@read'}]}}",
                    "{auth: {users: [{name: shop, password: {secret: shop, key: valkey}, rules: '~* +@read +@write'}]}}",
                    "{auth: {users: [{name: shop, password: {secret: other}, rules: '~* +@read'}]}}",
                    "{auth: {secretName: password}}",
                    "{auth: {secretName: password, key: redis-password}}",
                    "{auth: {defaultUser: {mode: NoPassword}}}",
                    "{auth: {defaultUser: {rules: '~* +@read'}}}"
                ),
                FieldValues.Of("{storage: {ephemeral: true, size: null, persistence: false}, backup: null}"),
                FieldValues.Of("{failover: {mode: Manual, after: 30s}}"),
                FieldValues.Of("{hibernate: true}"),
                FieldValues.Of("{clientService: {additionalName: redis}}", "{clientService: {replicasName: redis}}"),
            ];

        protected override IEnumerable<JsonObject> OrdinaryValues =>
            [
                .. base.OrdinaryValues,
                Parse($"{{image: {{tag: 9.1.0-alpine, digest: 'sha256:{new string('a', 64)}'}}}}"),
                Parse("{config: {maxmemory-samples: '10'}}"),
                Parse("{metrics: {image: 'registry.example/exporter:1', resources: {requests: {cpu: 10m}, limits: {memory: 64Mi}}}}"),
                Parse($"{{tls: {{{AllowedTls}, duration: 720h, subjectAltNames: [carts.example.com], clusterDomain: example.internal}}}}"),
                Parse($"{{tls: {{{AllowedTls}, certificates: {{memberSecret: members}}}}}}"),
                Parse($"{{tls: {{{AllowedTls}, rotate: now, overlap: 0s}}}}"),
                Parse("{importFrom: {endpoint: 'old.example:6379', secretName: old, key: password}}"),
            ];

        protected override ValkeyDesired? Read(JsonObject manifest)
        {
            var state = new ManifestReader([new ValkeyKind()]).Read([
                new("carts.yaml", "blob", Encoding.UTF8.GetBytes(manifest.ToJsonString())),
            ]);
            return state.Manifests is [ValkeyManifest read] ? new(read, new("repository", "commit"), new("default")) : null;
        }

        protected override async Task<ValkeyLive?> CreateAsync(Variant variant)
        {
            if (await RunAsync(new(variant.Resumed!.Cluster), variant.Resumed) is not { Stop: null } run)
            {
                return null;
            }

            if (run.States[^1] is { Record.Hibernates: true } stopped)
            {
                return stopped with { Record = stopped.Record with { Catalog = [.. CreateBackups(variant.Spec)] } };
            }

            var live = ValkeyTestStates.Converge(variant.Resumed, run.States[^1]);
            live = live.WithServer(live.Primary.Index, server =>
                server with
                {
                    UsedMemory = Math.Min(server.UsedMemory, server.Settings!.GetMaxMemory()),
                    ClientCounts = (string?)variant.Spec["tls"]?["client"]?["mode"] == "Allowed" ? (1, 1) : null,
                }
            );
            return live with { Record = live.Record! with { Catalog = [.. CreateBackups(variant.Spec)] } };
        }

        protected override Task<PlanForecast> PlanAsync(ValkeyLive state, ValkeyDesired desired) =>
            Task.FromResult(ValkeyForecast.ComputePlan(desired, state));

        protected override Task<PlanForecast?> PlanRevertAsync(
            ValkeyLive start,
            ValkeyDesired before,
            ValkeyDesired after,
            PlanForecast plan
        ) => Task.FromResult(ValkeyForecast.ComputeRevert(after, start, (ValkeyLive)plan.End!));

        /// <summary>Omits the states within a step. Writes fail briefly during a handover, which the manual describes.</summary>
        protected override Task<Run> RunAsync(ValkeyLive state, ValkeyDesired desired) =>
            Task.FromResult(
                RunModel<ValkeyStep>(
                    state,
                    desired.Decide,
                    (live, step) => step.ListWrites(live).Aggregate(live, ValkeyModel.PredictAfterWrite),
                    ValkeyModel.PredictAfterWait
                )
            );

        protected override bool Serves(ValkeyLive state) =>
            state.Routed is { } index
            && state.Slots[index].Server is { Follows: null, IsLoading: false } primary
            && (!primary.IsFenced || state.Slots.Any(member => member.Server is { IsLinked: true } server && server.Follows == index));

        protected override IEnumerable<string> ListHarm(JsonNode specBefore, JsonNode specAfter, IReadOnlyList<ValkeyLive> states) =>
            base.ListHarm(specBefore, specAfter, states).Concat(LosesKeys(states) ? ["keys are lost"] : []);

        protected override bool RequiresCredential(JsonNode spec, string tlsMode) =>
            (string?)spec["auth"]?["defaultUser"]?["mode"] != "NoPassword";

        protected override IEnumerable<string> ListClients(JsonNode spec)
        {
            var defaultUser = spec["auth"]?["defaultUser"];
            var password = defaultUser?["mode"] is null
                ? $"the password in Secret '{spec["auth"]?["secretName"]}/{spec["auth"]?["key"]}'"
                : "no password";
            return
            [
                .. base.ListClients(spec),
                .. ListUsers(spec),
                $"the default user with {password}",
                .. defaultUser?["rules"] is null ? ["writes of the default user"] : Array.Empty<string>(),
                .. spec["clientService"]?["additionalName"] is null ? [] : (string[])["clients of the additional Service"],
                .. spec["clientService"]?["replicasName"] is null ? [] : (string[])["readers of the replicas"],
                .. spec["tls"] is { } tls
                    ? [$"clients that trust the CA of '{tls["certificates"]?["memberSecret"]}'"]
                    : Array.Empty<string>(),
            ];
        }

        /// <summary>Follows the keys through processes and PVCs. A linked replica has the keys of the member that it follows.</summary>
        private static bool LosesKeys(IReadOnlyList<ValkeyLive> states)
        {
            var usedMemory = states[0].Primary.Server?.UsedMemory ?? 0;
            var hasKeys = states[0].Slots.Select(member => member is { Server: not null } or { Claim: not null }).ToArray();
            foreach (var state in states)
            {
                foreach (var member in state.Slots)
                {
                    hasKeys[member.Index] = member switch
                    {
                        { Server: null, Claim: null } => false,
                        { Server: { IsLinked: true, Follows: >= 0 and { } upstream } } => hasKeys[upstream],
                        _ => hasKeys[member.Index],
                    };
                }

                if (!hasKeys[state.Routed!.Value] || state.Slots[state.Routed.Value].Server?.Settings?.GetMaxMemory() < usedMemory)
                {
                    return true;
                }
            }

            return false;
        }
    }
}
