namespace GitOpsOperator.Monitoring.Steps;

public abstract partial record ServerStep
{
    public sealed record Reject(RejectedFiles Rejected) : ServerStep
    {
        public override StepDescription Describe(ServersLive liveBefore) =>
            DescribeMinorStep(liveBefore, $"record that configuration {Rejected.Digest} was rejected: {Rejected.Error}");

        public override Task<StepOutcome> ExecuteAsync(ServerExecution execution, CancellationToken cancellationToken)
        {
            var datedRejection = Rejected with { RejectedAt = execution.Time.GetUtcNow() };
            return execution.StoreStateAsync(execution.Live with { Rejected = datedRejection }, cancellationToken);
        }

        public override ServersLive ApplyTo(ServersLive live, ServerModel model) => live with { Rejected = Rejected };
    }
}
