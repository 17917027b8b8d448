using System.Collections.Immutable;
using GitOpsOperator.Domains.Prometheus.Configuration;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Domains.Prometheus.Assembling;

/// <summary>
/// The monitors and rules that Prometheus has loaded but whose manifests have been unreadable ever since the operator started. These
/// resources keep their last known good version.
/// </summary>
internal sealed record RecoveredResources(ImmutableArray<KeptMonitor> Monitors, ImmutableArray<ClusterKey> Rules)
{
    private static readonly RecoveredResources None = new([], []);

    /// <param name="known">The resources whose manifests were read successfully.</param>
    public static RecoveredResources Recover(PrometheusDocument document, IEnumerable<MonitoringDocument> known, PrometheusFiles? atWork)
    {
        if (atWork is null || (document.BrokenObjects.IsEmpty && document.Unread.IsEmpty))
        {
            return None;
        }

        var there = known.Select(item => item.Key).ToHashSet();
        var files = (atWork.Sources?.Values ?? []).ToHashSet();
        return new(
            [.. LastKnownGoodMonitors.FromFiles(atWork).Values.Where(monitor => IsMissing(KeyOf(monitor.FullName)))],
            [.. RulesOf(atWork, document.Key.Namespace).Where(IsMissing)]
        );

        bool IsMissing(ClusterKey key) =>
            !there.Contains(key)
            && (document.BrokenObjects.Contains(key) || document.Unread.MayContain(atWork.Sources?.GetValueOrDefault(NameOf(key)), files));
    }

    /// <summary>Returns the monitors and rules that Prometheus has loaded but whose files in Git are currently unreadable.</summary>
    public static IEnumerable<ClusterKey> FindInUnreadFiles(PrometheusDocument document, PrometheusFiles? atWork)
    {
        if (document.Unread.IsEmpty || atWork?.Sources is not { } sources)
        {
            return [];
        }

        var files = sources.Values.ToHashSet();
        return sources.Where(source => document.Unread.MayContain(source.Value, files)).Select(source => KeyOf(source.Key));
    }

    public static string NameOf(ClusterKey key) =>
        $"{MonitoringKind.All.First(kind => kind.Domain == key.Domain).Name} {key.Namespace}/{key.Name}";

    /// <param name="name">The resource name, in the format <c>Kind namespace/name</c>.</param>
    private static ClusterKey KeyOf(string name)
    {
        var parts = name.Split(' ', '/');
        return new(MonitoringKind.All.First(kind => kind.Name == parts[0]).Domain, parts[1], parts[2]);
    }

    /// <summary>
    /// Returns the keys of the PrometheusRules in the given files. If the source of a rule file was not recorded, the key is derived from
    /// the file name, which has the form <c>namespace-name</c>. A file name with several hyphens yields several possible keys, but all of
    /// those keys refer to the same file.
    /// </summary>
    private static IEnumerable<ClusterKey> RulesOf(PrometheusFiles files, string @namespace)
    {
        var kind = MonitoringKind.PrometheusRule;
        if (files.Sources is { } sources)
        {
            return sources.Keys.Where(name => name.StartsWith($"{kind.Name} ", StringComparison.Ordinal)).Select(KeyOf);
        }

        return files
            .Rules.SelectMany(map => map.Files.Keys)
            .Where(file => file != RuleFile.MarkerFile && file.Contains('-', StringComparison.Ordinal))
            .Select(file => Path.GetFileNameWithoutExtension(file))
            .Select(name =>
            {
                var end = name.StartsWith($"{@namespace}-", StringComparison.Ordinal) ? @namespace.Length : name.IndexOf('-');
                return new ClusterKey(kind.Domain, name[..end], name[(end + 1)..]);
            });
    }
}
