using GitOpsOperator.Specs.Charts;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Cli.Folders;

/// <summary>Reads the file of <c>--chart-output</c> as a changed release.</summary>
internal static class ChartOutputReader
{
    public static ReleaseChange Read(SourceFile file, List<ClusterManifest> manifests, List<string> skippedChecks)
    {
        using var reader = new StreamReader(new MemoryStream(file.Content.ToArray()));
        var parts = DocumentSplitter.Split(reader.ReadToEnd());
        var documents = parts.ConvertAll(part => YamlDocument.ReadConfiguration(file.Path, part.Text, new(), part.FirstLine));
        var @namespace = ChooseNamespace(ListObjects(documents, ""), manifests, skippedChecks);

        // The parser's messages could quote a Secret.
        var unreadableLines = parts.Zip(documents).Where(pair => !pair.Second.IsComplete).Select(pair => pair.First.FirstLine);
        skippedChecks.AddRange(
            unreadableLines.Select(line => $"the unreadable object at {file.Path}:{line}. The plan uses its live version")
        );
        return new("the chart's output", Name: "", @namespace, new(file.Path, Line: 1, Column: 1))
        {
            After = new(Version: "", [.. ListObjects(documents, @namespace)]),
            BeforeFailure = "the plan assumes that they remain in Kubernetes",
        };
    }

    private static List<ChartObject> ListObjects(List<YamlDocument> documents, string @namespace) =>
        [.. documents.Where(document => document.IsComplete).SelectMany(document => ChartObject.ListInDocument(document.Root, @namespace))];

    /// <summary>Helm's output omits the release's namespace, so objects without one are assumed to be next to the servers.</summary>
    private static string ChooseNamespace(List<ChartObject> objects, List<ClusterManifest> manifests, List<string> skippedChecks)
    {
        var followers = manifests.Where(manifest => manifest.AwaitsSpec).Select(manifest => manifest.Key).ToList();
        var server = objects.Find(item =>
            followers.Exists(key => key.Name == item.Name && item.Kind.Equals(key.Domain, StringComparison.OrdinalIgnoreCase))
        );
        if (server is null)
        {
            skippedChecks.Add("the chart's servers, because no manifest in the folder follows one of them");
            return "default";
        }

        return server.Namespace is { Length: > 0 } ? server.Namespace : followers.Find(key => key.Name == server.Name).Namespace;
    }
}
