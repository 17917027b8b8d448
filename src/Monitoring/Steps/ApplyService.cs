namespace GitOpsOperator.Monitoring.Steps;

public abstract partial record ServerStep
{
    public sealed record ApplyService : ServerStep
    {
        public override StepDescription Describe(ServersLive liveBefore) =>
            DescribeMinorStep(liveBefore, $"apply Service {liveBefore.Names.GoverningService}");

        public override async Task<StepOutcome> ExecuteAsync(ServerExecution execution, CancellationToken cancellationToken)
        {
            await execution.ApplyAsync(execution.Objects.Kinds.Services, execution.Rendering.GoverningService, cancellationToken);
            return Done;
        }

        public override ServersLive ApplyTo(ServersLive live, ServerModel model) =>
            live with
            {
                ServiceHash = model.Compare(live).Pods.ServiceHash,
            };
    }
}
