using GitOpsOperator.Sync.Rendering.Kustomize;

namespace GitOpsOperator.Sync.Rendering.Helm;

/// <summary>
/// A Kustomize build that edits the output of Helm. Kustomize never runs Helm itself, because it would download from any host and read any
/// chart folder.
/// </summary>
/// <param name="Settings">A text that changes with the edits.</param>
/// <param name="Folder">The folder of the top-level kustomization.</param>
/// <param name="InputFile">The file that receives the output of Helm.</param>
internal sealed record PostRenderer(string Settings, string Folder, string InputFile, Func<Dictionary<string, byte[]>> ReadFiles)
{
    private const string InputName = "helm.yaml";

    /// <summary>No path of a repository has this name, so a chart's output cannot replace a file that was validated.</summary>
    private const string ChartFolder = ".git";

    /// <summary>Kustomize restores annotations with this prefix after a patch replaces all annotations.</summary>
    private const string ChartMarker = "internal.config.kubernetes.io/gitops-operator-chart";

    private const string MarkingKustomization = $$"""
        resources: [{{InputName}}]
        patches:
        - target: {}
          patch: '{ kind: Any, metadata: { name: any, annotations: { {{ChartMarker}}: "true" } } }'
        """;

    /// <summary>The files of the build. They are empty until <see cref="ReleaseDefinition.Load"/>.</summary>
    public Dictionary<string, byte[]> Files { get; set; } = [];

    private string Marker { get; init; } = "";

    /// <param name="fields">The fields of a kustomization, which must not refer to any file.</param>
    public static PostRenderer FromFields(YamlMapping fields, Func<string, string> markUnknownValues)
    {
        var resources = YamlTrees.ToSequence(fields.Location, YamlTrees.ToScalar(fields.Location, InputName));
        var text = markUnknownValues(FlowYaml.Write(fields.With("resources", resources)));
        return new(text, Folder: "", InputName, () => new() { [Kustomization.FileNames[0]] = Encoding.UTF8.GetBytes(text) });
    }

    /// <summary>Uses a build of the repository, in which the chart is a further base of the kustomization that lists it.</summary>
    public static PostRenderer FromBuild(SourceTree tree, Kustomization root, Kustomization owner, string settings)
    {
        var folder = TreePath.GetChild(owner.Folder, ChartFolder);
        return new(settings, root.Folder, $"{folder}/{InputName}", ReadBuildFiles) { Marker = ChartMarker };

        Dictionary<string, byte[]> ReadBuildFiles()
        {
            var files = new Dictionary<string, byte[]>();
            foreach (var (path, content) in new BuildInput(tree, root, withoutSecrets: true, (owner, $"./{ChartFolder}")).ReadFiles())
            {
                tree.ChargeBytes(content.Length);
                files[path] = content;
            }

            files[$"{folder}/{Kustomization.FileNames[0]}"] = Encoding.UTF8.GetBytes(MarkingKustomization);
            return files;
        }
    }

    /// <summary>Omits the manifests of the build that do not come from the chart.</summary>
    public string SelectChartOutput(string output)
    {
        var manifests = output.Split("\n---\n").Where(text => text.Contains(Marker, StringComparison.Ordinal));
        return string.Concat(manifests.Select(text => $"---\n{text}\n"));
    }
}
