using System.Collections.Immutable;
using GitOpsOperator.Domains.Prometheus.Configuration;

namespace GitOpsOperator.Domains.Prometheus.Assembling;

/// <summary>
/// Tracks the monitors that would make a configuration invalid. Each such monitor falls back to its last known good version. If that
/// version is missing or also invalid, the monitor is skipped.
/// </summary>
/// <param name="former">The last known good version of each monitor, keyed by <c>Kind namespace/name</c>.</param>
internal sealed class InvalidMonitors(RenderingInput input, ImmutableDictionary<string, KeptMonitor> former)
{
    private readonly HashSet<string> _known =
    [
        .. input.Monitors.Select(monitor => monitor.Name),
        .. input.Kept.Select(monitor => monitor.FullName),
    ];

    private ImmutableDictionary<string, string> _kept = ImmutableDictionary<string, string>.Empty;
    private ImmutableDictionary<string, string> _leftOut = ImmutableDictionary<string, string>.Empty;

    /// <summary>The monitors that keep their last known good version, each with its validation error.</summary>
    public ImmutableDictionary<string, string> Kept => _kept;

    public ImmutableDictionary<string, string> LeftOut => _leftOut;

    /// <summary>The rendering input after each invalid monitor has been removed or replaced with its last known good version.</summary>
    public RenderingInput Rest => input.Without(_leftOut.Keys).With(_kept.Keys.Select(name => former[name]));

    /// <summary>Records new validation errors. Returns true if a monitor must be replaced or skipped as a result.</summary>
    /// <param name="faults">
    /// The error of each monitor. A name that matches no monitor is ignored. Such a name can come from a job in
    /// <c>additionalScrapeConfigs</c> that is named like a monitor's job.
    /// </param>
    public bool Add(IEnumerable<(string Monitor, string Fault)> faults)
    {
        var isAny = false;
        foreach (var (monitor, fault) in faults.Where(entry => _known.Contains(entry.Monitor) && !_leftOut.ContainsKey(entry.Monitor)))
        {
            isAny = true;
            var isFormer = _kept.ContainsKey(monitor) || input.Kept.Any(kept => kept.FullName == monitor);
            if (!isFormer && former.ContainsKey(monitor))
            {
                _kept = _kept.Add(monitor, fault);
                continue;
            }

            _leftOut = _leftOut.Add(monitor, _kept.GetValueOrDefault(monitor, fault));
            _kept = _kept.Remove(monitor);
        }

        return isAny;
    }
}
