using GitOpsOperator.Domains.Alertmanager.Live.Access;
using GitOpsOperator.Monitoring.Rendering.Containers;

namespace GitOpsOperator.Domains.Alertmanager.Assembling;

/// <summary>
/// Checks the certificates and keys that the pods mount. A pod would wait indefinitely for a missing Secret or ConfigMap key, so this check
/// must pass before any pod is restarted.
/// </summary>
internal static class ServingFileValidator
{
    /// <param name="readObjects">Returns the data of each object, or null for an object that is missing or unreadable.</param>
    public static async Task<string?> FindErrorAsync(
        AlertmanagerManifest manifest,
        Func<IEnumerable<ReferencedObject>, Task<Dictionary<ReferencedObject, IReadOnlyDictionary<string, string>?>>> readObjects
    )
    {
        var namespaceName = manifest.Key.Namespace;
        var files = RenderServingFiles(manifest);
        var mountedFields = files.SelectMany(file => file.Entries);
        var sourceObjects = mountedFields.Select(field => GetSourceObject(field.Entry, namespaceName)).Distinct();
        var contents = await readObjects(sourceObjects);
        string? FindValue(MountedEntry entry) =>
            contents.GetValueOrDefault(GetSourceObject(entry, namespaceName))?.GetValueOrDefault(entry.Key);

        var missingEntryErrors = mountedFields
            .Where(field => FindValue(field.Entry) is null)
            .Select(field => $"{field.Section}.{field.Field}: {field.Entry.Describe(namespaceName)} is missing");
        var keyPairErrors = files.Select(file => file.FindKeyPairError(namespaceName, FindValue)).OfType<string>();
        string[] errors = [.. missingEntryErrors, .. keyPairErrors];
        return errors.Length == 0 ? null : string.Join("; ", errors);
    }

    private static List<PodFile> RenderServingFiles(AlertmanagerManifest manifest)
    {
        PodFile?[] optionalFiles = [AlertmanagerServer.RenderWebConfig(manifest.Spec), ClusterTls.Render(manifest.Spec, manifest.Version)];
        return [.. optionalFiles.OfType<PodFile>()];
    }

    private static ReferencedObject GetSourceObject(MountedEntry entry, string namespaceName) =>
        new(entry.IsSecret, namespaceName, entry.Name);
}
