namespace GitOpsOperator.Monitoring.Steps;

public abstract partial record ServerStep
{
    /// <summary>Records that a change is on hold, so that the hold survives an operator restart.</summary>
    public sealed record HoldBack(HeldChange Held) : ServerStep
    {
        public override StepDescription Describe(ServersLive liveBefore) =>
            DescribeMinorStep(liveBefore, $"hold back the change that was reviewed in {Held.Reviewed.ReviewedIn}");

        public override Task<StepOutcome> ExecuteAsync(ServerExecution execution, CancellationToken cancellationToken) =>
            execution.StoreStateAsync(execution.Live with { HeldChange = Held }, cancellationToken);

        public override ServersLive ApplyTo(ServersLive live, ServerModel model) => live with { HeldChange = Held };
    }
}
