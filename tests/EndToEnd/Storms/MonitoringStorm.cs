namespace GitOpsOperator.EndToEnd.Tests.Storms;

/// <summary>Generates random commits and faults for a Prometheus and an Alertmanager. The random choices depend only on the seed.</summary>
internal sealed class MonitoringStorm(PrometheusRun run, Random random, ITestOutputHelper output)
{
    private static readonly string[] NothingToDisturb = ["no pod ", "no running container", "not on the network"];

    private readonly Dictionary<string, Silence> _unresponsive = [];
    private bool _operatorRuns = true;

    /// <summary>
    /// Version numbers also serve as limits on concurrent requests, so they start well above the limit that the test needs.
    /// </summary>
    private int _version = 100;

    public IReadOnlyList<StormFile> Files { get; } = StormManifests.Files();

    /// <summary>The hash of the latest commit.</summary>
    public string Revision { get; private set; } = "";

    /// <summary>The number of times that each action was performed.</summary>
    public SortedDictionary<string, int> Actions { get; } = new(StringComparer.Ordinal);

    public List<(DateTimeOffset From, DateTimeOffset To)> AlertmanagerSilences { get; } = [];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private static DateTimeOffset Now => TimeProvider.System.GetUtcNow();

    public void Log(string line) => output.WriteLine($"{Now:HH:mm:ss} {line}");

    public async Task BeginAsync()
    {
        foreach (var file in Files)
        {
            await ChangeAsync(file);
        }

        Actions.Clear();
    }

    /// <summary>Performs two to seven random actions, without waiting for the operator to respond to each action.</summary>
    public async Task DisturbAsync()
    {
        // An invalid Prometheus or Alertmanager manifest freezes all files of that server. Revert it soon, or the checkpoints would verify
        // very little.
        await RevertAsync(file => file.IsServer);
        for (var left = random.Next(2, 8); left > 0; left--)
        {
            await ActAsync();
            await Task.Delay(TimeSpan.FromSeconds(random.Next(10)), Token);
        }

        // Let some outages last until both the operator and the kubelet's probes treat the replica as failed.
        if (_unresponsive.Count > 0 && random.Next(3) == 0)
        {
            await Task.Delay(TimeSpan.FromSeconds(60), Token);
        }
    }

    /// <summary>Restarts the operator if necessary, and restores all unresponsive replicas. Invalid manifests remain in Git.</summary>
    public async Task CalmAsync()
    {
        foreach (var server in _unresponsive.Keys.ToList())
        {
            await EndSilenceAsync(server);
        }

        if (!_operatorRuns)
        {
            StartOperator();
        }
    }

    public async Task RevertAsync(Func<StormFile, bool> fits)
    {
        foreach (var flawed in Files.Where(file => file.Flaw != StormFileError.None && fits(file)))
        {
            await CommitGoodAsync("revert", flawed, flawed.LastGood);
        }
    }

    private Task ActAsync() =>
        random.Next(22) switch
        {
            < 4 => ChangeAsync(Pick(file => !file.IsServer)),
            < 6 => ChangeAsync(Pick(file => file.IsServer)),
            < 7 => RemoveAsync(Pick(file => file.IsRemovable)),
            < 10 => MistypeAsync(Pick(_ => true)),
            < 12 => CommitRefusedAsync(Pick(_ => true)),
            < 17 => RevertOneAsync(),
            < 19 => KillOperatorAsync(),
            _ => SilenceAsync(Pick(file => file.IsServer).Server),
        };

    private StormFile Pick(Func<StormFile, bool> fits) => Pick(Files.Where(fits).ToList());

    private T Pick<T>(IReadOnlyList<T> choices) => choices[random.Next(choices.Count)];

    private Task ChangeAsync(StormFile file) => CommitGoodAsync(file.IsServer ? "change of pods" : "change of files", file, ++_version);

    private Task RemoveAsync(StormFile file) =>
        file.LastGood == StormFile.Absent ? ChangeAsync(file) : CommitGoodAsync("removal", file, StormFile.Absent);

