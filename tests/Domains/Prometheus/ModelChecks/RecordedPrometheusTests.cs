using GitOpsOperator.Monitoring.Planning;
using GitOpsOperator.Reconcile.Engine.Loop.Recording;
using GitOpsOperator.TestKit.ModelChecks;
using GitOpsOperator.TestKit.Servers;

namespace GitOpsOperator.Domains.Prometheus.Tests.ModelChecks;

/// <summary>
/// Verifies that a recording that follows the model is accepted, and that each deviation is reported. The end-to-end tests check real
/// recordings.
/// </summary>
public sealed class RecordedPrometheusTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Recorded_run_that_follows_the_model_has_no_disagreements()
    {
        var run = await KeptAsync(await PassesAsync(_ => false));

        Assert.Empty(run.Disagreements());
        Assert.True(run.Transitions > 10, $"{run.Transitions}");
    }

    [Theory]
    [InlineData("ApplyShard", "0 StatefulSet is '")]
    [InlineData("Publish", "0 configuration is '")]
    [InlineData("Confirm", "confirmed is '")]
    [InlineData("Begin", "reached, which was '")]
    public async Task Recorded_run_with_an_unexplained_step_reports_a_disagreement(string skipped, string named)
    {
        var run = await KeptAsync(await PassesAsync(step => step.GetType().Name == skipped));

        Assert.Contains(run.Disagreements(), disagreement => disagreement.Contains(named, StringComparison.Ordinal));
    }

    /// <summary>Records the passes that create a Prometheus and then upgrade it to another version.</summary>
    /// <param name="skipped">Selects the steps whose passes are omitted from the recording.</param>
    private static async Task<List<RecordedPass<ServerFacts>>> PassesAsync(Func<ServerStep, bool> skipped)
    {
        var passes = new List<RecordedPass<ServerFacts>>();
        var first = PrometheusTestStates.Desired();
        var live = Go(first, await PrometheusTestStates.Nothing(first).SeenByAsync(first));
        var second = PrometheusTestStates.Desired("version: v3.6.0\nscrapeInterval: 10s");
        Go(second, await live.SeenByAsync(second));
        return passes;

        PrometheusLive Go(PrometheusDesired desired, PrometheusLive live)
        {
            var model = new PrometheusModel(desired, PrometheusTestStates.Hashes);
            while (true)
            {
                var decision = PrometheusPlanner.DecideNext(desired, live);
                var act = decision as Decision<ServerStep>.Act;
                if (act is null || !skipped(act.Step))
                {
                    passes.Add(
                        new(
                            default,
                            desired.Cluster.ToString(),
                            decision.ToString() ?? "",
                            PrometheusForecast.CaptureFacts(desired, live, decision)
                        )
                    );
                }

                var next = act is null ? model.Advance(live) : model.Apply(live, act.Step);
                if (ReferenceEquals(next, live))
                {
                    return live;
                }

                live = next;
            }
        }
    }

    private static Task<RecordedPrometheus> KeptAsync(List<RecordedPass<ServerFacts>> passes) =>
        RecordingFile.KeptAsync(new("prometheus", "monitoring", "main"), passes, file => RecordedPrometheus.ReadAsync(file, Token));
}
