using GitOpsOperator.Domains.Prometheus.Checking;
using GitOpsOperator.Domains.Prometheus.Configuration;

namespace GitOpsOperator.Domains.Prometheus.Assembling;

/// <summary>
/// A rendering without the monitors that would have had it refused: each is judged by itself, and the others go on. One that was at work
/// stays as it was, as if the API server had refused the change.
/// </summary>
/// <param name="Fault">What promtool still has against the whole, without secrets; null where nothing, or there is none.</param>
internal sealed record SoundRendering(RenderingWithValues Rendering, PromtoolFault? Fault)
{
    public static async Task<SoundRendering> RenderAsync(
        RenderingInput input,
        IReferencedObjects? referenced,
        LackingMonitors lacking,
        PromtoolCheck promtool,
        CancellationToken cancellationToken
    )
    {
        var known = RenderedJobs.Create(input);
        var faulty = new FaultyMonitors(input, MonitorsAtWork.FromFiles(lacking.AtWork));
        faulty.Add(
            input
                .Monitors.Select(monitor => (monitor.Name, known.FaultsOf(monitor.Object, one => MonitorRules.FaultsOf(input, one))))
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
            PromtoolFault? fault = null;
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

    /// <summary>Monitors that could not even be rendered, with the reason.</summary>
    private static Dictionary<string, string> Refused(RenderingResult result) =>
        result
            .Notes.Where(note => note.Refuses)
            .GroupBy(note => RenderingWithValues.MonitorOf(note.Job))
            .Where(notes => notes.Key is not null)
            .ToDictionary(notes => notes.Key!, notes => string.Join("; ", notes.Select(note => note.Message).Distinct()));
}
