using GitOpsOperator.Domains.Prometheus.Checking;
using GitOpsOperator.Domains.Prometheus.Configuration;

namespace GitOpsOperator.Domains.Prometheus.Assembling;

/// <summary>
/// A rendered configuration in which invalid monitors do not block the valid ones. An invalid monitor keeps its last known good version, as
/// if the API server had rejected the change. If no such version exists, the monitor is skipped.
/// </summary>
/// <param name="Fault">
/// The error that promtool still reports after the invalid monitors are replaced or skipped. Secrets in the error are masked. Null if there
/// is no error or promtool is unavailable.
/// </param>
internal sealed record ValidatedRendering(RenderingWithValues Rendering, PromtoolError? Fault)
{
    public static async Task<ValidatedRendering> RenderAsync(
        RenderingInput input,
        IReferencedObjects? referenced,
        UnresolvedMonitors lacking,
        PromtoolCheck promtool,
        CancellationToken cancellationToken
    )
    {
        var known = RenderedJobs.Create(input);
        var faulty = new InvalidMonitors(input, LastKnownGoodMonitors.FromFiles(lacking.AtWork));
        faulty.Add(
            input
                .Monitors.Select(monitor => (monitor.Name, known.FindErrors(monitor.Object, one => MonitorRules.FindErrors(input, one))))
                .Where(monitor => monitor.Item2.Length > 0)
        );
        while (true)
        {
            var rendering = await RenderingWithValues.RenderAsync(faulty.Rest, referenced, lacking, cancellationToken);
            rendering = rendering with
            {
                LeftOut = rendering.LeftOut.AddRange(faulty.LeftOut),
                Kept = rendering.Kept.SetItems(faulty.Kept),
            };
            var faults = Refused(rendering.Result);
            PromtoolError? fault = null;
            if (faults.Count == 0 && rendering is { Missing: null, Result.Configuration: { } configuration })
            {
                (fault, faults) = await new ConfigurationCheck(promtool, input).ReadAsync(configuration, cancellationToken);
            }

            if (!faulty.Add(faults.Select(entry => (entry.Key, entry.Value))))
            {
                return new(rendering, fault);
            }
        }
    }

    /// <summary>Returns the monitors that failed to render, each with the reason.</summary>
    private static Dictionary<string, string> Refused(RenderingResult result) =>
        result
            .Notes.Where(note => note.Refuses)
            .GroupBy(note => RenderingWithValues.MonitorOf(note.Job))
            .Where(notes => notes.Key is not null)
            .ToDictionary(notes => notes.Key!, notes => string.Join("; ", notes.Select(note => note.Message).Distinct()));
}
