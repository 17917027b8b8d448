using GitOpsOperator.Monitoring.Live;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Monitoring.Steps;

public abstract partial record ServerStep
{
    /// <summary>Records which selected resources keep their last known good version after a server rejected the configuration.</summary>
    public sealed record Suspect(SuspectResources Resources, string Description) : ServerStep
    {
        public override StepDescription Describe(ServersLive before) => DescribeMinorStep(before, Description);

        public override Task<StepOutcome> ExecuteAsync(ServerExecution execution, CancellationToken cancellationToken)
        {
            var now = execution.Time.GetUtcNow();
            var storedSuspects = execution.Live.Suspects.ByName;
            var newSuspects = Resources.ByName.Where(suspect => storedSuspects.GetValueOrDefault(suspect.Key) != suspect.Value);
            var datedSuspects = newSuspects.Select(suspect => KeyValuePair.Create(suspect.Key, suspect.Value with { RejectedAt = now }));
            return execution.StoreAsync(execution.Live with { Suspects = Resources.With(datedSuspects) }, cancellationToken);
        }

        public override ServersLive ApplyTo(ServersLive live, ServerModel model) => live with { Suspects = Resources };
    }
}
