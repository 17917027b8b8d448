using System.Globalization;
using GitOpsOperator.EndToEnd.Tests.Etcd.Security;
using GitOpsOperator.Sandbox.Alerts;

namespace GitOpsOperator.EndToEnd.Tests.Storms;

/// <summary>
/// Randomly commits valid and invalid changes, kills the operator and disrupts replicas while alerts fire. The test prints its seed.
/// </summary>
/// <remarks>
/// The storm runs two Prometheus replicas, and three Alertmanager replicas without volumes. It performs two to seven random actions between
/// checkpoints. At a checkpoint, the operator and all replicas are running, but invalid manifests remain in Git. Every replica must then
/// run the last valid version of each file.
/// </remarks>
[Tier(Tier.Storm)]
public sealed class MonitoringStormTests(ITestOutputHelper output)
{
    private const string DefaultMinutes = "10";

    private static readonly TimeSpan BetweenLooks = TimeSpan.FromSeconds(3);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private static DateTimeOffset Now => TimeProvider.System.GetUtcNow();

    [Fact]
    public async Task Replicas_converge_to_Git_and_alerts_are_delivered_once_under_random_faults()
    {
        var seed = TestSeed.Choose();
        var minutes = Environment.GetEnvironmentVariable("TEST_STORM_MINUTES") is { Length: > 0 } value ? value : DefaultMinutes;
        output.WriteLine($"TEST_STORM_MINUTES={minutes}");
        await using var run = await PrometheusRun.StartAsync(Token, null, AlertDeliveryCheck.Receiver, MismatchedPair());
        var storm = new MonitoringStorm(run, new Random(seed), output);
        await storm.BeginAsync();
        await RestAsync(run, storm);

        var from = Now;
        var rests = 0;
        for (var end = from.AddMinutes(int.Parse(minutes, CultureInfo.InvariantCulture)); Now < end; rests++)
        {
            await storm.DisturbAsync();
            await storm.CalmAsync();
            await RestAsync(run, storm);
        }

        await storm.RevertAsync(_ => true);
        await RestAsync(run, storm);
        rests++;

        var to = Now;
        storm.Log($"{(to - from).TotalMinutes:0.0} minutes, {rests} rests, {storm.Actions.Values.Sum()} actions");
        storm.Log(string.Join(", ", storm.Actions.Select(action => $"{action.Key}: {action.Value}")));

        // Wait for possible duplicate notifications. The delivery deadline of the last alert also passes during this time.
        await Task.Delay(StormAlerts.Delivery, Token);
        var alerts = new StormAlerts(from, to, await ReceivedAsync(run), storm.AlertmanagerSilences);
        storm.Log(string.Join('\n', [$"{alerts}", .. alerts.RepeatedByGossip.Select(alert => $"repeated by gossip: {alert}")]));
        string[] faults = [.. alerts.Lost.Select(alert => $"lost: {alert}"), .. alerts.Repeated.Select(alert => $"repeated: {alert}")];
        Assert.True(faults.Length == 0, $"TEST_SEED={seed}\n{string.Join('\n', faults)}");
    }

    /// <summary>
    /// Waits until two consecutive observations find no problem. A single observation could occur before the operator reacts to an invalid
    /// manifest.
    /// </summary>
    private static async Task RestAsync(PrometheusRun run, MonitoringStorm storm)
    {
        var before = "the first look";
        IReadOnlyList<StormReplica> replicas = [];
        await Eventually.ReturnsAsync(IsAtRestAsync, isAtRest => isAtRest, _ => $"no rest: {before}", Token);
        foreach (var file in storm.Files)
        {
            file.NoteRunning(Running(file));
        }

        storm.Log($"rest: {string.Join(", ", storm.Files.Select(Describe))}");

        async Task<bool> IsAtRestAsync()
        {
            await Task.Delay(BetweenLooks, Token);
            replicas = await StormReplica.QueryAllAsync(run, Token);
            var wrong = string.Join("; ", [.. StormReplica.Differences(replicas, storm.Files), .. await UnfinishedAsync(run, storm)]);
            if (wrong.Length > 0 && wrong != before)
            {
                storm.Log($"  not yet: {wrong}");
            }

            var isAtRest = wrong.Length == 0 && before.Length == 0;
            before = wrong;
            return isAtRest;
        }

        int Running(StormFile file) => replicas.First(replica => replica.Server == file.Server).GetVersion(file);

        string Describe(StormFile file) =>
            file.Flaw == StormFileError.None ? $"{file.Name} {Running(file)}" : $"{file.Name} {Running(file)} ({file.Flaw})";
    }

    /// <summary>
    /// Lists the work that the operator has not finished. A server must be converged unless one of its files in Git is invalid.
    /// </summary>
    private static async Task<IReadOnlyList<string>> UnfinishedAsync(PrometheusRun run, MonitoringStorm storm)
    {
        if (!run.Heard.Any(line => line.Contains($"revision {storm.Revision[..7]}", StringComparison.Ordinal)))
        {
            return ["the operator has not read the last commit"];
        }

        var unfinished = new List<string>();
        foreach (var server in storm.Files.GroupBy(file => file.Server))
        {
            var status = await run.UntilFileAsync($"status/default/{server.Key}-main.yaml", "status", text => text.Length > 0, Token);
            var phase = status.Split('\n').First(line => line.StartsWith("phase: ", StringComparison.Ordinal))["phase: ".Length..];
            var isFlawed = server.Any(file => file.Flaw != StormFileError.None);
            if (phase == "Progressing" || (phase != "Converged" && !isFlawed))
            {
                unfinished.Add($"{server.Key} is {phase}");
            }
        }

        return unfinished;
    }

    private static async Task<IReadOnlyList<AlertCount>> ReceivedAsync(PrometheusRun run) =>
        JsonSerializer.Deserialize<IReadOnlyList<AlertCount>>(
            await run.ExecuteAsync(["curl", "-sSf", "http://receiver.default.svc:8080"], Token),
            JsonSerializerOptions.Web
        )!;

    private static object MismatchedPair()
    {
        using var authority = new CorporateCa("storm");
        return new
        {
            apiVersion = "v1",
            kind = "Secret",
            metadata = new { name = StormManifests.MismatchedPair },
            stringData = new Dictionary<string, string> { ["tls.crt"] = authority.Issue().Certificate, ["tls.key"] = authority.Key },
        };
    }
}