    private Task RevertOneAsync()
    {
        if (Files.All(file => file.Flaw == StormFileError.None))
        {
            return ChangeAsync(Pick(file => !file.IsServer));
        }

        var flawed = Pick(file => file.Flaw != StormFileError.None);
        return CommitGoodAsync("revert", flawed, flawed.LastGood);
    }

    private Task CommitGoodAsync(string action, StormFile file, int version)
    {
        file.AddGood(version);
        return CommitAsync(action, file, version == StormFile.Absent ? null : file.Text(version), $"version {version}");
    }

    private Task MistypeAsync(StormFile file)
    {
        var typo = Pick(StormManifests.Typos);
        file.Flaw = StormFileError.Typo;
        return CommitAsync("typo", file, typo.Apply(file.Text(++_version)), typo.Name);
    }

    private Task CommitRefusedAsync(StormFile file)
    {
        // The operator may update the pods even if the configuration is rejected. Reuse the server's last good version, so that the pods do
        // not change.
        var version = file.IsServer ? file.LastGood : ++_version;
        var refusal = random.Next(file.Refusals.Count);
        file.Flaw = StormFileError.Refused;
        return CommitAsync("refused change", file, file.Refusals[refusal](version), $"version {version}, refusal {refusal}");
    }

    private async Task CommitAsync(string action, StormFile file, string? text, string detail)
    {
        // The appended comment ensures that the file changes even if the same mistake is made twice.
        var content = text is null ? null : $"{text}\n# after {Revision}\n";
        Revision = await run.CommitAsync($"{file.Name}.yaml", content, Token);
        Note(action, $"{file.Name}, {detail}, commit {Revision[..7]}");
    }

    /// <summary>
    /// Kills the operator, or starts it if it is already down. A killed operator restarts immediately, the next time this action is chosen,
    /// or at the next checkpoint.
    /// </summary>
    private async Task KillOperatorAsync()
    {
        if (!_operatorRuns)
        {
            StartOperator();
            return;
        }

        await run.KillOperatorAsync();
        _operatorRuns = false;
        Note("kill", "operator");
        if (random.Next(2) == 0)
        {
            StartOperator();
        }
    }

    private void StartOperator()
    {
        run.StartOperator();
        _operatorRuns = true;
        Log("start: operator");
    }

    /// <summary>
    /// Pauses or partitions a replica. The fault ends the next time this action is chosen for the same server, or at the next checkpoint.
    /// </summary>
    private async Task SilenceAsync(string server)
    {
        if (_unresponsive.ContainsKey(server))
        {
            await EndSilenceAsync(server);
            return;
        }

        var (injectedFault, repair) = random.Next(2) == 0 ? ("stop", "continue") : ("partition", "heal");
        var pod = $"{server}-main-{random.Next(StormManifests.Replicas(server))}";
        var from = Now;
        var hasHappened = await TryFaultAsync(injectedFault, pod);
        _unresponsive[server] = new(pod, hasHappened ? repair : null, from);
        if (hasHappened)
        {
            Note($"silent {server}", $"{injectedFault} {pod}");
        }
    }

    private async Task EndSilenceAsync(string server)
    {
        _unresponsive.Remove(server, out var silence);
        if (silence?.Repair is not { } repair)
        {
            return;
        }

        await TryFaultAsync(repair, silence.Pod);
        Log($"{repair}: {silence.Pod}");
        if (server == StormManifests.Alertmanager)
        {
            AlertmanagerSilences.Add((silence.From, Now));
        }
    }

    /// <summary>Injects a fault. Returns false if the pod is being replaced.</summary>
    private async Task<bool> TryFaultAsync(string injectedFault, string pod)
    {
        try
        {
            await run.FaultAsync(injectedFault, pod, Token);
            return true;
        }
        catch (DemoFailedException e) when (NothingToDisturb.Any(words => e.Message.Contains(words, StringComparison.Ordinal)))
        {
            Log($"nothing to {injectedFault}: {pod} is not there");
            return false;
        }
    }

    private void Note(string action, string detail)
    {
        Actions[action] = Actions.GetValueOrDefault(action) + 1;
        Log($"{action}: {detail}");
    }

    /// <param name="Repair">The command that ends the outage. Null if the pod was not running, so that no fault was injected.</param>
    private sealed record Silence(string Pod, string? Repair, DateTimeOffset From);
}
