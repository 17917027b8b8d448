using GitOpsOperator.Demo;

namespace GitOpsOperator.EndToEnd.Tests;

/// <summary>Commits and faults for a Prometheus and an Alertmanager. What is drawn depends on the seed alone.</summary>
internal sealed class MonitoringStorm(PrometheusRun run, Random random, ITestOutputHelper output)
{
    private static readonly string[] NothingToDisturb = ["no pod ", "no running container", "not on the network"];

    private readonly Dictionary<string, Silence> _silent = [];
    private bool _operatorRuns = true;

    /// <summary>Versions are also limits of concurrent requests, so they begin well above what is needed.</summary>
    private int _version = 100;

    public IReadOnlyList<StormFile> Files { get; } = StormDocuments.Files();

    /// <summary>The last commit.</summary>
    public string Revision { get; private set; } = "";

    /// <summary>How often each action was taken.</summary>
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

    /// <summary>Takes two to seven actions. None waits for what the one before has caused.</summary>
    public async Task DisturbAsync()
    {
        // A flaw in a server's own document keeps all its files as they are. If it stayed for long, rests would prove little.
        await RevertAsync(file => file.IsServer);
        for (var left = random.Next(2, 8); left > 0; left--)
        {
            await ActAsync();
            await Task.Delay(TimeSpan.FromSeconds(random.Next(10)), Token);
        }

        // Some silences last until the operator and the kubelet's probes have given the replica up.
        if (_silent.Count > 0 && random.Next(3) == 0)
        {
            await Task.Delay(TimeSpan.FromSeconds(60), Token);
        }
    }

    /// <summary>Lets the operator run and every replica answer. Flaws stay in git.</summary>
    public async Task CalmAsync()
    {
        foreach (var server in _silent.Keys.ToList())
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
        foreach (var flawed in Files.Where(file => file.Flaw != StormFlaw.None && fits(file)))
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
        if (Files.All(file => file.Flaw == StormFlaw.None))
        {
            return ChangeAsync(Pick(file => !file.IsServer));
        }

        var flawed = Pick(file => file.Flaw != StormFlaw.None);
        return CommitGoodAsync("revert", flawed, flawed.LastGood);
    }

    private Task CommitGoodAsync(string action, StormFile file, int version)
    {
        file.AddGood(version);
        return CommitAsync(action, file, version == StormFile.Absent ? null : file.Text(version), $"version {version}");
    }

    private Task MistypeAsync(StormFile file)
    {
        var typo = Pick(StormDocuments.Typos);
        file.Flaw = StormFlaw.Typo;
        return CommitAsync("typo", file, typo.Apply(file.Text(++_version)), typo.Name);
    }

    private Task CommitRefusedAsync(StormFile file)
    {
        // Pods may follow a document whose configuration is refused, so that one asks for no other pods.
        var version = file.IsServer ? file.LastGood : ++_version;
        var refusal = random.Next(file.Refusals.Count);
        file.Flaw = StormFlaw.Refused;
        return CommitAsync("refused change", file, file.Refusals[refusal](version), $"version {version}, refusal {refusal}");
    }

    private async Task CommitAsync(string action, StormFile file, string? text, string detail)
    {
        // The comment makes a commit also of a mistake that is made twice.
        var content = text is null ? null : $"{text}\n# after {Revision}\n";
        Revision = await run.CommitAsync($"{file.Name}.yaml", content, Token);
        Note(action, $"{file.Name}, {detail}, commit {Revision[..7]}");
    }

    /// <summary>Kills the operator. It starts again at once, or when it is drawn again, or at the rest.</summary>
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

    /// <summary>Stops or cuts off a replica, until its server is drawn again or until the rest.</summary>
    private async Task SilenceAsync(string server)
    {
        if (_silent.ContainsKey(server))
        {
            await EndSilenceAsync(server);
            return;
        }

        var (fault, cure) = random.Next(2) == 0 ? ("stop", "continue") : ("partition", "heal");
        var pod = $"{server}-main-{random.Next(StormDocuments.Replicas(server))}";
        var from = Now;
        var hasHappened = await TryFaultAsync(fault, pod);
        _silent[server] = new(pod, hasHappened ? cure : null, from);
        if (hasHappened)
        {
            Note($"silent {server}", $"{fault} {pod}");
        }
    }

    private async Task EndSilenceAsync(string server)
    {
        _silent.Remove(server, out var silence);
        if (silence?.Cure is not { } cure)
        {
            return;
        }

        await TryFaultAsync(cure, silence.Pod);
        Log($"{cure}: {silence.Pod}");
        if (server == StormDocuments.Alertmanager)
        {
            AlertmanagerSilences.Add((silence.From, Now));
        }
    }

    /// <summary>Returns false if the pod is just being replaced.</summary>
    private async Task<bool> TryFaultAsync(string fault, string pod)
    {
        try
        {
            await run.FaultAsync(fault, pod, Token);
            return true;
        }
        catch (DemoFailedException e) when (NothingToDisturb.Any(words => e.Message.Contains(words, StringComparison.Ordinal)))
        {
            Log($"nothing to {fault}: {pod} is not there");
            return false;
        }
    }

    private void Note(string action, string detail)
    {
        Actions[action] = Actions.GetValueOrDefault(action) + 1;
        Log($"{action}: {detail}");
    }

    /// <param name="Cure">The fault that ends it. Null if the pod was not there.</param>
    private sealed record Silence(string Pod, string? Cure, DateTimeOffset From);
}
