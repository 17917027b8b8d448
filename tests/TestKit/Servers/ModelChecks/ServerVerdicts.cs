namespace GitOpsOperator.TestKit.Servers.ModelChecks;

/// <summary>Checks the verdicts of plans for a change to every top-level field of a manifest, from every lifecycle state.</summary>
/// <param name="newerVersion">A version to which the subject's manifest can be upgraded.</param>
/// <param name="ownChanges">The domain's changes that the planner treats specially, or that cannot be generated, as YAML.</param>
internal sealed class ServerVerdicts(ServerDomainAdapter subject, string newerVersion, params string[] ownChanges)
{
    public const string LargerVolumes = "{storage: {volumeClaimTemplate: {spec: {resources: {requests: {storage: 4Gi}}}}}}";

    public const string Volumes = "{storage: {volumeClaimTemplate: {spec: {resources: {requests: {storage: 2Gi}}}}}}";

    public static readonly string[] States =
    [
        "new",
        "converged",
        "without volumes",
        "upgrading",
        "expanding",
        "degraded",
        "failing",
        "paused",
    ];

    /// <summary>
    /// The changes that the planner treats specially. Their plans are checked at each pass, instead of only at the commit.
    /// </summary>
    private string[] SpecialChanges =>
        [
            "{replicas: 0}",
            "{replicas: 1}",
            "{replicas: 3}",
            $"{{version: {newerVersion}}}",
            Volumes,
            LargerVolumes,
            "{storage: {volumeClaimTemplate: {spec: {resources: {requests: {storage: 1Gi}}}}}}",
            "{storage: {volumeClaimTemplate: {spec: {storageClassName: fast, resources: {requests: {storage: 2Gi}}}}}}",
            "{storage: null}",
            "{paused: true}",
            "{paused: false}",
            "{listenLocal: true}",
            "{podManagementPolicy: OrderedReady}",
            .. ownChanges,
        ];

    /// <summary>The generated change for each field that no special change sets. The change is null if no valid value was found.</summary>
    private Dictionary<string, JsonObject?> GeneratedChanges =>
        field ??= subject
            .Fields.Select(path => path.Steps[0].Name)
            .Except(SpecialChanges.SelectMany(change => ServerScenario.Parse(change).Select(entry => entry.Key)))
            .ToDictionary(name => name, subject.GenerateChange);

    public IEnumerable<string> ListFieldsWithoutChange() => GeneratedChanges.Where(entry => entry.Value is null).Select(entry => entry.Key);

    /// <summary>Asserts that the verdict of every plan matches the outcome.</summary>
    /// <param name="only">The single change to check, or null to check all changes.</param>
    public async Task AssertVerdictsMatchAsync(string state, string? only = null)
    {
        var start = await ReachAsync(state);
        var special = (only is null ? SpecialChanges : [only]).Select(change => (Change: ServerScenario.Parse(change), EachPass: true));
        var generated = only is null ? GeneratedChanges.Values.OfType<JsonObject>() : [];
        var wrong = new List<string>();
        foreach (var (change, eachPass) in special.Concat(generated.Select(change => (Change: change, EachPass: false))))
        {
            if (start.Commit(change) is not { } committed)
            {
                wrong.Add($"{change.ToJsonString()}: the manifest is invalid");
            }
            else if (await committed.FindContradictionAsync(eachPass) is { } contradiction)
            {
                wrong.Add($"{change.ToJsonString()}: {contradiction}");
            }
        }

        Assert.True(wrong.Count == 0, string.Join('\n', wrong));
    }

    private async Task<ServerScenario> ReachAsync(string state)
    {
        var empty = ServerScenario.Create(subject);
        if (state == "new")
        {
            return empty;
        }

        var running = await empty.ReachAsync(state == "without volumes" ? "{paused: false}" : Volumes);
        return state switch
        {
            "upgrading" => await running.ReachAsync($"{{version: {newerVersion}}}", HasMixedVersions),
            "expanding" => await running.ReachAsync(LargerVolumes, live => live.Shards[0].Claims.All(claim => claim.Capacity < claim.Size)),
            "degraded" => running with
            {
                Shards = running.Shards.Change(0, shard =>
                    shard with
                    {
                        Replicas = shard.Replicas.SetItem(0, SimulatedShards.Stop(shard.Replicas[0])),
                    }
                ),
            },
            "failing" => running with
            {
                Shards = running.Shards.Change(0, shard => shard with { Replicas = [.. shard.Replicas.Select(FailDuringStart)] }),
            },
            "paused" => running.Commit(ServerScenario.Parse($"{{paused: true, version: {newerVersion}}}"))!,
            _ => running,
        };
    }

    /// <summary>Returns a replica that has crashed repeatedly and is starting again with its previous settings.</summary>
    private static ReplicaLive FailDuringStart(ReplicaLive replica) =>
        SimulatedShards.Fail(replica) with
        {
            Running = true,
            Server = replica.Server! with { Ready = false },
        };

    private static bool HasMixedVersions(ServersLive live) =>
        live.Shards[0].Replicas.Select(replica => replica.Server?.Version).OfType<string>().Distinct().Count() > 1;
}
