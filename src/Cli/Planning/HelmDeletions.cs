using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using GitOpsOperator.Operator.Applied.Plans;
using GitOpsOperator.Specs.Charts;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Cli.Planning;

/// <summary>The applied objects that <c>helm upgrade</c> deletes, because the output of <c>helm template</c> lacks them.</summary>
/// <param name="NotChecked">The objects of any release, if the output does not identify its own release.</param>
internal sealed partial record HelmDeletions(List<ReleaseChange> Deletions, List<string> NotChecked)
{
    public static async Task<HelmDeletions> FindAsync(
        LocalManifests input,
        List<ReleaseChange> documents,
        string @namespace,
        AppliedPlanner planner,
        CancellationToken cancellationToken
    )
    {
        var text = string.Concat(input.Files.Select(file => $"\n{Encoding.UTF8.GetString(file.Content.Span)}"));
        if (!text.Contains("\n# Source: ", StringComparison.Ordinal))
        {
            return new([], []);
        }

        var keys = documents.SelectMany(document => document.After!.Objects).Select(item => item.Key).ToHashSet();
        var namespaces = keys.Select(key => key.Namespace).Append(@namespace).ToHashSet();
        var objects = await planner.ListObjectsAsync(key => namespaces.Contains(key.Namespace), cancellationToken);
        var byPresence = objects
            .Where(item => GetRelease(item) is not null)
            .ToLookup(item => keys.Contains((item.Kind.Name, item.Key.Namespace, item.Key.Name)));

        // Without a name, helm template calls the release "release-name".
        var labelValues = InstanceLabel().Matches(text).Select(match => match.Groups[1].Value).ToList();
        var instances = labelValues.Contains("release-name") ? [] : labelValues;
        var names = (byPresence[true].Any() ? byPresence[true].Select(item => GetRelease(item)!) : instances).ToHashSet();
        var missingObjects = byPresence[false];
        return names.Count == 0
            ? new(
                [],
                [.. missingObjects.Select(item => $"whether Helm deletes {item.Key} of release {GetRelease(item)}, which the input lacks")]
            )
            : new(
                [.. missingObjects.Where(item => names.Contains(GetRelease(item)!)).Select(item => Delete(item, input.Files[0].Path))],
                []
            );
    }

    private static string? GetRelease(LiveObject item) => item.Resource.GetAnnotation("meta.helm.sh/release-name");

    private static ReleaseChange Delete(LiveObject item, string path)
    {
        var metadata = new { name = item.Key.Name, annotations = item.Resource.Annotations() };
        var root = SpecNode.Parse(
            JsonSerializer.Serialize(
                new
                {
                    apiVersion = item.Kind.ApiVersion,
                    kind = item.Kind.Name,
                    metadata,
                }
            )
        );
        return new(path, GetRelease(item)!, Namespace: "", new(path, Line: 1, Column: 1))
        {
            Before = new(Version: "", [new(item.Key.Namespace, root)]),
            After = ChartRendering.Empty,
        };
    }

    [GeneratedRegex(@"app\.kubernetes\.io/instance: *[""']?([\w.-]+)")]
    private static partial Regex InstanceLabel();
}
