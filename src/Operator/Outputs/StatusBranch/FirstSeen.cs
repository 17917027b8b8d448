using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Drift.Ledger;
using GitOpsOperator.Reconcile.Reporting;
using YamlDotNet.Core;
using YamlDotNet.Serialization;
using YamlDotNet.Serialization.NamingConventions;

namespace GitOpsOperator.Operator.Outputs.StatusBranch;

/// <summary>
/// Records when each drift entry was first seen, and preserves these times across operator restarts. After a restart, the times are read
/// from the drift reports on the status branch. Unreadable reports are ignored. The times are only displayed and never affect a decision.
/// </summary>
internal sealed class FirstSeen
{
    private static readonly IDeserializer Yaml = new DeserializerBuilder()
        .WithNamingConvention(CamelCaseNamingConvention.Instance)
        .IgnoreUnmatchedProperties()
        .Build();

    private readonly Dictionary<Difference, DateTimeOffset> _times = [];
    private readonly HashSet<Difference> _repairedDrifts = [];

    /// <param name="files">The file contents of the branch's <c>drift</c> folder, keyed by path.</param>
    public static FirstSeen FromFiles(IEnumerable<KeyValuePair<string, string>> files)
    {
        var firstSeen = new FirstSeen();
        foreach (var (_, content) in files.Where(file => file.Key.EndsWith(".yaml", StringComparison.Ordinal)))
        {
            firstSeen.LoadFile(content);
        }

        return firstSeen;
    }

    public ClusterReport RestoreTimes(ClusterReport report)
    {
        RemoveStaleTimes(report);
        return report with { Drifts = [.. report.Drifts.Select(entry => WithEarliestTime(report, entry))] };
    }

    /// <summary>
    /// Discards the stored times of drift entries that are no longer in the report. If corrected drift recurs, it counts as a new entry.
    /// </summary>
    private void RemoveStaleTimes(ClusterReport report)
    {
        var openKeys = report
            .Drifts.Where(entry => entry.ResolvedAt is null)
            .Select(entry => Difference.FromDrift(report, entry))
            .ToHashSet();
        var repairedKeys = report
            .Drifts.Where(entry => entry.ResolvedAt is not null)
            .Select(entry => Difference.FromDrift(report, entry))
            .Except(openKeys)
            .ToHashSet();
        foreach (var key in _times.Keys.Where(key => key.Cluster == report.Cluster.ToString()).ToList())
        {
            if (repairedKeys.Contains(key))
            {
                _repairedDrifts.Add(key);
            }
            else if (!openKeys.Contains(key) || TryReopenDrift(key))
            {
                _times.Remove(key);
            }
        }
    }

    private bool TryReopenDrift(Difference key) => _repairedDrifts.Remove(key);

    private DriftEntry WithEarliestTime(ClusterReport report, DriftEntry entry) =>
        _times.TryGetValue(Difference.FromDrift(report, entry), out var before) && before < entry.FirstSeen
            ? entry with
            {
                FirstSeen = before,
            }
            : entry;

    private void LoadFile(string content)
    {
        try
        {
            if (Yaml.Deserialize<DriftFileDto?>(content) is { Cluster: { } cluster, Drifts: { } drifts })
            {
                foreach (var drift in drifts.Where(drift => drift is { CuredAt: null, Object: not null, Path: not null }))
                {
                    if (DriftTime.Parse(drift.FirstSeen) is { } time)
                    {
                        _times[new(cluster, drift.Object!, drift.Path!, drift.Live)] = time;
                    }
                }
            }
        }
        catch (YamlException)
        {
            // The file is unreadable because a user edited it or another operator version wrote it. The drift entries in the file are
            // treated as new.
        }
    }

    private sealed record Difference(string Cluster, string Target, string Path, string? Live)
    {
        public static Difference FromDrift(ClusterReport report, DriftEntry entry) =>
            new(report.Cluster.ToString(), entry.Fact.Target, entry.Fact.Path, entry.Fact.Live);
    }

    private sealed class DriftFileDto
    {
        public string? Cluster { get; set; }

        public List<DriftFirstSeenDto>? Drifts { get; set; }
    }

    private sealed class DriftFirstSeenDto
    {
        public string? Object { get; set; }

        public string? Path { get; set; }

        public string? Live { get; set; }

        public string? FirstSeen { get; set; }

        public string? CuredAt { get; set; }
    }
}
