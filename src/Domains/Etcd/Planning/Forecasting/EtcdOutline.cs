using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>Summarizes a plan. Consecutive steps that make the same change to several members become one line.</summary>
internal static class EtcdOutline
{
    private enum StepKind
    {
        Restart,
        Add,
        Remove,
        Replace,
        Other,
    }

    /// <param name="actions">The executable step for each planned step, in the same order.</param>
    public static ImmutableArray<string> Summarize(ImmutableArray<PlannedStep> steps, ImmutableArray<EtcdStep> actions)
    {
        var lines = ImmutableArray.CreateBuilder<string>();
        var majorSteps = steps.Zip(actions).Where(step => !step.First.Minor).ToArray();
        for (var index = 0; index < majorSteps.Length; )
        {
            var kind = ClassifyStep(majorSteps, index);
            var length = 1;
            while (kind != StepKind.Other && index + length < majorSteps.Length && ClassifyStep(majorSteps, index + length) == kind)
            {
                length++;
            }

            lines.Add(DescribeGroup(kind, majorSteps[index..(index + length)]));
            index += length;
        }

        return lines.ToImmutable();
    }

    /// <summary>
    /// Classifies a step for the summary. A leadership transfer only prepares for the next step, so the two steps are grouped together.
    /// </summary>
    private static StepKind ClassifyStep((PlannedStep Planned, EtcdStep Step)[] steps, int index) =>
        steps[index].Step switch
        {
            EtcdStep.MoveLeader when index + 1 < steps.Length => ClassifyStep(steps, index + 1),
            EtcdStep.UpdateMember => StepKind.Restart,
            EtcdStep.AddLearner or EtcdStep.PromoteLearner or EtcdStep.RemoveMember or EtcdStep.DeleteClaim when IsReplacement(steps) =>
                StepKind.Replace,
            EtcdStep.AddLearner or EtcdStep.PromoteLearner => StepKind.Add,
            EtcdStep.RemoveMember or EtcdStep.DeleteClaim => StepKind.Remove,
            _ => StepKind.Other,
        };

    private static bool IsReplacement((PlannedStep Planned, EtcdStep Step)[] steps) =>
        steps.Count(step => step.Step is EtcdStep.AddLearner) == steps.Count(step => step.Step is EtcdStep.RemoveMember)
        && !steps.Any(step => step.Planned.Risk == RiskClass.Data);

    private static string DescribeGroup(StepKind kind, (PlannedStep Planned, EtcdStep Step)[] steps)
    {
        var restarts = steps.Count(step => step.Step is EtcdStep.UpdateMember);
        var members = steps.Select(step => step.Step).OfType<EtcdStep.UpdateMember>().DistinctBy(update => update.Index).Count();
        var additions = steps.Count(step => step.Step is EtcdStep.AddLearner);
        var removals = steps.Count(step => step.Step is EtcdStep.RemoveMember);
        var irreversibleSteps = steps.Select(step => step.Planned).Where(step => !step.Reversible);
        var irreversibleNote = irreversibleSteps.FirstOrDefault() is { } first ? $". One step cannot be undone: {first.Sentence}" : "";
        return kind switch
        {
            StepKind.Restart when members > 1 => $"restart {members} members one at a time"
                + (restarts > members ? $" ({restarts} restarts)" : "")
                + (steps.Any(step => step.Step is EtcdStep.MoveLeader) ? ", ending with the leader" : "")
                + irreversibleNote,
            StepKind.Replace when additions > 1 && additions == removals => $"replace {additions} members one at a time, and keep all keys",
            StepKind.Add when additions > 1 => $"add {additions} members one at a time, each as a learner until it has caught up",
            StepKind.Remove when removals > 1 => $"remove {removals} members one at a time"
                + (steps.Any(step => step.Step is EtcdStep.DeleteClaim) ? " and delete their volumes" : ""),
            _ => string.Join(", then ", steps.Select(step => step.Planned.Sentence)),
        };
    }
}
