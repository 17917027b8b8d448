using System.Collections.Concurrent;

namespace GitOpsOperator.Sandbox.Api.Definitions;

/// <summary>Lists the kinds that the server currently serves: the built-in kinds and the kinds of all stored CRDs.</summary>
internal sealed class ServedKinds(Store store)
{
    // Caches parsed CRDs, so that each revision is parsed only once.
    private readonly ConcurrentDictionary<string, (long Revision, ResourceKind Kind)> _read = new(StringComparer.Ordinal);

    public IEnumerable<ResourceKind> All => Kinds.BuiltIn.Concat(Defined);

    public ResourceKind? Find(string group, string version, string plural) =>
        Kinds.Find(group, version, plural)
        ?? Defined.FirstOrDefault(kind => kind.Group == group && kind.Version == version && kind.Plural == plural);

    public IEnumerable<(string Group, string Version)> Groups() =>
        All.Where(kind => kind.Group.Length > 0).Select(kind => (kind.Group, kind.Version)).Distinct();

    private IEnumerable<ResourceKind> Defined =>
        store.List(Kinds.Definition, null).Objects.Where(definition => !definition.IsDeleting).Select(CreateKind);

    private ResourceKind CreateKind(StoredObject definition)
    {
        if (!_read.TryGetValue(definition.Uid, out var known) || known.Revision != definition.Revision)
        {
            _read[definition.Uid] = known = (definition.Revision, CrdKind.Read(definition.ToNode()));
        }

        return known.Kind;
    }
}
