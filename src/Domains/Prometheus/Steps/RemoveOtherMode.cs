using GitOpsOperator.Monitoring.Steps;
using GitOpsOperator.Monitoring.Steps.Execution;
using GitOpsOperator.Reconcile.Decisions.Steps;

namespace GitOpsOperator.Domains.Prometheus.Steps;

public static partial class PrometheusStep
{
    /// <summary>Deletes the workload and pods that ran the agents before <c>spec.mode</c> changed.</summary>
    public sealed record RemoveOtherMode(OtherModeLive Other) : ServerStep
    {
        public override StepDescription Describe(ServersLive liveBefore) =>
            new()
            {
                Symbol = StepSymbol.Remove,
                Subject = Other.Name,
                Sentence = $"delete {Other.Kind} {Other.Name} and its pods, because the new agents have discovered their targets",
                ClientImpact = ClientImpact.NoneBecause("the new agents scrape the same targets"),
                Risk = RiskClass.None,
                Undo = "revert spec.mode",
                IsMinor = false,
                IsDisruptive = true,
            };

        public override async Task<StepOutcome> ExecuteAsync(ServerExecution execution, CancellationToken cancellationToken)
        {
            var objects = execution.Objects;
            var key = execution.GetKey(Other.Name);
            var owner = execution.Desired.Owner;
            if (Other.Kind == NodeSet.Kind)
            {
                await objects.DeleteAsync(objects.Kinds.DaemonSets, key, owner, Other.Uid, cancellationToken);
            }
            else
            {
                await objects.DeleteAsync(objects.Kinds.StatefulSets, key, owner, Other.Uid, cancellationToken);
            }
            return Done;
        }

        public override ServersLive ApplyTo(ServersLive live, ServerModel model) =>
            (PrometheusLive)live with
            {
                OtherMode = live.OtherMode.Remove(Other),
            };
    }
}
