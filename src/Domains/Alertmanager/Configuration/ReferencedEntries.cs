namespace GitOpsOperator.Domains.Alertmanager.Configuration;

/// <summary>
/// Resolves the Secret and ConfigMap references of one resource. Rendering takes two passes. The first pass runs without data and collects
/// the objects to read, and the second pass inserts their values.
/// </summary>
/// <param name="entriesByObject">The data of each object that was read. The value is null for a missing or unreadable object.</param>
internal sealed class ReferencedEntries(
    IReadOnlyDictionary<ReferencedObject, IReadOnlyDictionary<string, string>?> entriesByObject,
    string @namespace,
    SharedFiles files
)
{
    private readonly SortedDictionary<string, string> _contentsByFileName = new(StringComparer.Ordinal);
    private readonly HashSet<ReferencedObject> _references = [];
    private readonly List<string> _missingKeys = [];

    /// <summary>The contents of the additional files that the configuration references, keyed by file name.</summary>
    public IReadOnlyDictionary<string, string> Files => _contentsByFileName;

    public IReadOnlySet<ReferencedObject> References => _references;

    public IReadOnlyList<string> MissingKeys => _missingKeys;

    /// <summary>Returns the value of a Secret key, or a description of the reference if the key is missing.</summary>
    public string ResolveSecret(SpecNode selector) => ResolveEntry(isSecret: true, selector).Value;

    public string ResolveSecretOrConfigMap(SpecNode secretOrConfigMap) => ResolveSecretOrConfigMapEntry(secretOrConfigMap).Value;

    /// <summary>Stores a Secret or ConfigMap value in a file and returns the file's path.</summary>
    public string AddFile(SpecNode secretOrConfigMap) => StoreFile(ResolveSecretOrConfigMapEntry(secretOrConfigMap));

    /// <summary>Stores a Secret value in a file and returns the file's path.</summary>
    public string AddSecretFile(SpecNode selector) => StoreFile(ResolveEntry(isSecret: true, selector));

    private string StoreFile(ResolvedEntry entry)
    {
        var fileName = files.GetOrAddName(entry.Value, entry.DefaultFileName);
        _contentsByFileName[fileName] = entry.Value;
        return $"{ConfigurationFiles.Folder}/{fileName}";
    }

    private ResolvedEntry ResolveSecretOrConfigMapEntry(SpecNode secretOrConfigMap) =>
        secretOrConfigMap["secret"].Exists
            ? ResolveEntry(isSecret: true, secretOrConfigMap["secret"])
            : ResolveEntry(isSecret: false, secretOrConfigMap["configMap"]);

    private ResolvedEntry ResolveEntry(bool isSecret, SpecNode selector)
    {
        var reference = new ReferencedObject(isSecret, @namespace, selector["name"].Text ?? "");
        var key = selector["key"].Text ?? "";
        _references.Add(reference);

        var content = entriesByObject.GetValueOrDefault(reference)?.GetValueOrDefault(key);
        if (content is null)
        {
            _missingKeys.Add($"{reference}, key {key}");
        }

        var kindPrefix = isSecret ? "0" : "1";
        return new(DefaultFileName: $"{kindPrefix}_{@namespace}_{reference.Name}_{key}", Value: content ?? $"({reference}, key {key})");
    }

    private readonly record struct ResolvedEntry(string DefaultFileName, string Value);
}
