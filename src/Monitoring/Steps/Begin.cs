namespace GitOpsOperator.Monitoring.Steps;

public abstract partial record ServerStep
{
    /// <summary>
    /// Records the start of a rollout by clearing the stored hash of the last applied manifest. If the hash were kept and a user reverted
    /// the commit, the operator would wrongly assume that the restored manifest is already applied.
    /// </summary>
    public sealed record Begin : ServerStep
    {
        public override StepDescription Describe(ServersLive liveBefore) =>
            DescribeMinorStep(liveBefore, "record the start of a new rollout");

        public override Task<StepOutcome> ExecuteAsync(ServerExecution execution, CancellationToken cancellationToken) =>
            execution.StoreStateAsync(MarkStarted(execution.Live), cancellationToken);

        public override ServersLive ApplyTo(ServersLive live, ServerModel model) => MarkStarted(live);

        private static ServersLive MarkStarted(ServersLive live) => live with { ReachedHash = null, HeldChange = null };
    }
}
