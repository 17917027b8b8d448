namespace GitOpsOperator.Monitoring.Rendering.Containers;

/// <summary>Collects the Secret and ConfigMap entries that a configuration references as files.</summary>
/// <param name="folder">The configuration's folder in the container.</param>
public sealed class NamedEntries(string folder)
{
    private readonly ImmutableArray<NamedEntry>.Builder _entries = ImmutableArray.CreateBuilder<NamedEntry>();

    public ImmutableArray<NamedEntry> All => _entries.ToImmutable();

    /// <summary>Registers the entry that a field references and returns its file path. Returns null if the field is not set.</summary>
    /// <param name="sectionName">The section's name in validation messages.</param>
    /// <param name="field">The name of a field that selects either a Secret key or a ConfigMap key.</param>
    /// <param name="subfolder">A subfolder with a trailing slash, or an empty string for the configuration's folder.</param>
    public string? RegisterFile(SpecNode section, string sectionName, string field, string role, string subfolder = "")
    {
        if (ReadEntry(section[field]) is not { } entry)
        {
            return null;
        }

        var path = subfolder + entry.GetPath(role);
        _entries.Add(new(sectionName, field, role, path, entry));
        return $"{folder}/{path}";
    }

    private static MountedEntry? ReadEntry(SpecNode field)
    {
        // The field is either a Secret key selector, or an object with secret and configMap selectors. If both are set, the Secret is used.
        var isConfigMap = field["configMap"].Exists && !field["secret"].Exists;
        var nestedSelector = isConfigMap ? field["configMap"] : field["secret"];
        var selector = nestedSelector.Exists ? nestedSelector : field;
        return selector["key"].NonEmptyText is { } key ? new(IsSecret: !isConfigMap, selector["name"].Text ?? "", key) : null;
    }
}
