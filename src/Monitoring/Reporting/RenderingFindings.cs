using GitOpsOperator.Monitoring.Checking;
using GitOpsOperator.Monitoring.Live;

namespace GitOpsOperator.Monitoring.Reporting;

/// <summary>Converts the result of rendering a server's configuration to the output of <c>validate</c>.</summary>
/// <param name="resources">The resources in Git that the server may select, keyed by <see cref="SelectedObject.Name"/>.</param>
public sealed class RenderingFindings(
    ClusterManifest server,
    RenderingOutcome outcome,
    IReadOnlyDictionary<string, ClusterManifest> resources
)
{
    public IEnumerable<Finding> ListErrors(Rule rule)
    {
        if (outcome.Refusal is { } refusal)
        {
            yield return new(FindingSeverity.Error, server.Location, "spec", refusal, rule.Id, server.Key);
        }

        foreach (var rejected in outcome.Selection.Where(item => item.Error is not null))
        {
            var manifest = resources.GetValueOrDefault(rejected.Name, server);
            var message = $"{server.Key} cannot use {rejected.Name}: {rejected.Error}";
            yield return new(FindingSeverity.Error, manifest.Location, "spec", message, rule.Id, manifest.Key);
        }
    }

    /// <param name="toolOption">The flag that sets the folder of promtool or amtool.</param>
    public IEnumerable<string> ListNotChecked(string toolOption)
    {
        if (outcome.Validation is ToolResult.NotChecked skipped)
        {
            yield return LogLine.Sanitize(
                $"Not checked: whether {server.Key} loads its configuration: {skipped.Reason}. See {toolOption}."
            );
        }

        var undecidedCount = outcome.Selection.Count(item =>
            item is { IsIncluded: false, Error: null } && resources.ContainsKey(item.Name)
        );
        if (undecidedCount > 0)
        {
            yield return $"Not checked: {Plural.Format(undecidedCount, "resource")} that {server.Key} may select by namespace labels.";
        }
    }
}
