using System.Globalization;
using static GitOpsOperator.EndToEnd.Tests.Prometheus.PrometheusManifests;

namespace GitOpsOperator.EndToEnd.Tests.Storms;

/// <summary>
/// Applies random commits and faults, and prints the seed. Whenever the status reports convergence at a commit, every replica must have
/// exactly the version, jobs, rules and labels of that commit.
/// </summary>
[Tier(Tier.Storm)]
public sealed class PrometheusStormTests(ITestOutputHelper output)
{
    private const string DefaultMinutes = "10";
    private const string Rules = "configmap/prometheus-main-rulefiles-0";

    /// <summary>A delay that is long enough for the kubelet to update mounted files and for the status to reflect the update.</summary>
    private static readonly TimeSpan AtRest = TimeSpan.FromSeconds(2);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Converged_status_matches_every_replica_under_random_faults()
    {
        var seed = TestSeed.Choose();
        var minutes = Number("TEST_STORM_MINUTES", DefaultMinutes);
        output.WriteLine($"TEST_STORM_MINUTES={minutes}");
        var random = new Random(seed);
        await using var run = await PrometheusRun.StartAsync(Token);
        var desired = new StormTarget(Binaries.Prometheus(Binaries.Newer), 1, 1, ["a"], new() { ["a"] = 1 }, 0);
        await ReachAsync(run, desired);

        var end = TimeProvider.System.GetUtcNow().AddMinutes(minutes);
        var rounds = 0;
        for (; TimeProvider.System.GetUtcNow() < end; rounds++)
        {
            desired = desired.Next(random);

            // The faults of a round run concurrently, and the operator cannot be killed twice at the same time.
            var faults = Enumerable.Range(0, random.Next(3)).Select(_ => random.Next(Faults.Length)).Distinct().ToArray();
            TestContext.Current.SendDiagnosticMessage("round {0}: {1}, with {2}", rounds, desired, string.Join(", ", faults));
            if (random.Next(2) == 0)
            {
                await Task.WhenAll(faults.Select(injectedFault => Faults[injectedFault](run, random.Next(desired.Replicas))));
                await ReachAsync(run, desired);
            }
            else
            {
                var reached = ReachAsync(run, desired);
                await Task.WhenAll(faults.Select(injectedFault => Faults[injectedFault](run, random.Next(desired.Replicas))));
                await reached;
            }
        }

        Assert.True(rounds > 0);
        output.WriteLine($"{rounds} commits, each at work in every replica once the status said so");
    }

    private static int Number(string variable, string other) =>
        int.Parse(Environment.GetEnvironmentVariable(variable) is { Length: > 0 } value ? value : other, CultureInfo.InvariantCulture);

    /// <summary>The faults that the test can inject. Each fault has been injected completely when its task finishes.</summary>
    private static readonly Func<PrometheusRun, int, Task>[] Faults =
    [
        (run, replica) => DeleteIfExistsAsync(run, "pod", $"prometheus-main-{replica}"),
        (run, _) => DeleteIfExistsAsync(run, "configmap", "prometheus-main-rulefiles-0"),
        (run, _) => DeleteIfExistsAsync(run, "secret", "prometheus-main"),
        (run, _) => DeleteIfExistsAsync(run, "statefulset", "prometheus-main"),
        (run, replica) => IgnoreMissingAsync(run.FaultAsync("kill", $"prometheus-main-{replica}", Token)),
        async (run, _) =>
        {
            await run.KillOperatorAsync();
            run.StartOperator();
        },
        async (run, _) =>
        {
            var text = await run.KubectlAsync(["get", Rules, "--ignore-not-found", "-o", "json"], Token);
            if (text.Length == 0)
            {
                return;
            }

            using var map = JsonDocument.Parse(text);
            if (map.RootElement.TryGetProperty("data", out var data) && data.EnumerateObject().Any())
            {
                var emptied = new Dictionary<string, string> { [data.EnumerateObject().First().Name] = "groups: []\n" };
                await IgnoreMissingAsync(
                    run.KubectlAsync(["patch", Rules, "--type=merge", "--patch", JsonSerializer.Serialize(new { data = emptied })], Token)
                );
            }
        },
    ];

    private static Task<string> DeleteIfExistsAsync(PrometheusRun run, string kind, string name) =>
        run.KubectlAsync(["delete", kind, name, "--ignore-not-found", "--wait=false"], Token);

    /// <summary>Ignores a fault whose target was already removed by another fault or by the operator.</summary>
    private static async Task IgnoreMissingAsync(Task injectedFault)
    {
        try
        {
            await injectedFault;
        }
        catch (DemoFailedException e)
            when (e.Message.Contains("(NotFound)", StringComparison.Ordinal)
                || e.Message.Contains(": no pod", StringComparison.Ordinal)
                || e.Message.Contains("no running container", StringComparison.Ordinal)
            )
        {
            TestContext.Current.SendDiagnosticMessage("nothing to disturb: {0}", e.Message);
        }
    }

