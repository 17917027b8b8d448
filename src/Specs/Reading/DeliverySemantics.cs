using System.Text;

namespace GitOpsOperator.Specs.Reading;

/// <summary>Applies the rules of Argo CD and Flux that depend on parsed manifests.</summary>
internal static class DeliverySemantics
{
    private static readonly (string Name, string Value, string Tool)[] SkipAnnotations =
    [
        ("argocd.argoproj.io/hook", "Skip", "Argo CD"),
        ("kustomize.toolkit.fluxcd.io/ssa", "Ignore", "Flux"),
        ("kustomize.toolkit.fluxcd.io/reconcile", "disabled", "Flux"),
    ];

    public static IEnumerable<Finding> WarnOfSkipAnnotations(ClusterManifest manifest) =>
        from annotation in SkipAnnotations
        where annotation.Value.Equals(manifest.Annotations.GetValueOrDefault(annotation.Name), StringComparison.OrdinalIgnoreCase)
        let message = $"{annotation.Name}: {annotation.Value} stops {annotation.Tool}, but the operator still applies the manifest. "
            + "If that is not intended, remove the manifest"
        select new Finding(
            FindingSeverity.Warning,
            manifest.Location,
            "metadata.annotations",
            message,
            ManifestRules.Annotation.Id,
            manifest.Key
        )
        {
            Cause = annotation.Name,
        };

    /// <summary>Keeps only the last definition of each resource within an Application.</summary>
    /// <param name="contents">The content of each file. The method replaces entries of this array.</param>
    public static FileContent[] RemoveOverridden(SourceFile[] files, FileContent[] contents)
    {
        var applications = files
            .Index()
            .Where(file => file.Item.Rendering?.ArgoSource is not null)
            .Select(file => (file.Index, file.Item.Path, Source: file.Item.Rendering!.ArgoSource!.Value))
            .OrderByDescending(file => file.Source.Index)
            .ThenByDescending(file => file.Path.Replace('/', '\0'), StringComparer.Ordinal)
            .GroupBy(file => file.Source.Application);
        foreach (var application in applications)
        {
            var lastDefinitions = new Dictionary<ClusterKey, SourceLocation>();
            var laterUnreadable = new List<(SourceFile File, int Source)>();
            foreach (var (index, _, source) in application)
            {
                contents[index] = RemoveOverridden(contents[index], lastDefinitions, FindUnreadableOverride);
                if (contents[index].Findings.Any(finding => finding.IsOfUnknownManifest))
                {
                    laterUnreadable.Add((files[index], source.Index));
                }

                // Overrides within one source are rare, so a broken file there holds only the resources that it names.
                string? FindUnreadableOverride(ClusterKey key) =>
                    laterUnreadable
                        .Find(later =>
                            later.Source > source.Index || later.File.Content.Span.IndexOf(Encoding.UTF8.GetBytes($"name: {key.Name}")) >= 0
                        )
                        .File?.Path;
            }
        }

        return contents;
    }

    /// <param name="findUnreadableOverride">Returns a later file that is unreadable and may override a resource.</param>
    private static FileContent RemoveOverridden(
        FileContent content,
        Dictionary<ClusterKey, SourceLocation> lastDefinitions,
        Func<ClusterKey, string?> findUnreadableOverride
    )
    {
        var findings = content.Findings.RemoveAll(finding => finding.Subject is { } key && lastDefinitions.ContainsKey(key));
        var manifests = content.Manifests;
        foreach (var manifest in content.Manifests.Where(manifest => manifest is { Key: not null, IsRequest: false }).Reverse())
        {
            var key = manifest.Key!.Value;
            if (!lastDefinitions.TryAdd(key, manifest.Location))
            {
                var message = $"{key} is overridden by {lastDefinitions[key]}, because Argo CD uses an Application's last definition";
                manifests = manifests.Remove(manifest);
                findings = findings.Add(
                    new(FindingSeverity.Warning, manifest.Location, "", message, ManifestRules.DefinedTwice.Id, key) { Cause = "" }
                );
            }
            else if (findUnreadableOverride(key) is { } unreadablePath)
            {
                var message = $"cannot check whether {unreadablePath} overrides {key}. Correct that file";
                findings = findings.Add(new(FindingSeverity.Error, manifest.Location, "", message, ManifestRules.DefinedTwice.Id, key));
            }
        }

        return content with
        {
            Manifests = manifests,
            Findings = findings,
        };
    }
}
