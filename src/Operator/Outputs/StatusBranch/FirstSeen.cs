using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Drift.Ledger;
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

    private readonly Dictionary<Difference, DateTimeOffset> _timesByDifference = [];
    private readonly HashSet<Difference> _repairedDrifts = [];

    /// <param name="files">The file contents of the branch's <c>drift</c> folder, keyed by path.</param>
    public static FirstSeen FromFiles(IEnumerable<KeyValuePair<string, string>> files)
    {
        var firstSeen = new FirstSeen();
        foreach (var (_, content) in files.Where(file => file.Key.EndsWith(".yaml", StringComparison.Ordinal)))
        {
            firstSeen.LoadOpenDriftTimes(content);
        }

        return firstSeen;
    }

    public ClusterReport PruneAndRestoreTimes(ClusterReport report)
    {
        TrackRepairsAndRemoveStaleTimes(report);
        return report with { Drifts = [.. report.Drifts.Select(driftEntry => WithEarliestTime(report, driftEntry))] };
    }

    /// <summary>
    /// Discards the stored times of drift entries that are no longer in the report. If corrected drift recurs, it counts as a new entry.
    /// </summary>
    private void TrackRepairsAndRemoveStaleTimes(ClusterReport report)
    {
        var openDifferences = report
            .Drifts.Where(drift => drift.ResolvedAt is null)
            .Select(drift => Difference.FromDrift(report, drift))
            .ToHashSet();
        var repairedDifferences = report
            .Drifts.Where(drift => drift.ResolvedAt is not null)
            .Select(drift => Difference.FromDrift(report, drift))
            .ToHashSet();
        var storedDifferences = _timesByDifference.Keys.Where(difference => difference.Cluster == report.Cluster.ToString()).ToList();
        foreach (var difference in storedDifferences)
        {
            if (openDifferences.Contains(difference))
            {
                var hasRecurred = _repairedDrifts.Remove(difference);
                if (hasRecurred)
                {
                    _timesByDifference.Remove(difference);
                }
            }
            else if (repairedDifferences.Contains(difference))
            {
                _repairedDrifts.Add(difference);
            }
            else
            {
                _timesByDifference.Remove(difference);
            }
        }
    }

    private DriftEntry WithEarliestTime(ClusterReport report, DriftEntry drift)
    {
        if (_timesByDifference.TryGetValue(Difference.FromDrift(report, drift), out var storedTime) && storedTime < drift.FirstSeen)
        {
            return drift with { FirstSeen = storedTime };
        }

        return drift;
    }

    private void LoadOpenDriftTimes(string content)
    {
        var file = ParseDriftFile(content);
        if (file?.Cluster is null || file.Drifts is null)
        {
            return;
        }

        var openDrifts = file.Drifts.Where(drift => drift is { CuredAt: null });
        foreach (var drift in openDrifts)
        {
            if (drift is { Object: { } target, Path: { } path } && DriftTime.Parse(drift.FirstSeen) is { } firstSeenAt)
            {
                _timesByDifference[new Difference(file.Cluster, target, path, drift.Live)] = firstSeenAt;
            }
        }
    }

    private static DriftFileDto? ParseDriftFile(string content)
    {
        try
        {
            return Yaml.Deserialize<DriftFileDto?>(content);
        }
        catch (YamlException)
        {
            // The file is unreadable because a user edited it or another operator version wrote it. The drift entries in the file are
            // treated as new.
            return null;
        }
    }

    private sealed record Difference(string Cluster, string Target, string Path, string? Live)
    {
        public static Difference FromDrift(ClusterReport report, DriftEntry driftEntry) =>
            new(report.Cluster.ToString(), driftEntry.Fact.Target, driftEntry.Fact.Path, driftEntry.Fact.Live);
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
