using GitOpsOperator.Domains.Alertmanager.Configuration;
using GitOpsOperator.Domains.Alertmanager.Live.Access;
using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Reconcile.References;
using GitOpsOperator.Reconcile.Serving;

namespace GitOpsOperator.Domains.Alertmanager.Assembling;

/// <summary>
/// Certificates and keys that pods mount: one of which an entry is missing would wait for it for ever, and so none is restarted before.
/// </summary>
internal static class ServingFiles
{
    /// <param name="read">Of each object what it holds; null where it is missing or may not be read.</param>
    public static async Task<string?> FaultAsync(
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
            .. files.Select(file => file.FaultOf(space, Find)).OfType<string>(),
        ];
        return faults.Length == 0 ? null : string.Join("; ", faults);

        ReferencedObject ObjectOf(MountedEntry entry) => new(entry.IsSecret, space, entry.Name);

        string? Find(MountedEntry entry) => held.GetValueOrDefault(ObjectOf(entry))?.GetValueOrDefault(entry.Key);
    }
}
