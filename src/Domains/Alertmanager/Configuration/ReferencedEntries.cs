using GitOpsOperator.Reconcile.References;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Alertmanager.Configuration;

/// <summary>
/// Resolves the Secret and ConfigMap references of one resource. Rendering takes two passes. The first pass runs without data and collects
/// the objects to read, and the second pass inserts their values.
/// </summary>
/// <param name="contents">The data of each object that was read. The value is null for a missing or unreadable object.</param>
internal sealed class ReferencedEntries(
    IReadOnlyDictionary<ReferencedObject, IReadOnlyDictionary<string, string>?> contents,
    string @namespace,
    SharedFiles files
)
{
    private readonly SortedDictionary<string, string> _files = new(StringComparer.Ordinal);
    private readonly HashSet<ReferencedObject> _references = [];
    private readonly List<string> _missing = [];

    /// <summary>The contents of the additional files that the configuration references, keyed by file name.</summary>
    public IReadOnlyDictionary<string, string> Files => _files;

    public IReadOnlySet<ReferencedObject> References => _references;

    public IReadOnlyList<string> Missing => _missing;

    /// <summary>Returns the value of a Secret key, or an empty string if the key is missing.</summary>
    public string ResolveSecret(SpecNode selector) => ResolveEntry(isSecret: true, selector).Value;

    public string ResolveSecretOrConfigMap(SpecNode choice) => ResolveChoice(choice).Value;

    /// <summary>Stores a Secret or ConfigMap value in a file and returns the file's path.</summary>
    public string AddFile(SpecNode choice) => StoreFile(ResolveChoice(choice));

    /// <summary>Stores a Secret value in a file and returns the file's path.</summary>
    public string AddSecretFile(SpecNode selector) => StoreFile(ResolveEntry(isSecret: true, selector));

    private string StoreFile((string Name, string Value) entry)
    {
        var name = files.GetOrAddName(entry.Value, entry.Name);
        _files[name] = entry.Value;
        return $"{ConfigurationFiles.Folder}/{name}";
    }

    private (string Name, string Value) ResolveChoice(SpecNode choice) =>
        choice["secret"].Exists ? ResolveEntry(isSecret: true, choice["secret"]) : ResolveEntry(isSecret: false, choice["configMap"]);

    private (string Name, string Value) ResolveEntry(bool isSecret, SpecNode selector)
    {
        var reference = new ReferencedObject(isSecret, @namespace, selector["name"].Text ?? "");
        var key = selector["key"].Text ?? "";
        _references.Add(reference);
        if (contents.GetValueOrDefault(reference)?.GetValueOrDefault(key) is not { } value)
        {
            _missing.Add($"{reference}, key {key}");
            value = "";
        }

        return ($"{(isSecret ? 0 : 1)}_{@namespace}_{reference.Name}_{key}", value);
    }
}
