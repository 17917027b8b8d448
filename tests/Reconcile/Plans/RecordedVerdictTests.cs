using GitOpsOperator.TestKit.ModelChecks;

namespace GitOpsOperator.Reconcile.Tests.Plans;

/// <summary>
/// Each test case is a short recording with one reconcile pass on each line, in the format <c>commit | decision | planned stop</c>.
/// </summary>
public sealed class RecordedVerdictTests
{
    [Theory]
    [InlineData("a | step: add |", "a | converged |")]
    [InlineData("a | step: add |", "a | blocked [maintenance-window] |")]
    [InlineData("a | step: add |", "b | refused [storage-change] | storage-change")]
    [InlineData("a | step: add |", "a | fault |", "a | refused [storage-change] |")]
    [InlineData("a | step: add |", "a | converged |", "a | refused [storage-change] |")]
    [InlineData("a | step: add | needs-approval", "b | step: remove |", "b | converged |")]
    [InlineData("a | step: add | volume-full", "a | blocked [volume-full] |", "a | converged |")]
    [InlineData("a | step: add | waiting for a deletion", "a | waiting for a deletion |", "a | converged |")]
    [InlineData("a | step: add | waiting for a volume", "a | fault |", "a | converged |")]
    public void Verdict_that_an_intervention_can_explain_is_not_flagged(params string[] passes) => Assert.Empty(Broken(passes));

    [Theory]
    [InlineData("a | step: grow | waiting for a volume", "a | converged |")]
    [InlineData("a | converged |", "b | step: restart | older-history", "b | waiting for a pod |", "b | converged |")]
    [InlineData("a | step: add |", "a | refused [storage-change] |")]
    public void Verdict_that_contradicts_the_outcome_is_flagged(params string[] passes) => Assert.Single(Broken(passes));

    private static IEnumerable<string> Broken(string[] passes) =>
        new PlanAdherenceChecker(passes.Select(pass => Read(pass.Split('|', StringSplitOptions.TrimEntries)))).Broken;

    private static PlannedPass Read(string[] parts) =>
        new(default, "toy/default/one", parts[0])
        {
            HasConverged = parts[1] == "converged",
            IsUnforeseen = parts[1] == "fault",
            Verdict = new(parts[0], parts[1], () => Stop(parts[2])) { NeedsCommit = parts[1] == "refused [storage-change]" },
        };

    private static Blocker? Stop(string text)
    {
        if (text.Length == 0)
        {
            return null;
        }

        var rule = text.StartsWith("waiting for ", StringComparison.Ordinal) ? ReconcileBlockers.Waiting : new BlockerRule(text);
        return new(rule, text, "No action is needed");
    }
}
