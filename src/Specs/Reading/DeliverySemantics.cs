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

    public static IEnumerable<Finding> WarnOfSkipAnnotations(ClusterDocument manifest) =>
        from annotation in SkipAnnotations
        where annotation.Value.Equals(manifest.Annotations.GetValueOrDefault(annotation.Name), StringComparison.OrdinalIgnoreCase)
        let message = $"{annotation.Name}: {annotation.Value} stops {annotation.Tool}, but the operator still applies the manifest. "
            + "If that is not intended, remove the manifest"
        select new Finding(
            FindingSeverity.Warning,
            manifest.Location,
            "metadata.annotations",
            message,
            DocumentRules.Annotation.Id,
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
            var unreadable = application.FirstOrDefault(file => contents[file.Index].Findings.Any(finding => finding.IsOfUnknownDocument));
            foreach (var (index, _, source) in application)
            {
                var laterUnreadablePath = source.Index < unreadable.Source.Index ? unreadable.Path : null;
                contents[index] = RemoveOverridden(contents[index], lastDefinitions, laterUnreadablePath);
            }
        }

        return contents;
    }

    /// <param name="unreadablePath">A file of a later source that may contain overrides, or null.</param>
    private static FileContent RemoveOverridden(
        FileContent content,
        Dictionary<ClusterKey, SourceLocation> lastDefinitions,
        string? unreadablePath
    )
    {
        var findings = content.Findings.RemoveAll(finding => finding.Subject is { } key && lastDefinitions.ContainsKey(key));
        var documents = content.Documents;
        foreach (var document in content.Documents.Where(document => document is { Key: not null, IsRequest: false }).Reverse())
        {
            var key = document.Key!.Value;
            if (!lastDefinitions.TryAdd(key, document.Location))
            {
                var message = $"{key} is overridden by {lastDefinitions[key]}, because Argo CD uses an Application's last definition";
                documents = documents.Remove(document);
                findings = findings.Add(
                    new(FindingSeverity.Warning, document.Location, "", message, DocumentRules.DefinedTwice.Id, key) { Cause = "" }
                );
            }
            else if (unreadablePath is not null)
            {
                var message = $"cannot check whether {unreadablePath} in a later source overrides {key}. Correct that file";
                findings = findings.Add(new(FindingSeverity.Error, document.Location, "", message, DocumentRules.DefinedTwice.Id, key));
            }
        }

        return content with
        {
            Documents = documents,
            Findings = findings,
        };
    }
}
