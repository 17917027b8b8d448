using GitOpsOperator.Reconcile.Steps;
using GitOpsOperator.Servers.Live;

namespace GitOpsOperator.Servers.Steps;

public abstract partial record ServerStep
{
    /// <summary>Records which selected resources keep their last known good version after a server rejected the configuration.</summary>
    /// <param name="Why">The description that is shown to users.</param>
    public sealed record Suspect(SuspectResources Parts, string Why) : ServerStep
    {
        public override StepDescription Describe(ServersLive before) => Note(before, Why);

        public override Task<StepOutcome> ExecuteAsync(ServerExecution execution, CancellationToken cancellationToken)
        {
            var now = execution.Time.GetUtcNow();
            var known = execution.Live.Suspects.ByName;
            var dated = Parts.ByName.Where(part => known.GetValueOrDefault(part.Key) != part.Value);
            return execution.RememberAsync(
                execution.Live with
                {
                    Suspects = Parts.With(dated.Select(part => KeyValuePair.Create(part.Key, part.Value with { At = now }))),
                },
                cancellationToken
            );
        }

        public override ServersLive ApplyTo(ServersLive live, ServerModel model) => live with { Suspects = Parts };
    }
}
