using System.Globalization;

namespace GitOpsOperator.Sandbox.Storm;

/// <summary>
/// The maintenance windows of the cluster under test. The window is closed at the start, and then opens and closes repeatedly. The last
/// window opens before the storm ends and stays open while the clusters converge.
/// </summary>
internal sealed class StormWindows
{
    private static readonly TimeSpan Closed = TimeSpan.FromMinutes(3);

    /// <summary>The shortest window that the operator accepts.</summary>
    private static readonly TimeSpan Open = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan LastOpen = TimeSpan.FromMinutes(30);

    private readonly List<(DateTimeOffset Opens, TimeSpan Duration)> _windows = [];

    /// <param name="start">The time at which the faults start.</param>
    /// <param name="duration">How long faults are injected.</param>
    public StormWindows(DateTimeOffset start, TimeSpan duration)
    {
        var end = start + duration;
        var opens = start + Closed;
        for (; opens + Open < end; opens += Open + Closed)
        {
            _windows.Add((TruncateToMinutes(opens), Open));
        }

        _windows.Add((TruncateToMinutes(opens < end ? opens : end), LastOpen));
    }

    /// <summary>The value of <c>maintenanceWindows</c>. Each window has a schedule that matches one minute of the year.</summary>
    public string Yaml => $"[{string.Join(", ", _windows.Select(window => Format(window.Opens, window.Duration)))}]";

    public bool IsOpen(DateTimeOffset now) => _windows.Exists(window => window.Opens <= now && now < window.Opens + window.Duration);

    private static DateTimeOffset TruncateToMinutes(DateTimeOffset moment) =>
        DateTimeOffset.FromUnixTimeSeconds(moment.ToUnixTimeSeconds() / 60 * 60);

    private static string Format(DateTimeOffset opens, TimeSpan duration) =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"{{cron: \"{opens:m H d M} *\", duration: {duration.TotalMinutes}m, clusters: [etcd/{DesiredCluster.Name}]}}"
        );
}
