using System.Collections.Immutable;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Outputs.Page.Charts;

/// <summary>
/// Figures of clusters over the last hours, as this replica has seen them itself; nothing of it outlives the process. It never takes more
/// than some megabytes: points, clusters and figures of one cluster are bounded.
/// </summary>
internal sealed class FigureHistory
{
    /// <summary>One each <see cref="Interval"/>.</summary>
    public const int MaxPoints = 360;

    /// <summary>The number of clusters that have a history. Those that were known first get one.</summary>
    public const int MaxClusters = 2000;

    private const int MaxFigures = 6;

    public static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly Dictionary<ClusterKey, OrderedDictionary<string, Ring>> _clusters = [];

    /// <summary>How many points there are by now.</summary>
    private int _count;

    /// <summary>Takes the next point of every cluster; one that is not there any more is forgotten.</summary>
    public void Record(IReadOnlyCollection<ClusterReport> clusters)
    {
        lock (_lock)
        {
            foreach (var gone in _clusters.Keys.Except(clusters.Select(report => report.Cluster)).ToList())
            {
                _clusters.Remove(gone);
            }

            foreach (var report in clusters)
            {
                if (!_clusters.TryGetValue(report.Cluster, out var rings))
                {
                    if (_clusters.Count == MaxClusters)
                    {
                        continue;
                    }

                    _clusters[report.Cluster] = rings = [];
                }

                foreach (var (name, value, limit, text) in Figures(report))
                {
                    if (!rings.TryGetValue(name, out var ring))
                    {
                        if (rings.Count == MaxFigures)
                        {
                            continue;
                        }

                        rings[name] = ring = new();
                    }

                    ring.Set(_count, (float)value);
                    ring.Limit = limit;
                    ring.Text = text;
                }
            }

            _count++;
        }
    }

    /// <summary>None of a cluster that was not seen yet.</summary>
    public ImmutableArray<FigureSeries> GetSeries(ClusterKey cluster)
    {
        lock (_lock)
        {
            return _clusters.TryGetValue(cluster, out var rings)
                ? [.. rings.Select(ring => new FigureSeries(ring.Key, ring.Value.Read(_count), ring.Value.Limit, ring.Value.Text))]
                : [];
        }
    }

    /// <summary>
    /// Returns a cluster's figures. The member with the highest value counts: it is the first to reach a limit, and the last to catch up.
    /// </summary>
    private static IEnumerable<Figure> Figures(ClusterReport report) =>
        report
            .Members.SelectMany(member => member.Figures)
            .GroupBy(figure => figure.Name)
            .Select(figures => figures.MaxBy(figure => figure.Value)!)
            .Append(
                new(
                    "healthy members",
                    report.Members.Count(member => member.Healthy),
                    report.Members.Length,
                    $"{report.Members.Count(member => member.Healthy)} of {report.Members.Length}"
                )
            );

    private sealed class Ring
    {
        private readonly float[] _values = new float[MaxPoints];
        private readonly int[] _points = new int[MaxPoints];

        public Ring() => Array.Fill(_points, -1);

        public double? Limit { get; set; }

        public string Text { get; set; } = "";

        public void Set(int point, float value) => (_points[point % MaxPoints], _values[point % MaxPoints]) = (point, value);

        /// <summary>The oldest first, from the first that is known; null where nothing was measured.</summary>
        public ImmutableArray<float?> Read(int count) =>
            [
                .. Enumerable
                    .Range(Math.Max(0, count - MaxPoints), Math.Min(count, MaxPoints))
                    .Select(point => _points[point % MaxPoints] == point ? _values[point % MaxPoints] : (float?)null)
                    .SkipWhile(value => value is null),
            ];
    }
}

/// <summary>One figure of a cluster over time.</summary>
/// <param name="Values">One each <see cref="FigureHistory.Interval"/>, the newest last; null where nothing was measured.</param>
/// <param name="Limit">What it must not reach, or is to be; null where there is no such thing.</param>
/// <param name="Text">The newest with its unit, for people.</param>
public sealed record FigureSeries(string Name, ImmutableArray<float?> Values, double? Limit, string Text);
