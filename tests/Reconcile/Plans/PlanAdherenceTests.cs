using GitOpsOperator.Reconcile.Engine.Loop.Recording;
using GitOpsOperator.TestKit.ModelChecks;

namespace GitOpsOperator.Reconcile.Tests.Plans;

/// <summary>
/// Each test case is a short recording with one reconcile pass on each line, in the format <c>change | decision | planned steps</c>.
/// </summary>
public sealed class PlanAdherenceTests
{
    [Theory]
    [InlineData(
        "a | grow: step: add | add, promote",
        "a | grow: step: add | add, promote",
        "a | grow: step: promote | promote",
        "a | converged: nothing |"
    )]
    [InlineData("a | converged: nothing |", "b | grow: step: add | add", "b | converged: nothing |")]
    [InlineData("a | grow: step: add | add, promote", "b | shrink: step: remove | remove", "b | converged: nothing |")]
    [InlineData("a | grow: step: add | add, promote", "a | waits: waits for a pod | promote")]
    [InlineData("a | grow: step: add | add, note, promote", "a | lost: waits | add", "a | repair: step: remove | remove")]
    [InlineData(
        "a | grow: step: add | add, promote",
        "a | grow: step: note | promote",
        "a | grow: step: promote | promote",
        "a | converged: nothing |"
    )]
    public void Steps_that_follow_the_plan_are_not_flagged(params string[] passes) => Assert.Empty(Broken(passes));

    [Theory]
    [InlineData("a | grow: step: add | add, restart", "a | converged: nothing |")]
    [InlineData("a | grow: step: add | add", "a | grow: step: restart | restart", "a | converged: nothing |")]
    [InlineData("a | grow: step: add | restart, add", "a | grow: step: restart | restart", "a | converged: nothing |")]
    [InlineData("a | grow: step: add | restart, add", "b | converged: nothing |")]
    [InlineData("a | converged: nothing | restart")]
    public void Deviation_from_the_plan_is_flagged(params string[] passes) => Assert.Single(Broken(passes));

    private static IEnumerable<string> Broken(string[] passes) =>
        new PlanAdherenceChecker(passes.Select(pass => Read(pass.Split('|', StringSplitOptions.TrimEntries)))).Broken;

    private static PlannedPass Read(string[] parts)
    {
        var plan = new RecordedPlan(parts[0], [.. parts[2].Split(", ", StringSplitOptions.RemoveEmptyEntries)]);
        return PlannedPass.From(new RecordedPass<RecordedPlan>(default, "toy/default/one", parts[1], plan), plan, step =>
            step != "note"
        ) with
        {
            IsUnforeseen = parts[1].StartsWith("lost: ", StringComparison.Ordinal),
        };
    }
}
