using GitOpsOperator.Specs.Findings;
using GitOpsOperator.Sync.Files;
using GitOpsOperator.Sync.Rendering;

namespace GitOpsOperator.OperatorKit.Rendering;

/// <summary>A working copy in a temporary folder, which is rendered with the real Kustomize.</summary>
internal sealed class RenderedFolder : IDisposable
{
    private readonly DirectoryInfo _parent = Directory.CreateTempSubdirectory("rendering-");

    public string[] ArgoDestinations { get; set; } = [];

    public RenderMode Mode { get; set; }

    public string Root => Path.Combine(_parent.FullName, "repository");

    public ManifestRenderer Renderer { get; init; } = new(Modules.AllKinds, TimeProvider.System);

    /// <summary>Writes files, with paths from the repository's root.</summary>
    public RenderedFolder Write(params (string Path, string Content)[] files)
    {
        foreach (var (path, content) in files)
        {
            var file = Path.Combine(Root, path);
            Directory.CreateDirectory(Path.GetDirectoryName(file)!);
            File.WriteAllText(file, content);
        }

        return this;
    }

    public FolderReadResult Read(string path, ManifestPolicy? policy = null)
    {
        var scratch = _parent.CreateSubdirectory($"scratch-{Guid.NewGuid()}").FullName;
        var files = new WorkingFolder(Root, Root, Renderer).Read(
            scratch,
            Mode,
            new([Manifests.Url], "main") { ArgoDestinations = ArgoDestinations },
            path
        );
        if (files is RevisionFiles.BuildFailed failed)
        {
            return new([], [failed.Error]);
        }

        var read = Assert.IsType<RevisionFiles.Read>(files);
        var state = new ManifestReader(Modules.AllKinds, policy: policy).Read(read.Files, read.Refused, read.Skipped);
        return new([.. state.Manifests, .. state.Resources], [.. WarningGroups.Split([.. read.Findings, .. state.Findings])]);
    }

    public void Dispose() => _parent.Delete(recursive: true);
}

internal sealed record FolderReadResult(ImmutableArray<ClusterManifest> Manifests, ImmutableArray<Finding> Findings)
{
    /// <summary>The valid manifests as <c>NAMESPACE/NAME</c>, in alphabetical order.</summary>
    public string[] Names => [.. Manifests.Select(GetName).Order(StringComparer.Ordinal)];

    /// <summary>The errors as <c>PATH:LINE RULE</c>.</summary>
    public string[] Errors => [.. Findings.Where(finding => finding.Severity == FindingSeverity.Error).Select(Describe)];

    /// <summary>Returns the locations of the findings of one rule, as <c>PATH:LINE</c>.</summary>
    public string[] Locate(string rule) =>
        [.. Findings.Where(finding => finding.Rule == rule).Select(finding => $"{finding.Location.Path}:{finding.Location.Line}")];

    public string? Field(string name, string path)
    {
        Assert.Empty(Findings.Where(finding => finding.Severity == FindingSeverity.Error).Select(finding => $"{finding}").ToList());
        return Assert.Single(Manifests, manifest => GetName(manifest) == name).Fields.GetValueOrDefault(path);
    }

    private static string GetName(ClusterManifest manifest) => $"{manifest.Key.Namespace}/{manifest.Key.Name}";

    private static string Describe(Finding finding) => $"{finding.Location.Path}:{finding.Location.Line} {finding.Rule}";
}
