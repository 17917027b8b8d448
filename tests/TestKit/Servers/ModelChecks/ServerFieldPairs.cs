using GitOpsOperator.Monitoring.Live.Access;
using GitOpsOperator.Monitoring.Steps;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.TestKit.ModelChecks;

namespace GitOpsOperator.TestKit.Servers.ModelChecks;

/// <summary>Runs pairs of fields in <see cref="SimulatedShards"/>. A top-level field without listed values gets a generated one.</summary>
internal abstract class ServerFieldPairs(ServerDomainAdapter subject, string baseFields)
    : FieldPairCheck<ServersDesired, SimulatedShards>(baseFields)
{
    protected const string KeyPair = "cert: {secret: {name: tls, key: text}}, keySecret: {name: tls, key: text}";

    /// <summary>Replacing a pod takes four waits.</summary>
    private const int MaxWaits = 8;

    protected override string Manifest =>
        field ??= ServerDomainAdapter.Apply(Parse(subject.Manifest), Parse(ServerVerdicts.Volumes)).ToJsonString();

    protected override string SuspendField => "paused";

    protected override IEnumerable<string> FieldPaths => subject.Fields.Select(path => path.Steps[0].Name).Distinct();

    protected override IEnumerable<FieldValues> KeyFields =>
        [
            FieldValues.Of("{replicas: 0}", "{replicas: 1}", "{replicas: 3}"),
            FieldValues.Of("{resources: {limits: {memory: 2Gi}}}"),
            FieldValues.Of(
                "{storage: null}",
                ServerVerdicts.LargerVolumes,
                "{storage: {volumeClaimTemplate: {spec: {storageClassName: fast}}}}"
            ),
        ];

    protected override IEnumerable<FieldValues> SpecialFields =>
        [
            FieldValues.Of("{paused: true}"),
            FieldValues.Of("{listenLocal: true}"),
            FieldValues.Of($"{{web: {{tlsConfig: {{{KeyPair}}}}}}}"),
            FieldValues.Of("{routePrefix: /monitoring}"),
            FieldValues.Of("{persistentVolumeClaimRetentionPolicy: {whenScaled: Delete, whenDeleted: Delete}}"),
            FieldValues.Of("{podManagementPolicy: OrderedReady}"),
            FieldValues.Of("{updateStrategy: {type: OnDelete}}"),
        ];

    protected override IEnumerable<JsonObject> OrdinaryValues =>
        field ??= [
            .. ListedValues,
            .. FieldPaths
                .Except(KeyFields.Concat(SpecialFields).SelectMany(entry => entry.Values).Concat(ListedValues).SelectMany(ListNames))
                .Select(subject.GenerateChange)
                .OfType<JsonObject>(),
        ];

    /// <summary>The ordinary values that cannot be generated.</summary>
    protected abstract IEnumerable<JsonObject> ListedValues { get; }

    protected static bool IsUp(ReplicaLive replica) => replica is { Running: true, Terminating: false, Server.Ready: true };

    /// <summary>Lists the PVCs that exist in a state. The simulation does not apply the StatefulSet's retention policy itself.</summary>
    protected static IEnumerable<ReplicaClaimLive> ListClaims(JsonNode spec, ShardLive shard)
    {
        var deletesSurplus = (string?)spec["persistentVolumeClaimRetentionPolicy"]?["whenScaled"] == "Delete";
        return shard.Claims.Where(claim => !(deletesSurplus && claim.Ordinal >= shard.Set?.Replicas));
    }

    protected override ServersDesired? Read(JsonObject manifest) => subject.Read(manifest);

    protected override async Task<SimulatedShards?> CreateAsync(Variant variant)
    {
        if (await RunAsync(new(subject.CreateEmpty(variant.Resumed!), []), variant.Resumed!) is not { Stop: null } run)
        {
            return null;
        }

        // The observer reports each pod's address, which the simulation omits.
        var spec = variant.Spec;
        var address = new ServerAddress(new($"http://pod{spec["routePrefix"]}/"), spec["web"]?["tlsConfig"] is null ? null : "tls.crt");
        ShardLive AddAddresses(ShardLive shard) =>
            shard with
            {
                Replicas = [.. shard.Replicas.Select(replica => replica with { Address = address })],
            };

        var end = run.States[^1];
        return spec["listenLocal"] is null ? end with { Live = end.Live with { Shards = [.. end.Live.Shards.Select(AddAddresses)] } } : end;
    }

    /// <summary>The test runs without promtool and amtool, so it drops the notice that they did not check the files.</summary>
    protected override async Task<PlanForecast> PlanAsync(SimulatedShards state, ServersDesired desired) =>
        subject.Plan(desired, await subject.RenderAsync(desired, state.Observe())) with
        {
            NotChecked = [],
        };

    /// <summary>Follows <c>ServerDomain.PlanRevertAsync</c>, which reads the previous manifest from Kubernetes.</summary>
    protected override async Task<PlanForecast?> PlanRevertAsync(
        SimulatedShards start,
        ServersDesired before,
        ServersDesired after,
        PlanForecast plan
    )
    {
        var end = (ServersLive)plan.End!;
        var rendered = await subject.RenderAsync(before, end with { Confirmed = start.Live.Confirmed });
        return subject.Plan(before, rendered with { Confirmed = end.Confirmed });
    }

    protected override async Task<Run> RunAsync(SimulatedShards state, ServersDesired desired)
    {
        List<SimulatedShards> states = [state];
        state = state with { Live = await subject.RenderAsync(desired, state.Live) };
        for (var waits = 0; states.Count < MaxPasses; states.Add(state))
        {
            var live = state.Observe();
            var decision = subject.Decide(desired, live);
            if (decision is Decision<ServerStep>.Converged || waits == MaxWaits)
            {
                return new(states, decision is Decision<ServerStep>.Converged ? null : decision.Blocker?.Rule ?? "a wait");
            }

            var model = subject.CreateModel(desired, live);
            (state, waits) = decision is Decision<ServerStep>.Act(var step)
                ? (state.Execute(step, model), 0)
                : (state.Advance(subject, model), waits + 1);

            // The files depend on the set of shards and on the last known good files.
            if (state.Live.Shards.Length != live.Shards.Length || state.Live.Confirmed != live.Confirmed)
            {
                state = state with { Live = await subject.RenderAsync(desired, state.Live) };
            }
        }

        return new(states, "the limit of passes");
    }

    protected override IEnumerable<string> ListHarm(JsonNode specBefore, JsonNode specAfter, IReadOnlyList<SimulatedShards> states)
    {
        var servingShards = states[0].Live.Shards.Where(shard => shard.Replicas.Any(IsUp)).Select(shard => shard.Index).ToList();
        var keptShards = servingShards.Where(index => index < ((int?)specAfter["shards"] ?? 1));
        if (keptShards.Any(index => states.Any(state => state.Live.FindShard(index)?.Replicas.Any(IsUp) != true)))
        {
            yield return "no replica serves";
        }

        foreach (var client in servingShards.Count == 0 ? [] : ListClients(specBefore).Except(ListClients(specAfter)))
        {
            yield return $"the service ends for {client}";
        }
    }

    /// <summary>Lists the kinds of clients that a spec serves.</summary>
    protected virtual IEnumerable<string> ListClients(JsonNode spec)
    {
        if ((bool?)spec["listenLocal"] != true)
        {
            yield return "clients outside the pod";
            yield return spec["web"]?["tlsConfig"] is null ? "HTTP clients" : "HTTPS clients";
            yield return $"clients of the path {(string?)spec["routePrefix"] ?? "/"}";
        }
    }

    private static IEnumerable<string> ListNames(JsonObject value) => value.Select(entry => entry.Key);
}
