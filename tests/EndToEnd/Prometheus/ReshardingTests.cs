using System.Collections.Immutable;
using System.Globalization;
using static GitOpsOperator.EndToEnd.Tests.Prometheus.PrometheusManifests;

namespace GitOpsOperator.EndToEnd.Tests.Prometheus;

/// <summary>Changes the number of shards while continuously polling each shard for its targets.</summary>
public sealed class ReshardingTests(ITestOutputHelper output)
{
    private const string Job = "scrapeConfig/default/loopback";

    private static readonly ImmutableArray<string> Targets = [.. Enumerable.Range(1, 12).Select(number => $"127.0.0.{number}:9090")];

    /// <summary>
    /// Each Prometheus listens on all of its loopback addresses, so these targets are up regardless of which shard scrapes them.
    /// </summary>
    private static readonly string Loopback = $$"""
        apiVersion: monitoring.coreos.com/v1alpha1
        kind: ScrapeConfig
        metadata:
          name: loopback
        spec:
          staticConfigs:
          - targets: [{{string.Join(", ", Targets.Select(target => $"\"{target}\""))}}]
          scrapeInterval: 1s
          scrapeTimeout: 1s
        """;

    [Fact]
    public async Task Resharding_leaves_no_target_unscraped_and_a_retained_shard_stays_queryable()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var run = await PrometheusRun.StartAsync(cancellationToken);
        await run.CommitAsync("loopback.yaml", Loopback, cancellationToken);
        await run.CommitAsync("main.yaml", WithShards(1), cancellationToken);
        await run.ConvergedAsync(1, cancellationToken);
        await run.UntilAsync("all targets", async token => (await OfAsync(run, 0, token)).Count == Targets.Length, cancellationToken);

        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var looks = LookAsync(run, stop.Token);
        await run.CommitAsync("main.yaml", WithShards(3), cancellationToken);
        await run.ConvergedAsync(3, cancellationToken);
        await run.UntilAsync(
            "its share in each shard",
            async token =>
                (await OfAsync(run, 1, token)).Count > 0
                && (await OfAsync(run, 2, token)).Count > 0
                && (await OfAsync(run, 0, token)).Count < Targets.Length,
            cancellationToken
        );

        await run.CommitAsync("main.yaml", WithShards(1), cancellationToken);
        await run.UntilAsync(
            "all targets in the first shard again",
            async token =>
                (await OfAsync(run, 0, token)).Count == Targets.Length
                && (await OfAsync(run, 1, token)).Count == 0
                && (await OfAsync(run, 2, token)).Count == 0,
            cancellationToken
        );
        await run.UntilStatusAsync(
            "converged with one shard",
            text =>
                text.Contains("phase: Converged", StringComparison.Ordinal)
                && text.Contains("desired: 1 replica,", StringComparison.Ordinal),
            cancellationToken
        );
        await stop.CancelAsync();
        var seen = await looks;

        var unscraped = seen.Sum(look => Targets.Length - look.Count);
        var twice = seen.Sum(look => look.Count(target => target.Count() > 1));
        output.WriteLine(
            $"resharding 1 to 3 to 1: {seen.Count} looks at {Targets.Length} targets, unscraped {unscraped}, scraped twice {twice}"
        );
        output.WriteLine(string.Join(", ", seen.Select(look => $"{look.Count}+{look.Count(target => target.Count() > 1)}")));
        Assert.True(seen.Count > 10, "it was hardly looked at");
        Assert.Equal(0, unscraped);

        // The samples that the second shard collected must still be queryable.
        var kept = await run.QueryAsync(
            "prometheus-main-shard-1-0",
            $"/api/v1/query?query=count(count_over_time(up%7Bjob%3D%22{Uri.EscapeDataString(Job)}%22%7D%5B5m%5D))",
            cancellationToken
        );
        Assert.NotEqual(0, kept.GetProperty("result").GetArrayLength());
        await run.AgreesWithTheModelAsync(cancellationToken);
    }

    [Fact]
    public async Task Removed_shard_is_retained_for_its_period_and_returns_with_its_history()
    {
        const string removed = "prometheus-main-shard-1-0";
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var run = await PrometheusRun.StartAsync(cancellationToken);
        await run.CommitAsync("loopback.yaml", Loopback, cancellationToken);
        await run.CommitAsync("main.yaml", WithShards(2), cancellationToken);
        await run.ConvergedAsync(2, cancellationToken);
        await run.UntilAsync("history", token => HasAsync(TimeProvider.System.GetUtcNow(), token), cancellationToken);
        var then = TimeProvider.System.GetUtcNow();

        const string policy = "  shardRetentionPolicy: {whenScaled: Retain, retain: {retentionPeriod: 20s}}";
        await run.CommitAsync("main.yaml", $"{WithShards(1)}\n{policy}", cancellationToken);
        await run.UntilAsync("that it lets go", async token => (await OfAsync(run, 1, token)).Count == 0, cancellationToken);
        Assert.True(await HasAsync(then, cancellationToken), "it does not answer any more");
        await run.UntilAsync("its end", async token => await run.AddressAsync(removed, token) is null, cancellationToken);
        await run.ConvergedAsync(1, cancellationToken);

        await run.CommitAsync("main.yaml", $"{WithShards(2)}\n{policy}", cancellationToken);
        await run.ConvergedAsync(2, cancellationToken);
        Assert.True(await HasAsync(then, cancellationToken), "its history is gone");
        await run.AgreesWithTheModelAsync(cancellationToken);

        async Task<bool> HasAsync(DateTimeOffset at, CancellationToken cancellationToken) =>
            (
                await run.QueryAsync(
                    removed,
                    string.Create(CultureInfo.InvariantCulture, $"/api/v1/query?query=up&time={at.ToUnixTimeSeconds()}"),
                    cancellationToken
                )
            )
                .GetProperty("result")
                .GetArrayLength() > 0;
    }

    /// <summary>Records which shards have each target, about once per second, until the token is canceled.</summary>
    private static async Task<List<ILookup<string, int>>> LookAsync(PrometheusRun run, CancellationToken cancellationToken)
    {
        var looks = new List<ILookup<string, int>>();
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1));
        try
        {
            while (await timer.WaitForNextTickAsync(cancellationToken))
            {
                // Query the shards concurrently, because a target could move between sequential queries.
                var shards = await Task.WhenAll(
                    Enumerable
                        .Range(0, 3)
                        .Select(async shard => (await OfAsync(run, shard, cancellationToken)).Select(target => (target, shard)))
                );
                looks.Add(shards.SelectMany(targets => targets).ToLookup(entry => entry.target, entry => entry.shard));
            }
        }
        catch (OperationCanceledException)
        {
            // Cancellation is the normal way to stop polling.
        }

        return looks;
    }

    /// <summary>Returns a shard's targets, or an empty list if the shard does not exist or does not respond.</summary>
    private static async Task<IReadOnlyList<string>> OfAsync(PrometheusRun run, int shard, CancellationToken cancellationToken)
    {
        var pod = shard == 0 ? "prometheus-main-0" : $"prometheus-main-shard-{shard}-0";
        return await run.AddressAsync(pod, cancellationToken) is not { } address
            ? []
            : [.. (await run.TargetsAsync(address, Job, cancellationToken)).Select(url => new Uri(url).Authority)];
    }

    private static string WithShards(int shards) => WritePrometheus(Binaries.Prometheus(Binaries.Newest), more: $"  shards: {shards}");
}
