using GitOpsOperator.Monitoring.Checking;
using GitOpsOperator.Monitoring.Steps;

namespace GitOpsOperator.Monitoring.Planning;

/// <summary>States in a plan what promtool or amtool has shown about the configuration, and what remains untested.</summary>
internal static class ValidationAdvice
{
    public static IEnumerable<string> ListAssumptions(ServerComparison context, IEnumerable<ServerStep> steps)
    {
        if (context.Live.Outcome.Validation is ToolResult.Valid validation && steps.Any(step => step is ServerStep.Publish))
        {
            yield return $"{context.Messages.Name} {context.Pods.DesiredVersion} loads the configuration, "
                + $"which {validation.Tool} has accepted without reading {context.Messages.UncheckedFiles}";
        }

        foreach (var item in context.Live.AssumedObjects)
        {
            yield return $"another tool applies {item.Name} from the same change";
        }
    }

    public static IEnumerable<string> ListSkippedChecks(ServerComparison context)
    {
        if (context.Live.OtherOperator is not null)
        {
            yield return "whether the takeover can be undone: the operator has no previous manifest to compare with";
        }

        var loadsNewFiles =
            context.FilePlan.DesiredFiles?.Digest != context.Live.Confirmed?.Digest
            || context.Pods.ShardsWithWorkload.Any(shard => shard.Set!.Version != context.Pods.DesiredVersion);
        if (context.Live.Outcome.Validation is ToolResult.NotChecked skipped && loadsNewFiles && !context.IsBeingDeleted)
        {
            yield return $"the configuration of {context.Live.Cluster}: {skipped.Reason}";
        }

        foreach (var item in context.Live.AssumedObjects.Where(item => item.HasPlaceholders))
        {
            yield return $"the values of {item.Name}: they are unknown until it is applied, so the plan uses placeholders";
        }
    }
}