    private static async Task ReachAsync(PrometheusRun run, StormTarget desired)
    {
        var commit = await run.CommitAsync("main.yaml", desired.Text, Token);
        await ConvergedAsync();

        // The operator may have written that status before it noticed the last fault.
        await Task.Delay(AtRest, Token);
        await ConvergedAsync();
        for (var shard = 0; shard < desired.Shards; shard++)
        {
            for (var replica = 0; replica < desired.Replicas; replica++)
            {
                var pod = shard == 0 ? $"prometheus-main-{replica}" : $"prometheus-main-shard-{shard}-{replica}";
                Assert.Equal(desired.EffectiveState, await ReadEffectiveStateAsync(run, pod));
            }
        }

        Task<string> ConvergedAsync() =>
            run.UntilStatusAsync(
                $"{commit} at work: {desired}",
                status =>
                    status.Contains("phase: Converged", StringComparison.Ordinal)
                    && status.Contains($"revision: {commit}", StringComparison.Ordinal),
                Token
            );
    }

    private static async Task<string> ReadEffectiveStateAsync(PrometheusRun run, string pod)
    {
        var rules = (await run.QueryAsync(pod, "/api/v1/rules", Token))
            .GetProperty("groups")
            .EnumerateArray()
            .SelectMany(group => group.GetProperty("rules").EnumerateArray())
            .Select(rule => $"{rule.GetProperty("name").GetString()} = {rule.GetProperty("query").GetString()}")
            .Where(rule => rule.StartsWith("test:", StringComparison.Ordinal))
            .Order(StringComparer.Ordinal);
        var configuration = (await run.QueryAsync(pod, "/api/v1/status/config", Token)).GetProperty("yaml").GetString()!.Split('\n');
        var jobs = configuration
            .Select(line => line.Trim())
            .Where(line => line.StartsWith("- job_name: serviceMonitor/", StringComparison.Ordinal))
            .Select(line => line["- job_name: ".Length..]);
        var round = configuration.Single(line => line.Contains("round:", StringComparison.Ordinal)).Trim();
        var version = (await run.QueryAsync(pod, "/api/v1/status/buildinfo", Token)).GetProperty("version").GetString()!.Split('+')[0];
        return $"{version}; {string.Join(", ", jobs)}; {string.Join(", ", rules)}; {round}";
    }

    /// <param name="Monitors">The names of the ServiceMonitors.</param>
    /// <param name="Recorded">The names and values of the recording rules.</param>
    /// <param name="Round">The round number, which is used as an external label.</param>
    private sealed record StormTarget(
        string Version,
        int Replicas,
        int Shards,
        SortedSet<string> Monitors,
        SortedDictionary<string, int> Recorded,
        int Round
    )
    {
        private const string Letters = "abcdef";

        /// <summary>The expected state, in the format that <see cref="ReadEffectiveStateAsync"/> returns.</summary>
        public string EffectiveState =>
            $"{Version}; {string.Join(", ", Monitors.Select(name => $"serviceMonitor/default/{name}/0"))}; "
            + $"{string.Join(", ", Recorded.Select(rule => $"test:{rule.Key} = vector({rule.Value})"))}; round: r{Round}";

        public string Text =>
            string.Join(
                "\n---\n",
                [
                    WritePrometheus(Version, Replicas, $"  shards: {Shards}\n  externalLabels: {{round: r{Round}}}"),
                    .. Monitors.Select(name => OwnMonitor.Replace("name: itself", $"name: {name}", StringComparison.Ordinal)),
                    .. Recorded.Select(rule => Rule(rule.Key, $"vector({rule.Value})")),
                ]
            );

        public override string ToString() => $"{Replicas} replicas of {Shards} shards: {EffectiveState}";

        public StormTarget Next(Random random)
        {
            var monitors = new SortedSet<string>(Monitors);
            var recorded = new SortedDictionary<string, int>(Recorded);
            var name = Letters[random.Next(Letters.Length)].ToString();
            var next = this with { Monitors = monitors, Recorded = recorded, Round = Round + 1 };
            switch (random.Next(8))
            {
                case 0:
                    return next with { Replicas = 1 + random.Next(3) };
                case 1:
                    return next with { Shards = 1 + random.Next(2) };
                case 2:
                    return next with { Version = Binaries.Prometheus(Binaries.Newest) };
                case 3 or 4 when monitors.Count > 1 && monitors.Remove(name):
                case 5 or 6 when recorded.Remove(name):
                    return next;
                case 3 or 4:
                    monitors.Add(name);
                    return next;
                default:
                    recorded[name] = random.Next(100);
                    return next;
            }
        }
    }
}
