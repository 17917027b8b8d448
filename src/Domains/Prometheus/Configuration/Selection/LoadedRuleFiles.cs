using GitOpsOperator.Domains.Prometheus.Configuration.Rules;

namespace GitOpsOperator.Domains.Prometheus.Configuration.Selection;

/// <summary>
/// Matches the last known good rule files with their PrometheusRules. The stored sources can omit a rule whose file is loaded. Older
/// releases recorded no sources, and a rule whose manifest was unreadable during the operator upgrade has no known path to record.
/// </summary>
internal sealed class LoadedRuleFiles
{
    private readonly Dictionary<string, string> _textByFileName;
    private readonly Dictionary<string, ClusterKey> _ruleByFileName = [];

    /// <param name="listedRules">The PrometheusRules in the stored sources.</param>
    public LoadedRuleFiles(PrometheusFiles? confirmedFiles, IEnumerable<ClusterKey> listedRules)
    {
        _textByFileName = (confirmedFiles?.Rules ?? [])
            .SelectMany(configMap => configMap.Files)
            .Where(file => file.Key != RuleFile.MarkerFile)
            .ToDictionary(StringComparer.Ordinal);
        foreach (var rule in listedRules.OrderBy(rule => rule.Namespace.Length))
        {
            _ruleByFileName.TryAdd(GetFileName(rule), rule);
        }
    }

    /// <summary>Returns the file that a rule would have if it was loaded. Several rules can compete for one name.</summary>
    public string GetFileName(ClusterKey rule) =>
        _textByFileName.ContainsKey(RuleFile.GetAlternativeName(rule)) ? RuleFile.GetAlternativeName(rule) : RuleFile.GetName(rule);

    /// <summary>Returns the text of a rule's file, or null if the file does not exist or belongs to another listed rule.</summary>
    public string? FindText(ClusterKey rule)
    {
        var fileName = GetFileName(rule);
        var belongsToOtherRule = _ruleByFileName.TryGetValue(fileName, out var owner) && owner != rule;
        return belongsToOtherRule ? null : _textByFileName.GetValueOrDefault(fileName);
    }

    /// <summary>Returns a key for each file that no listed rule owns.</summary>
    /// <param name="knownRules">Rules that exist, which are preferred to a key that is derived from the file name.</param>
    /// <param name="namespace">The namespace of the Prometheus, which is the most likely namespace of its rules.</param>
    public IEnumerable<ClusterKey> GuessUnlistedRules(IEnumerable<ClusterKey> knownRules, string @namespace)
    {
        var unownedFileNames = _textByFileName.Keys.Where(fileName => !_ruleByFileName.ContainsKey(fileName));
        return unownedFileNames.SelectMany(fileName => ListPossibleOwners(fileName, knownRules, @namespace).Take(1));
    }

    private IEnumerable<ClusterKey> ListPossibleOwners(string fileName, IEnumerable<ClusterKey> knownRules, string preferredNamespace) =>
        knownRules.Concat(DeriveKeysFromFileName(fileName, preferredNamespace)).Where(rule => GetFileName(rule) == fileName);

    /// <summary>A name with several hyphens has several possible keys.</summary>
    private static IEnumerable<ClusterKey> DeriveKeysFromFileName(string fileName, string preferredNamespace)
    {
        var baseName = Path.GetFileNameWithoutExtension(fileName);
        var separator = baseName.Contains('_', StringComparison.Ordinal) ? '_' : '-';
        var separatorIndexes = Enumerable.Range(0, baseName.Length).Where(index => baseName[index] == separator);
        return separatorIndexes
            .Select(index => new ClusterKey(MonitoringKind.PrometheusRule.Domain, baseName[..index], baseName[(index + 1)..]))
            .OrderByDescending(key => key.Namespace == preferredNamespace);
    }
}
