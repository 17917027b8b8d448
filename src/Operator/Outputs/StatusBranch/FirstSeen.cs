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
    private readonly HashSet<Difference> _cured = [];

    /// <param name="files">The file contents of the branch's <c>drift</c> folder, keyed by path.</param>
    public static FirstSeen In(IEnumerable<KeyValuePair<string, string>> files)
    {
        var seen = new FirstSeen();
        foreach (var (_, content) in files.Where(file => file.Key.EndsWith(".yaml", StringComparison.Ordinal)))
        {
            seen.Take(content);
        }

        return seen;
    }

    /// <summary>
    /// Returns a copy of the report in which each drift entry has its earliest known <c>FirstSeen</c> time. Discards the stored times of
    /// entries that no longer exist.
    /// </summary>
    public ClusterReport Apply(ClusterReport report)
    {
        Forget(report);
        return report with { Drifts = [.. report.Drifts.Select(entry => Earliest(report, entry))] };
    }

    /// <summary>
    /// Discards the stored times of drift entries that are no longer in the report. If corrected drift recurs, it counts as a new entry.
    /// </summary>
    private void Forget(ClusterReport report)
    {
        var open = report.Drifts.Where(entry => entry.CuredAt is null).Select(entry => Difference.FromDrift(report, entry)).ToHashSet();
        var cured = report
            .Drifts.Where(entry => entry.CuredAt is not null)
            .Select(entry => Difference.FromDrift(report, entry))
            .Except(open)
            .ToHashSet();
        foreach (var known in _times.Keys.Where(known => known.Cluster == report.Cluster.ToString()).ToList())
        {
            if (cured.Contains(known))
            {
                _cured.Add(known);
            }
            else if (!open.Contains(known) || _cured.Remove(known))
            {
                _times.Remove(known);
            }
        }
    }

    private DriftEntry Earliest(ClusterReport report, DriftEntry entry) =>
        _times.TryGetValue(Difference.FromDrift(report, entry), out var before) && before < entry.FirstSeen
            ? entry with
            {
                FirstSeen = before,
            }
            : entry;

    private void Take(string content)
    {
        try
        {
            if (Yaml.Deserialize<DriftFileDto?>(content) is { Cluster: { } cluster, Drifts: { } drifts })
            {
                foreach (var drift in drifts.Where(drift => drift is { CuredAt: null, Object: not null, Path: not null }))
                {
                    if (DriftTime.Read(drift.FirstSeen) is { } time)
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
