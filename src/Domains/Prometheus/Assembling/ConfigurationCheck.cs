using System.Numerics;
using GitOpsOperator.Domains.Prometheus.Checking;
using GitOpsOperator.Domains.Prometheus.Configuration;

namespace GitOpsOperator.Domains.Prometheus.Assembling;

/// <summary>
/// Has promtool read a configuration, and finds the monitors that it refuses it for, so that they can be left out and the others go on:
/// whoever may write a monitor would decide on everybody's otherwise. One with many jobs is read in parts, each of which is known until one
/// of its own jobs changes.
/// </summary>
internal sealed class ConfigurationCheck(PromtoolCheck promtool, RenderingInput input)
{
    /// <summary>Promtool takes a tenth of a second for so many, and a third of that to start.</summary>
    private const int JobsOfOnePart = 500;

    /// <returns>
    /// What promtool has against it, without secrets, and what is wrong with each monitor, by <c>Kind namespace/name</c>: none where the
    /// fault is in no monitor's jobs.
    /// </returns>
    public async Task<(PromtoolFault? Fault, Dictionary<string, string> Monitors)> ReadAsync(
        ConfigMapping configuration,
        CancellationToken cancellationToken
    )
    {
        var monitors = new Dictionary<string, string>();
        var jobs = (configuration["scrape_configs"] as ConfigSequence)?.ToArray() ?? [];
        var isDivided = jobs.Length > JobsOfOnePart;
        var whole = ShardConfiguration.TextOf(isDivided ? configuration.Without("scrape_configs") : configuration, 0, input.Spec);
        var fault = await AskAsync([whole], () => whole, cancellationToken);
        var global = configuration["global"]!;
        if (fault is not null ? await AskAsync(global, [], cancellationToken) is not null : !isDivided)
        {
            // Nothing is wrong, or it is with what is part of each reading, so that every monitor would seem bad.
            return (fault, monitors);
        }

        foreach (var part in PartsOf(jobs))
        {
            var found = await AskAsync(global, part, cancellationToken);
            fault ??= found;
            if (found is not null)
            {
                await SearchAsync(global, ByMonitor(part), monitors, cancellationToken);
            }
        }

        return (fault, monitors);
    }

    /// <summary>
    /// A monitor is in the same part whatever happens to others, unless their number doubles. Jobs of one name are in one part.
    /// </summary>
    private static IEnumerable<ConfigNode[]> PartsOf(ConfigNode[] jobs)
    {
        var count = BitOperations.RoundUpToPowerOf2((uint)((jobs.Length / JobsOfOnePart) + 1));
        return jobs.GroupBy(job => JobText.Render(job).Place % count).Select(part => part.ToArray());
    }

    private static (string Monitor, ConfigNode[] Jobs)[] ByMonitor(IEnumerable<ConfigNode> jobs) =>
        [
            .. jobs.GroupBy(job => RenderingWithValues.MonitorOf(JobText.NameOf(job)))
                .Where(some => some.Key is not null)
                .Select(some => (some.Key!, some.ToArray())),
        ];

    /// <summary>Half by half: of hundreds, a few bad ones are found with a few dozen readings.</summary>
    private async Task SearchAsync(
        ConfigNode global,
        (string Monitor, ConfigNode[] Jobs)[] monitors,
        Dictionary<string, string> faults,
        CancellationToken cancellationToken
    )
    {
        if (
            monitors.Length == 0
            || await AskAsync(global, monitors.SelectMany(monitor => monitor.Jobs), cancellationToken) is not { } fault
        )
        {
            return;
        }

        if (monitors.Length > 1)
        {
            await SearchAsync(global, monitors[..(monitors.Length / 2)], faults, cancellationToken);
            await SearchAsync(global, monitors[(monitors.Length / 2)..], faults, cancellationToken);
        }
        else if (!fault.IsUnknown)
        {
            faults[monitors[0].Monitor] = $"promtool refuses it: {fault.Text}";
        }
    }

    private Task<PromtoolFault?> AskAsync(ConfigNode global, IEnumerable<ConfigNode> jobs, CancellationToken cancellationToken)
    {
        var rest = new ConfigMapping { { "global", global } };
        return AskAsync(JobText.IdentityOf(rest, jobs, input.Spec), () => JobText.Join(rest, jobs, input.Spec), cancellationToken);
    }

    private async Task<PromtoolFault?> AskAsync(IEnumerable<string> content, Func<string> text, CancellationToken cancellationToken)
    {
        var fault = await promtool.ConfigurationAsync(input.Version, content, text, input.IsAgent, cancellationToken);
        return fault is null ? null : fault with { Text = ConfigurationSecrets.MaskIn(fault.Text, text()) };
    }
}
