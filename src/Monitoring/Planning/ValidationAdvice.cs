using GitOpsOperator.Monitoring.Steps;
using GitOpsOperator.Reconcile.Checking;

namespace GitOpsOperator.Monitoring.Planning;

/// <summary>States in a plan what promtool or amtool has shown about the configuration, and what remains untested.</summary>
internal static class ValidationAdvice
{
    public static IEnumerable<string> ListAssumptions(ServerComparison context, IEnumerable<ServerStep> steps)
    {
        if (context.Live.Outcome.Validation is ToolResult.Valid valid && steps.Any(step => step is ServerStep.Publish))
        {
            yield return $"{context.Messages.Name} {context.Pods.DesiredVersion} loads the configuration, which {valid.Tool} has accepted "
                + $"without reading {context.Messages.UncheckedFiles}";
        }

        var beforeSecondReplica = steps.TakeWhile(step => step is not ServerStep.ApplySet { Replicas: > 1 });
        if (beforeSecondReplica.Any(step => ConfigurationChecks.FindUntestedShard(context, step) is not null))
        {
            yield return $"{context.Messages.Validator} from the new image accepts the configuration. The operator checks this in a "
                + "temporary pod before it stops the only working replica";
        }
    }
}
