using GitOpsOperator.Reconcile.Engine.Loop;
using NumberPass = GitOpsOperator.Reconcile.Engine.Loop.Pass<
    GitOpsOperator.Reconcile.Tests.NumberDesired,
    GitOpsOperator.Reconcile.Tests.NumberLive,
    GitOpsOperator.Reconcile.Tests.NumberStep
>;

namespace GitOpsOperator.Reconcile.Tests.Engine;

public sealed class RemainingStepsTests
{
    private static readonly NumberLive Live = new(0);

    private readonly PassTarget<NumberDesired> _target = new(new("3", "commit"), holdReason: null);
    private readonly RemainingSteps<NumberDesired, NumberLive, NumberStep> _remaining = new();

    [Fact]
    public void Step_matches_the_plan_regardless_of_its_wording()
    {
        _remaining.TrackPlanAndListMajorSteps(
            Waiting(WaitKind.PodStart, "a pod"),
            [PlannedStep.FromStep(CreateStep("a"), Live, []) with { Sentence = "reworded" }]
        );

        Assert.Equal("reworded", Continue(Done("a")));
    }

    [Fact]
    public void Planned_steps_shorten_the_list_without_a_new_plan()
    {
        Begin(Done("a"), "a", "b", "c");

        Assert.Equal("b c", Continue(Done("b") with { Outcome = new StepOutcome.NotYet("busy") }));
        Assert.Equal("b c", Continue(Done("b")));
        Assert.Equal("c", Continue(Done("c")));
    }

    [Fact]
    public void Only_a_repeated_wait_keeps_the_plan()
    {
        Begin(Waiting(WaitKind.PodStart, "a pod"), "a", "b");

        Assert.Equal("a b", Continue(Waiting(WaitKind.PodStart, "a pod")));
        Assert.Null(Continue(Waiting(WaitKind.Stability, "a leader")));
    }

    [Fact]
    public void Reworded_wait_keeps_the_plan()
    {
        Begin(Waiting(WaitKind.PodStart, "a pod (30s left)"), "a", "b");

        Assert.Equal("a b", Continue(Waiting(WaitKind.PodStart, "the pod to start (20s left)")));
    }

    [Fact]
    public void Deviation_from_the_plan_requires_a_new_plan()
    {
        NumberPass[] deviations =
        [
            Done("repair"),
            Waiting(WaitKind.PodStart, "a pod"),
            Done("b") with
            {
                Target = new(new("5", "newer commit"), holdReason: null),
            },
            Done("b") with
            {
                PostponedStep = new("restart"),
            },
        ];
        foreach (var deviation in deviations)
        {
            Begin(Done("a"), "a", "b");

            Assert.Null(Continue(deviation));
            Assert.Null(Continue(Done("b")));
        }
    }

    private static NumberStep CreateStep(string subject) => new(Sentence: subject) { Subject = subject };

    private void Begin(NumberPass pass, params string[] steps) =>
        _remaining.TrackPlanAndListMajorSteps(pass, [.. steps.Select(step => PlannedStep.FromStep(CreateStep(step), Live, []))]);

    private string? Continue(NumberPass pass) => _remaining.AdvancePlan(pass) is { } steps ? string.Join(' ', steps) : null;

    private NumberPass Done(string step) =>
        new(_target, 0, Live, new Decision<NumberStep>.Act(CreateStep(step)))
        {
            Planner = null!,
            Choice = null!,
            Observed = Live,
            Outcome = new StepOutcome.Done(),
        };

    private NumberPass Waiting(WaitKind kind, string expected) =>
        new(_target, 0, Live, new Decision<NumberStep>.Progress(kind, expected))
        {
            Planner = null!,
            Choice = null!,
            Observed = Live,
        };
}
