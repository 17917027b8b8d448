using GitOpsOperator.Domains.Alertmanager.Configuration;
using GitOpsOperator.Domains.Alertmanager.Live.Access;
using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Reconcile.References;
using GitOpsOperator.Reconcile.Serving;

namespace GitOpsOperator.Domains.Alertmanager.Assembling;

/// <summary>
/// Checks the certificates and keys that the pods mount. A pod would wait indefinitely for a missing Secret or ConfigMap key, so this check
/// must pass before any pod is restarted.
/// </summary>
internal static class ServingFileValidator
{
    /// <param name="read">A function that returns the data of each object, or null for an object that is missing or unreadable.</param>
    public static async Task<string?> FindErrorAsync(
        AlertmanagerDocument document,
        Func<IEnumerable<ReferencedObject>, Task<Dictionary<ReferencedObject, IReadOnlyDictionary<string, string>?>>> read
    )
    {
        var space = document.Key.Namespace;
        List<PodFile> files =
        [
            .. new[] { AlertmanagerServer.Web(document.Spec), ClusterTls.Render(document.Spec, document.Version) }.OfType<PodFile>(),
        ];
        var held = await read(files.SelectMany(file => file.Entries).Select(named => ObjectOf(named.Entry)).Distinct());
        string[] faults =
        [
            .. files
                .SelectMany(file => file.Entries)
                .Where(named => Find(named.Entry) is null)
                .Select(named => $"{named.Section}.{named.Field}: {named.Entry.In(space)} is missing"),
            .. files.Select(file => file.FindError(space, Find)).OfType<string>(),
        ];
        return faults.Length == 0 ? null : string.Join("; ", faults);

        ReferencedObject ObjectOf(MountedEntry entry) => new(entry.IsSecret, space, entry.Name);

        string? Find(MountedEntry entry) => held.GetValueOrDefault(ObjectOf(entry))?.GetValueOrDefault(entry.Key);
    }
}
