namespace GitOpsOperator.Domains.Alertmanager.Configuration;

/// <summary>
/// Assigns names to a configuration's additional files. Content that many namespaces reference, such as a company CA, is stored only once.
/// </summary>
internal sealed class SharedFiles
{
    private readonly Dictionary<string, string> _fileNamesByContent = new(StringComparer.Ordinal);

    public string GetOrAddName(string content, string defaultName)
    {
        _fileNamesByContent.TryAdd(content, defaultName);
        return _fileNamesByContent[content];
    }
}
