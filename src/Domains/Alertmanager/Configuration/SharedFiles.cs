namespace GitOpsOperator.Domains.Alertmanager.Configuration;

/// <summary>
/// Assigns names to a configuration's additional files. Content that many namespaces reference, such as a company CA, is stored only once.
/// </summary>
internal sealed class SharedFiles
{
    private readonly Dictionary<string, string> _names = new(StringComparer.Ordinal);

    /// <summary>Returns the name of the file that stores the given content.</summary>
    /// <param name="defaultName">The name to use if no existing file has this content.</param>
    public string GetOrAddName(string content, string defaultName)
    {
        _names.TryAdd(content, defaultName);
        return _names[content];
    }
}
