using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Spec;

namespace GitOpsOperator.Domains.Prometheus.Configuration;

/// <summary>
/// Matches the last known good rule files with their PrometheusRules. The stored sources can omit a rule whose file is loaded. Older
/// releases recorded no sources, and a rule whose manifest was unreadable during the operator upgrade has no known path to record.
/// </summary>
internal sealed class LoadedRuleFiles
{
    private readonly Dictionary<string, string> _texts;
    private readonly Dictionary<string, ClusterKey> _owners = [];

    /// <param name="listedRules">The PrometheusRules in the stored sources.</param>
    public LoadedRuleFiles(PrometheusFiles? confirmed, IEnumerable<ClusterKey> listedRules)
    {
        _texts = (confirmed?.Rules ?? [])
            .SelectMany(map => map.Files)
            .Where(file => file.Key != RuleFile.MarkerFile)
            .ToDictionary(StringComparer.Ordinal);
        foreach (var rule in listedRules.OrderBy(rule => rule.Namespace.Length))
        {
            _owners.TryAdd(GetFileName(rule), rule);
        }
    }

    /// <summary>Returns the file that a rule would have if it was loaded. Several rules can compete for one name.</summary>
    public string GetFileName(ClusterKey rule) =>
        _texts.ContainsKey(RuleFile.GetAlternativeName(rule)) ? RuleFile.GetAlternativeName(rule) : RuleFile.GetName(rule);

    /// <summary>Returns the text of a rule's file, or null if the file does not exist or belongs to another listed rule.</summary>
    public string? FindText(ClusterKey rule)
    {
        var file = GetFileName(rule);
        return _owners.GetValueOrDefault(file, rule) == rule ? _texts.GetValueOrDefault(file) : null;
    }

    /// <summary>Returns a key for each file that no listed rule owns.</summary>
    /// <param name="knownRules">Rules that exist, which are preferred to a key that is derived from the file name.</param>
    /// <param name="namespace">The namespace of the Prometheus, which is the most likely namespace of its rules.</param>
    public IEnumerable<ClusterKey> GuessUnlisted(IEnumerable<ClusterKey> knownRules, string @namespace) =>
        _texts
            .Keys.Where(file => !_owners.ContainsKey(file))
            .SelectMany(file => knownRules.Concat(ListKeys(file, @namespace)).Where(rule => GetFileName(rule) == file).Take(1));

    /// <summary>A name with several hyphens has several possible keys.</summary>
    private static IEnumerable<ClusterKey> ListKeys(string file, string @namespace)
    {
        var name = Path.GetFileNameWithoutExtension(file);
        var separator = name.Contains('_', StringComparison.Ordinal) ? '_' : '-';
        return from end in Enumerable.Range(0, name.Length)
            where name[end] == separator
            orderby name[..end] != @namespace
            select new ClusterKey(MonitoringKind.PrometheusRule.Domain, name[..end], name[(end + 1)..]);
    }
}
