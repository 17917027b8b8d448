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

    public static IEnumerable<Finding> FindSkipAnnotationWarnings(ClusterManifest manifest)
    {
        foreach (var (annotationName, skipValue, toolName) in SkipAnnotations)
        {
            if (skipValue.Equals(manifest.Annotations.GetValueOrDefault(annotationName), StringComparison.OrdinalIgnoreCase))
            {
                var message =
                    $"{annotationName}: {skipValue} stops {toolName}, but the operator still applies the manifest. "
                    + "If that is not intended, remove the manifest";
                yield return new(
                    FindingSeverity.Warning,
                    manifest.Location,
                    "metadata.annotations",
                    message,
                    ManifestRules.Annotation.Id,
                    manifest.Key
                )
                {
                    Cause = annotationName,
                };
            }
        }
    }

    /// <summary>Keeps only the last definition of each resource within an Application.</summary>
    /// <param name="contents">The content of each file. The method replaces entries of this array.</param>
    public static FileContent[] RemoveOverriddenManifestsInPlace(SourceFile[] files, FileContent[] contents)
    {
        var argoFilesLastFirst = ListArgoFiles(files)
            .OrderByDescending(argoFile => argoFile.SourceIndex)
            .ThenByDescending(argoFile => argoFile.File.Path.Replace('/', '\0'), StringComparer.Ordinal);
        foreach (var applicationFiles in argoFilesLastFirst.GroupBy(argoFile => argoFile.ApplicationNumber))
        {
            var lastLocationsByKey = new Dictionary<ClusterKey, SourceLocation>();
            var laterUnreadableFiles = new List<ArgoFile>();
            foreach (var argoFile in applicationFiles)
            {
                var remainingContent = RemoveOverriddenAndRecordDefinitions(contents[argoFile.FileIndex], lastLocationsByKey, key =>
                    FindUnreadableOverride(key, argoFile.SourceIndex, laterUnreadableFiles)
                );
                contents[argoFile.FileIndex] = remainingContent;
                if (remainingContent.Findings.Any(finding => finding.IsOfUnknownManifest))
                {
                    laterUnreadableFiles.Add(argoFile);
                }
            }
        }

        return contents;
    }

    /// <param name="findUnreadableOverride">Returns a later file that is unreadable and may override a resource.</param>
    private static FileContent RemoveOverriddenAndRecordDefinitions(
        FileContent content,
        Dictionary<ClusterKey, SourceLocation> lastLocationsByKey,
        Func<ClusterKey, string?> findUnreadableOverride
    )
    {
        var findings = content.Findings.RemoveAll(finding => finding.Subject is { } key && lastLocationsByKey.ContainsKey(key));
        var remainingManifests = content.Manifests;
        foreach (var manifest in content.Manifests.Reverse())
        {
            if (manifest is not { Key: { } key, IsRequest: false })
            {
                continue;
            }

            if (lastLocationsByKey.TryGetValue(key, out var lastLocation))
            {
                remainingManifests = remainingManifests.Remove(manifest);
                findings = findings.Add(CreateOverriddenWarning(key, manifest.Location, lastLocation));
                continue;
            }

            lastLocationsByKey.Add(key, manifest.Location);
            if (findUnreadableOverride(key) is { } unreadablePath)
            {
                findings = findings.Add(CreateUnreadableOverrideError(key, manifest.Location, unreadablePath));
            }
        }

        return content with
        {
            Manifests = remainingManifests,
            Findings = findings,
        };
    }

    private static Finding CreateOverriddenWarning(ClusterKey key, SourceLocation location, SourceLocation lastLocation)
    {
        var message = $"{key} is overridden by {lastLocation}, because Argo CD uses an Application's last definition";
        return new(FindingSeverity.Warning, location, Field: "", message, ManifestRules.DefinedTwice.Id, key) { Cause = "" };
    }

    private static Finding CreateUnreadableOverrideError(ClusterKey key, SourceLocation location, string unreadablePath)
    {
        var message = $"cannot check whether {unreadablePath} overrides {key}. Correct that file";
        return new(FindingSeverity.Error, location, Field: "", message, ManifestRules.DefinedTwice.Id, key);
    }

    private static string? FindUnreadableOverride(ClusterKey key, int sourceIndex, List<ArgoFile> laterUnreadableFiles)
    {
        foreach (var laterFile in laterUnreadableFiles)
        {
            // Overrides within one source are rare, so a broken file there holds only the resources that it names.
            if (laterFile.SourceIndex > sourceIndex || MentionsName(laterFile.File, key.Name))
            {
                return laterFile.File.Path;
            }
        }

        return null;
    }

    private static bool MentionsName(SourceFile file, string name) =>
        file.Content.Span.IndexOf(Encoding.UTF8.GetBytes($"name: {name}")) >= 0;

    private static IEnumerable<ArgoFile> ListArgoFiles(SourceFile[] files)
    {
        foreach (var (fileIndex, file) in files.Index())
        {
            if (file.Rendering?.ArgoSource is { } source)
            {
                yield return new(file, fileIndex, source.Application, source.Index);
            }
        }
    }

    private sealed record ArgoFile(SourceFile File, int FileIndex, int ApplicationNumber, int SourceIndex);
}
