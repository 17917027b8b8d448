using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Engine.Loop.Recording;
using GitOpsOperator.TestKit.ModelChecks;
using GitOpsOperator.TestKit.Servers;

namespace GitOpsOperator.TestKit.Runs;

/// <summary>Checks the recorded passes over Prometheus and Alertmanager against their plans and the model.</summary>
/// <param name="recording">The path of the operator's recording.</param>
internal sealed class MonitoringRecordingAudit(string recording)
{
    private static readonly string[] Domains = ["prometheus", "prometheusagent", "alertmanager"];

    private static readonly string[] Refusals = ["roll-back", "refused-by-server", "start-again"];

    /// <summary>
    /// Prefixes of the decisions that follow from the manifest and the existing objects, so that a plan must predict them.
    /// </summary>
    private static readonly string[] PredictableStops = ["storage-change: refused ", "needs-approval: blocked "];

    /// <summary>Prefixes of the steps that only record an event. The audit does not compare these steps with the plan.</summary>
    private static readonly string[] IgnoredSteps = ["record that ", "record the start of ", "mark the approval as used"];

    /// <summary>
    /// Asserts that the model agrees with the recording. This holds only if the test has not changed the operator's objects.
    /// </summary>
    public async Task AssertModelAgreesAsync(CancellationToken cancellationToken)
    {
        var recorded = await RecordedPrometheus.ReadAsync(recording, cancellationToken);
        var disagreements = recorded.Disagreements().ToList();
        TestContext.Current.TestOutputHelper?.WriteLine($"replayed in the model: {recorded.Transitions} transitions");
        Assert.True(recorded.Transitions > 0, "nothing was recorded");
        Assert.True(disagreements.Count == 0, string.Join('\n', disagreements.Take(20)));
    }

    /// <summary>Asserts that the operator carried out the plans that it showed.</summary>
    public async Task AssertPlansKeptAsync(CancellationToken cancellationToken)
    {
        var passes = new List<RecordedPass<PlannedFacts>>();
        foreach (var domain in Domains)
        {
            passes.AddRange(await RecordingFile.ReadAsync<PlannedFacts>(recording, domain, cancellationToken));
        }

        Assert.True(passes.Count > 0, "nothing was recorded");
        var plans = new PlanAdherenceChecker(passes.Select(ToPlannedPass));
        Assert.True(plans.Broken.Count == 0, string.Join('\n', plans.Broken));
    }

    private static PlannedPass ToPlannedPass(RecordedPass<PlannedFacts> pass)
    {
        var planned = PlannedPass.From(pass, pass.Facts.Plan, step => !IsIgnored(step));
        return planned with
        {
            IsUnforeseen = IsRefusal(pass),
            Verdict = new(pass.Facts.Plan.Change, pass.Decision, () => pass.Facts.PlanStop)
            {
                NeedsCommit = PredictableStops.Any(stop => pass.Decision.StartsWith(stop, StringComparison.Ordinal)),
            },
            Plan = () => planned.Plan!().Select(MarkUnordered),
            Step = planned.Step is { } decided ? MarkUnordered(decided) : null,
        };
    }

    private static bool IsIgnored(string step) => IgnoredSteps.Any(prefix => step.StartsWith(prefix, StringComparison.Ordinal));

    /// <summary>A shard gets its PodDisruptionBudget when its first pod exists, which can happen between any two steps.</summary>
    private static DecidedStep MarkUnordered(DecidedStep step) =>
        step with
        {
            IsBookkeeping = step.Sentence.StartsWith("apply PodDisruptionBudget ", StringComparison.Ordinal),
        };

    /// <summary>Every plan assumes that a running server accepts the configuration that promtool or amtool has accepted.</summary>
    private static bool IsRefusal(RecordedPass<PlannedFacts> pass) =>
        Refusals.Any(rule => pass.Decision.StartsWith($"{rule}: ", StringComparison.Ordinal));

    /// <summary>The part of a recorded pass that all domains share.</summary>
    private sealed record PlannedFacts(RecordedPlan Plan, Blocker? PlanStop);
}
