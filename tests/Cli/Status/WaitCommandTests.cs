using System.Collections.Concurrent;
using System.Globalization;
using GitOpsOperator.Operator.Requests;
using GitOpsOperator.OperatorKit.Page;
using GitOpsOperator.Reconcile.Plans;
using HttpResults = Microsoft.AspNetCore.Http.Results;

namespace GitOpsOperator.Cli.Tests.Status;

/// <summary>Tests <c>wait</c> immediately after a push, while the operator's status is still stale.</summary>
[Tier(Tier.Long)]
public sealed class WaitCommandTests
{
    /// <summary>An operator with one cluster that has converged at the previous commit.</summary>
    private readonly PageSample _sample = new(healthy: 0);

    public WaitCommandTests() => _sample.Add("platform", PageSample.Converged("team-000", 0));

    [Fact]
    public async Task Wait_retries_until_a_slow_poll_completes()
    {
        var waited = new ConcurrentQueue<int>();
        await using var page = await ServedPage.StartPollingAsync(_sample, request =>
        {
            waited.Enqueue(int.Parse(request.Query[PollRoutes.WaitedParameter]!, CultureInfo.InvariantCulture));
            if (waited.Count < 3)
            {
                return HttpResults.Accepted();
            }

            _sample.Add(
                "platform",
                PageSample.Converged("team-000", 0) with
                {
                    Skipped = [SkippedResource.Create("rules.yaml:1", "PrometheusRule a/b", "bad expression")],
                }
            );
            return HttpResults.Ok();
        });

        var (code, text) = await WaitAsync(page, "1m");

        Assert.Equal(4, code);
        Assert.Contains("PrometheusRule a/b is skipped", text, StringComparison.Ordinal);
        Assert.Equal(waited.Order(), waited);
        Assert.True(waited.Last() > 0);
    }

    [Fact]
    public async Task Wait_does_not_succeed_on_a_status_from_before_the_poll()
    {
        await using var page = await ServedPage.StartPollingAsync(_sample, _ => HttpResults.Accepted());

        var (code, text) = await WaitAsync(page, "1s");

        Assert.Equal(3, code);
        Assert.Contains("etcd/team-000: the operator is still polling its sources (timed out after", text, StringComparison.Ordinal);
    }

    [Theory]
    [Tier(Tier.Test)]
    [InlineData("etcd/team-001", "etcd/team-002")]
    [InlineData("etcd/team-002", "etcd/team-001")]
    public async Task Wait_for_several_clusters_reports_each_one_and_returns_the_worst_result(string second, string third)
    {
        var skipped = SkippedResource.Create("rules.yaml:1", "PrometheusRule a/b", "bad expression");
        _sample.Add("platform", PageSample.Converged("team-001", 1) with { Skipped = [skipped] });
        _sample.Add("platform", PageSample.Converged("team-002", 2));
        await using var page = await ServedPage.StartPollingAsync(_sample, _ => HttpResults.Ok());

        var (code, text) = await WaitAsync(page, "1m", second, third);

        Assert.Equal(4, code);
        Assert.All(["etcd/team-000", second, third], cluster => Assert.Contains($"{cluster}: ", text, StringComparison.Ordinal));
    }

    private static async Task<(int Code, string Text)> WaitAsync(ServedPage page, string timeout, params string[] moreClusters)
    {
        var result = await Programs.RunAsync(
            Path.Combine(AppContext.BaseDirectory, "gitops-operator"),
            ["wait", "etcd/team-000", .. moreClusters, "--server", $"{page.Address}", "--timeout", timeout],
            "",
            TestContext.Current.CancellationToken
        );
        return (result.Code, result.Text);
    }
}
