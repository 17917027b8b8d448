using GitOpsOperator.Reconcile.References;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Alertmanager.Configuration;

/// <summary>
/// Resolves the Secret and ConfigMap references of one resource. Rendering takes two passes. The first pass runs without data and collects
/// the objects to read, and the second pass inserts their values.
/// </summary>
/// <param name="known">The data of each object that was read. The value is null for a missing or unreadable object.</param>
/// <param name="namespace">The namespace in which references are resolved.</param>
/// <param name="files">The file names that all resources of the configuration share.</param>
internal sealed class ReferencedEntries(
    IReadOnlyDictionary<ReferencedObject, IReadOnlyDictionary<string, string>?> known,
    string @namespace,
    SharedFiles files
)
{
    private readonly SortedDictionary<string, string> _files = new(StringComparer.Ordinal);
    private readonly HashSet<ReferencedObject> _needed = [];
    private readonly List<string> _missing = [];

    /// <summary>The contents of the additional files that the configuration references, keyed by file name.</summary>
    public IReadOnlyDictionary<string, string> Files => _files;

    public IReadOnlySet<ReferencedObject> Needed => _needed;

    /// <summary>A human-readable description of each missing entry.</summary>
    public IReadOnlyList<string> Missing => _missing;

    /// <summary>Returns the value of a Secret key, or an empty string if the key is missing.</summary>
    public string Secret(SpecNode selector) => Find(isSecret: true, selector).Value;

    /// <summary>Returns the value that a <c>{secret: …}</c> or <c>{configMap: …}</c> reference selects.</summary>
    public string SecretOrConfigMap(SpecNode choice) => Choose(choice).Value;

    /// <summary>Stores a Secret or ConfigMap value in a file and returns the file's path.</summary>
    public string FileOf(SpecNode choice) => File(Choose(choice));

    /// <summary>Stores a Secret value in a file and returns the file's path.</summary>
    public string SecretFileOf(SpecNode selector) => File(Find(isSecret: true, selector));

    private string File((string Name, string Value) entry)
    {
        var name = files.NameOf(entry.Value, entry.Name);
        _files[name] = entry.Value;
        return $"{ConfigurationFiles.Folder}/{name}";
    }

    private (string Name, string Value) Choose(SpecNode choice) =>
        choice["secret"].Exists ? Find(isSecret: true, choice["secret"]) : Find(isSecret: false, choice["configMap"]);

    private (string Name, string Value) Find(bool isSecret, SpecNode selector)
    {
        var reference = new ReferencedObject(isSecret, @namespace, selector["name"].Text ?? "");
        var key = selector["key"].Text ?? "";
        _needed.Add(reference);
        if (known.GetValueOrDefault(reference)?.GetValueOrDefault(key) is not { } value)
        {
            _missing.Add($"{reference}, key {key}");
            value = "";
        }

        return ($"{(isSecret ? 0 : 1)}_{@namespace}_{reference.Name}_{key}", value);
    }
}
