using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using GitOpsOperator.TestKit.ModelChecks;

namespace GitOpsOperator.Domains.Etcd.Tests.Planning.Verdicts;

/// <summary>Runs on the model of the model checks, because a change takes about half a second in the Raft simulation.</summary>
public sealed class EtcdFieldPairTests
{
    [Fact]
    public Task Safe_change_of_a_field_or_a_key_pair_is_harmless() => new FieldPairs().AssertSingleFieldsAndKeyPairsAsync();

    [Fact]
    [Tier(Tier.Long)]
    public Task Safe_change_of_any_pair_is_harmless() => new FieldPairs().AssertAllPairsAsync();

    private sealed class FieldPairs() : StoreFieldPairs<EtcdDesired, EtcdLive>("{}")
    {
        private const string AllowedTls = "peer: {mode: Allowed}, client: {mode: Allowed}";
        private const string RootUser = "{name: client, roles: [root]}";

        private readonly EtcdHashes _hashes = EtcdHashes.Rendered.WithCache();

        protected override string Manifest =>
            """
                apiVersion: gitops-operator.dev/v1alpha1
                kind: EtcdCluster
                metadata: {name: orders}
                spec: {size: 3, version: 3.5.32, storage: {size: 2Gi}, backup: {schedule: "0 3 * * *", keep: 4}}
                """;

        protected override IEnumerable<string> FieldPaths => ManifestFields.ListPaths(EtcdFieldTable.Table, EtcdFieldTable.Spec);

        protected override IEnumerable<FieldValues> KeyFields =>
            [.. base.KeyFields, FieldValues.Of("{version: 3.4.23}", "{version: 3.5.33}", "{version: 3.6.14}")];

        protected override IEnumerable<FieldValues> SpecialFields =>
            [
                .. base.SpecialFields,
                FieldValues.Of("{hibernate: true}"),
                FieldValues.Of("{tls: {}}", $"{{tls: {{{AllowedTls}}}}}"),
                FieldValues.Of(
                    $"{{tls: {{}}, auth: {{users: [{RootUser}]}}}}",
                    $$$"""
                    tls: {}
                    auth:
                      prune: true
                      users: [{{{RootUser}}}, {name: shop, roles: [shop], password: {secret: shop, key: etcd} }]
                      roles: [{name: shop, permissions: [{prefix: /shop/}, {key: a, rangeEnd: c, type: Read}]}]
                    """
                ),
            ];

        protected override IEnumerable<JsonObject> OrdinaryValues =>
            [
                .. base.OrdinaryValues,
                Parse($"{{image: {{tag: 3.5.32-0, digest: 'sha256:{new string('a', 64)}', path: /bin}}}}"),
                Parse("{options: {quotaBackendBytes: 256Mi}}"),
                Parse("{options: {autoCompaction: {mode: periodic, retention: 1h}}}"),
                Parse("{options: {snapshotCount: 5000, heartbeatInterval: 200, electionTimeout: 2000}}"),
                Parse("{options: {extraFlags: {metrics: extensive}}}"),
                Parse("{maintenance: {schedule: '0 4 * * 0', timeZone: Asia/Kolkata}}"),
                Parse("{grace: 30s, keepHistory: true}"),
                Parse("{rolloutPolicy: Always}"),
                Parse($"{{tls: {{{AllowedTls}, duration: 720h, subjectAltNames: [etcd.example.com], clusterDomain: example.internal}}}}"),
                Parse("{tls: {rotate: now, overlap: 0s}}"),
                Parse("{tls: {issuer: {secret: company-ca}}}"),
                Parse("{tls: {certificates: {memberSecret: members, clientSecret: clients}}}"),
                Parse("{restore: {endpoint: 'https://old.example:2379', clientSecret: old}}"),
                Parse("{tls: {}, auth: {}, restore: {endpoint: 'http://old.example:2379', rootPassword: {secret: old, key: root}}}"),
                Parse("{importFrom: {endpoint: 'https://old.example:2379', clientSecret: old}}"),
            ];

        protected override EtcdDesired? Read(JsonObject manifest)
        {
            var text = Encoding.UTF8.GetBytes(manifest.ToJsonString());
            var id = Convert.ToHexStringLower(SHA256.HashData(text))[..40];
            var state = new ManifestReader([new EtcdClusterKind()]).Read([new("orders.yaml", id, text)]);
            return state.Manifests is [EtcdClusterManifest read]
                ? EtcdDomain.CreateDesired(new("default"), read, new("https://git.example", id))
                : null;
        }

        protected override async Task<EtcdLive?> CreateAsync(Variant variant)
        {
            var desired = variant.Resumed!;
            var empty = EtcdTestStates.Nothing with { Certificates = new(), NetworkPolicy = new(Hash: null) };
            var awake = await RunAsync(empty, desired.Spec.Hibernate ? desired.Changed(spec => spec with { Hibernate = false }) : desired);
            if (awake.Stop is not null)
            {
                return null;
            }

            var live = awake.States[^1];
            var run = await RunAsync(WithBackups(live, variant.Spec), desired);
            return run.Stop is null || desired.Spec.Hibernate ? run.States[^1] : null;
        }

        protected override Task<PlanForecast> PlanAsync(EtcdLive state, EtcdDesired desired) =>
            Task.FromResult(EtcdForecast.ComputePlan(desired, state, _hashes));

        protected override Task<PlanForecast?> PlanRevertAsync(EtcdLive start, EtcdDesired before, EtcdDesired after, PlanForecast plan) =>
            Task.FromResult(EtcdForecast.ComputeRevert(after, start, (EtcdLive)plan.End!, _hashes));

        protected override Task<Run> RunAsync(EtcdLive state, EtcdDesired desired)
        {
            var model = new EtcdModel(desired, _hashes);
            return Task.FromResult(
                RunModel<EtcdStep>(
                    EtcdModel.RestartGracePeriodsIfAllStopped(state),
                    live => EtcdPlanner.Decide(desired, live, model.Hashes).Decision,
                    model.ApplyTo,
                    model.Advance
                )
            );
        }

        /// <summary>A majority that is always up also preserves the keys, even on ephemeral storage.</summary>
        protected override bool Serves(EtcdLive state) =>
            2 * state.Voters.Count(voter => voter is { Pod.Terminating: false, Endpoint: EndpointLive.Reachable }) > state.Voters.Count();

        /// <summary>Without authentication, etcd serves every client.</summary>
        protected override IEnumerable<string> ListHarm(JsonNode specBefore, JsonNode specAfter, IReadOnlyList<EtcdLive> states)
        {
            var users = specBefore["auth"] is null ? ["anonymous clients"] : ListUsers(specBefore);
            var lostUsers = specAfter["auth"] is null || !Serves(states[0]) ? [] : users.Except(ListUsers(specAfter));
            return base.ListHarm(specBefore, specAfter, states).Concat(lostUsers.Select(user => $"the service ends for {user}"));
        }

        private static EtcdLive WithBackups(EtcdLive live, JsonNode spec)
        {
            var (record, backups) = (live.Record!, CreateBackups(spec).ToList());
            var files = backups
                .Where(backup => backup.File is not null)
                .Select(backup => new KeptSnapshot(backup.File!, record.Accepted!.Spec.Version) { TakenAt = backup.TakenAt })
                .ToList();
            return files is [var newest, .. var earlier]
                ? live with
                {
                    Record = record with { Catalog = [.. backups], Snapshot = newest, Earlier = new([.. earlier]) },
                    SnapshotClaim = new("snapshots", Terminating: false),
                }
                : live;
        }
    }
}
