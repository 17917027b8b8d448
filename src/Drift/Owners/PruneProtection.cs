namespace GitOpsOperator.Drift.Owners;

/// <summary>
/// The annotations that stop Argo CD from deleting an object. With label tracking, Argo CD assigns every object whose label
/// <c>app.kubernetes.io/instance</c> names an Application to that Application. It then prunes the object, because Git does not contain it
/// (https://argo-cd.readthedocs.io/en/stable/user-guide/resource_tracking/).
/// </summary>
public static class PruneProtection
{
    public const string SyncOptions = "argocd.argoproj.io/sync-options";
    public const string CompareOptions = "argocd.argoproj.io/compare-options";

    private static readonly (string Key, string[] Options)[] RequiredOptionsByAnnotation =
    [
        (SyncOptions, ["Prune=false", "Delete=false"]),
        (CompareOptions, ["IgnoreExtraneous"]),
    ];

    public static Dictionary<string, string> WithProtectionAnnotations(IEnumerable<KeyValuePair<string, string>> annotations)
    {
        var protectedAnnotations = new Dictionary<string, string>(annotations);
        foreach (var (key, value) in BuildAnnotationUpdates(protectedAnnotations))
        {
            protectedAnnotations[key] = value;
        }

        return protectedAnnotations;
    }

    /// <summary>Adds the missing annotations to an object that is about to be written, and returns the object.</summary>
    public static T Protect<T>(T rendered)
        where T : IMetadata<V1ObjectMeta>
    {
        rendered.Metadata.Annotations = WithProtectionAnnotations(rendered.Metadata.Annotations ?? new Dictionary<string, string>());
        return rendered;
    }

    /// <summary>
    /// Returns the annotations that must be added or extended. Options that the object already has, such as <c>Prune=confirm</c> from the
    /// manifest, are kept.
    /// </summary>
    public static Dictionary<string, string> BuildAnnotationUpdates(IDictionary<string, string>? annotations)
    {
        var annotationUpdates = new Dictionary<string, string>();
        foreach (var (key, requiredOptions) in RequiredOptionsByAnnotation)
        {
            var optionsText = annotations is not null && annotations.TryGetValue(key, out var annotationValue) ? annotationValue : "";
            var currentOptions = optionsText.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
            var missingOptions = requiredOptions.ExceptBy(currentOptions.Select(GetOptionName), GetOptionName).ToArray();
            if (missingOptions.Length > 0)
            {
                annotationUpdates[key] = string.Join(',', currentOptions.Concat(missingOptions));
            }
        }

        return annotationUpdates;
    }

    private static string GetOptionName(string option) => option.Split('=')[0];

    /// <summary>
    /// Returns true if a field path names one of these annotations. A difference in such a field is not drift, because the operator adds
    /// the annotations to existing objects in the background.
    /// </summary>
    public static bool IsProtectionPath(string path) =>
        path.Contains(SyncOptions, StringComparison.Ordinal) || path.Contains(CompareOptions, StringComparison.Ordinal);
}
