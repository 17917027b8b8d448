using GitOpsOperator.Reconcile.Members.Volumes;
using GitOpsOperator.Reconcile.Members.Writes;

namespace GitOpsOperator.Monitoring.Steps;

public abstract partial record ServerStep
{
    public static implicit operator ServerStep(MemberStep step) => new Common(step);

    /// <summary>A step of the member layer, whose <c>Index</c> is that of a shard.</summary>
    public sealed record Common(MemberStep Step) : ServerStep, IWrappedStep
    {
        object IWrappedStep.Step => Step;

        public override StepDescription Describe(ServersLive liveBefore) =>
            Step is OrphanStatefulSet orphan
                ? orphan.Describe() with
                {
                    ClientImpact = WithRepairNote(DescribeKeptPods(liveBefore, orphan.Index)),
                }
                : Step.Describe();

        public override async Task<StepOutcome> ExecuteAsync(ServerExecution execution, CancellationToken cancellationToken)
        {
            await new ServerWriteExecutor(execution).SendAsync(Step.ListWrites(), cancellationToken);
            return Done;
        }

        public override ServersLive ApplyTo(ServersLive live, ServerModel model) =>
            Step.ListWrites().Aggregate(live, (liveBefore, write) => WritePrediction.Predict(liveBefore, write, model));
    }
}
