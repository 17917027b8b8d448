using GitOpsOperator.Domains.Alertmanager.Configuration;
using GitOpsOperator.Domains.Alertmanager.Live.Access;
using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Monitoring.Access;
using GitOpsOperator.Monitoring.Pods;
using GitOpsOperator.Reconcile.References;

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
        List<PodFile> files =
        [
            .. new[]
            {
                AlertmanagerServer.RenderWebConfig(manifest.Spec),
                ClusterTls.Render(manifest.Spec, manifest.Version),
            }.OfType<PodFile>(),
        ];
        var mountedFields = files.SelectMany(file => file.Entries);
        ReferencedObject GetSourceObject(MountedEntry entry) => new(entry.IsSecret, namespaceName, entry.Name);

        var contents = await readObjects(mountedFields.Select(mountedField => GetSourceObject(mountedField.Entry)).Distinct());
        string? FindValue(MountedEntry entry) => contents.GetValueOrDefault(GetSourceObject(entry))?.GetValueOrDefault(entry.Key);
        string[] errors =
        [
            .. mountedFields
                .Where(mountedField => FindValue(mountedField.Entry) is null)
                .Select(mountedField =>
                    $"{mountedField.Section}.{mountedField.Field}: {mountedField.Entry.Describe(namespaceName)} is missing"
                ),
            .. files.Select(file => file.FindKeyPairError(namespaceName, FindValue)).OfType<string>(),
        ];
        return errors.Length == 0 ? null : string.Join("; ", errors);
    }
}
