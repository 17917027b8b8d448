using GitOpsOperator.Domains.Prometheus.Checking;
using GitOpsOperator.Domains.Prometheus.Configuration.Jobs;
using GitOpsOperator.Monitoring.Checking;
using GitOpsOperator.Monitoring.References;
using GitOpsOperator.Monitoring.Selection;

namespace GitOpsOperator.Domains.Prometheus.Assembling;

/// <summary>
/// A rendered configuration in which invalid monitors do not block the valid ones. An invalid monitor keeps its last known good version, as
/// if the API server had rejected the change. If no such version exists, the monitor is skipped.
/// </summary>
/// <param name="Validation">The result after invalid monitors are replaced or skipped. Null if rendering has failed.</param>
internal sealed record ValidatedRendering(RenderingWithValues Rendering, ToolResult? Validation)
{
    public static async Task<ValidatedRendering> RenderAsync(
        RenderingInput input,
        IReferencedObjects? referenced,
        PrometheusLedger ledger,
        PromtoolCheck promtool,
        CancellationToken cancellationToken
    )
    {
        RejectMonitorsWithInvalidSpecs(input, ledger);

        while (true)
        {
            var rendering = await RenderingWithValues.RenderAsync(ledger.WithUsableMonitors(input), referenced, ledger, cancellationToken);
            var (validation, monitorErrors) = await ValidateIfRenderedAsync(rendering, input, promtool, cancellationToken);

            // A job in additionalScrapeConfigs can be named like a monitor's job. The ledger ignores such names.
            var hasNewRejections = ledger.RejectAll(monitorErrors);
            if (!hasNewRejections)
            {
                var locator = new ErrorLocator(promtool, input, ledger);
                return new(rendering, await locator.AddSourceAsync(validation, rendering.Result.Configuration, cancellationToken));
            }
        }
    }

    private static void RejectMonitorsWithInvalidSpecs(RenderingInput input, PrometheusLedger ledger)
    {
        var jobCache = RenderedJobs.GetOrCreate(input);
        foreach (var (name, monitor) in input.Monitors.Where(monitor => ledger.GetForm(monitor.Name) == ResourceForm.Current))
        {
            var errors = jobCache.GetOrComputeErrors(monitor, candidate => MonitorRules.FindErrors(input, candidate));
            if (errors.Length > 0)
            {
                ledger.TryReject(name, errors);
            }
        }
    }

    private static async Task<(ToolResult? Validation, Dictionary<string, string> ErrorsByMonitor)> ValidateIfRenderedAsync(
        RenderingWithValues rendering,
        RenderingInput input,
        PromtoolCheck promtool,
        CancellationToken cancellationToken
    )
    {
        var renderingErrors = GroupErrorsByMonitor(rendering.Result);
        if (renderingErrors.Count == 0 && rendering is { MissingValuesMessage: null, Result.Configuration: { } configuration })
        {
            return await new ConfigurationCheck(promtool, input).ValidateAsync(configuration, cancellationToken);
        }

        return (Validation: null, renderingErrors);
    }

    private static Dictionary<string, string> GroupErrorsByMonitor(RenderingResult result) =>
        result
            .Notes.Where(note => note.IsError)
            .GroupBy(note => RenderingWithValues.FindMonitorName(note.Job))
            .Where(notes => notes.Key is not null)
            .ToDictionary(notes => notes.Key!, notes => string.Join("; ", notes.Select(note => note.Message).Distinct()));
}
