using GitOpsOperator.Operator.Outputs.StatusBranch;
using static GitOpsOperator.EndToEnd.Tests.Prometheus.AgentRunHelpers;

namespace GitOpsOperator.EndToEnd.Tests.Prometheus;

/// <summary>Changes an agent while its remote storage is down, and queries that storage for the samples of the outage.</summary>
public sealed class UnsentSampleOutageTests
{
    private const string Volume = "  storage: {volumeClaimTemplate: {spec: {resources: {requests: {storage: 1Gi}}}}}";
    private const string Selector = "  podMonitorSelector: {}";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Samples_survive_an_operator_restart_and_a_changed_queue()
    {
        await using var run = await PrometheusRun.StartAsync(Token);
        await run.CommitAsync("main.yaml", $"{Store}\n{Volume}", Token);
        await run.CommitAsync("agents.yaml", AgentMonitor, Token);
        await run.CommitAsync("edge.yaml", Agent(Selector), Token);
        await run.ConvergedAsync(1, Token);
        await run.UntilAsync("samples of the agent", token => HasSentAsync(run, token), Token);

        await run.CommitAsync("main.yaml", $"{Store}\n{Volume}\n  replicas: 0", Token);
        await run.UntilFileAsync(Status, "failing writes", text => StatusFiles.ParseReport(text)?.Degradation is not null, Token);
        var outageTime = TimeProvider.System.GetUtcNow().ToUnixTimeSeconds();

        await run.KillOperatorAsync();
        await run.CommitAsync("edge.yaml", Agent($"    queueConfig: {{maxShards: 9}}\n{Selector}\n  logLevel: warn"), Token);
        run.StartOperator();
        await run.UntilFileAsync(Status, "a held change", text => StatusFiles.ParseReport(text)?.Blocker?.Rule == "needs-approval", Token);

        await run.CommitAsync("main.yaml", $"{Store}\n{Volume}", Token);
        await ConvergedAsync(run, 1, Token);

        var flags = await run.QueryAsync("prom-agent-edge-0", "/api/v1/status/flags", Token);
        Assert.Equal("warn", flags.GetProperty("log.level").GetString());
        var samples = await run.QueryAsync(
            "prometheus-main-0",
            $"/api/v1/query?query=count_over_time(up%5B20s%5D)&time={outageTime}",
            Token
        );
        Assert.Equal("10", Assert.Single(samples.GetProperty("result").EnumerateArray()).GetProperty("value")[1].GetString());
    }
}
