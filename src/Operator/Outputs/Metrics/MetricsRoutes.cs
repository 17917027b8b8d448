using System.Diagnostics.Metrics;
using GitOpsOperator.Reconcile.Engine.Loop;
using GitOpsOperator.Sync;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using OpenTelemetry;
using OpenTelemetry.Metrics;

namespace GitOpsOperator.Operator.Outputs.Metrics;

/// <summary>
/// Serves <c>/metrics</c> for Prometheus. The exporter preallocates memory for its maximum number of series and drops any series beyond
/// that limit. This class therefore creates a new exporter before a gauge exceeds its capacity. Replacing the exporter
/// resets counters to 0, in the same way as a restart.
/// </summary>
/// <param name="extraMeters">
/// The names of additional meters, from the workload modules (etcd, Prometheus and Alertmanager) and the Kubernetes client.
/// </param>
internal sealed class MetricsRoutes(IEnumerable<string> extraMeters) : IDisposable
{
    private static readonly double[] DurationBuckets = [0.005, 0.025, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30];

    private readonly string[] _meters = [OperatorMetrics.MeterName, ReconcileMetrics.MeterName, SyncMetrics.MeterName, .. extraMeters];
    private readonly Lock _gate = new();
    private Exporter? _currentExporter;

    public void Map(WebApplication web)
    {
        _currentExporter = CreateExporter(web, new([]));
        web.MapGet("/metrics", context => ServeScrapeAsync(web, context));
    }

    public void Dispose() => _currentExporter?.Provider.Dispose();

    private async Task ServeScrapeAsync(IApplicationBuilder web, HttpContext context)
    {
        var exporter = AcquireExporter(web);
        try
        {
            await exporter.Handler(context);
        }
        finally
        {
            ReleaseExporter(exporter);
        }
    }

    private Exporter AcquireExporter(IApplicationBuilder web)
    {
        lock (_gate)
        {
            var seriesHashesByGauge = SeriesCapacity.CollectSeriesHashes(_meters);
            var allSeriesFit = _currentExporter!.Capacity.ReserveSeriesAndCheckFit(seriesHashesByGauge);
            if (!allSeriesFit)
            {
                var fullExporter = _currentExporter;
                _currentExporter = CreateExporter(web, new SeriesCapacity(seriesHashesByGauge));
                DisposeExporterIfUnused(fullExporter);
            }

            _currentExporter.ActiveScrapeCount++;
            return _currentExporter;
        }
    }

    private void ReleaseExporter(Exporter exporter)
    {
        lock (_gate)
        {
            exporter.ActiveScrapeCount--;
            DisposeExporterIfUnused(exporter);
        }
    }

    private void DisposeExporterIfUnused(Exporter exporter)
    {
        if (exporter != _currentExporter && exporter.ActiveScrapeCount == 0)
        {
            exporter.Provider.Dispose();
        }
    }

    private Exporter CreateExporter(IApplicationBuilder web, SeriesCapacity capacity)
    {
        var provider = Sdk.CreateMeterProviderBuilder()
            .AddMeter(_meters)
            .AddView(instrument => ConfigureStream(instrument, capacity))
            .AddPrometheusExporter(exporter =>
            {
                exporter.ScopeInfoEnabled = false;
                exporter.TargetInfoEnabled = false;
            })
            .Build();
        var handler = web.New()
            .UseOpenTelemetryPrometheusScrapingEndpoint(
                provider,
                predicate: _ => true,
                path: null,
                configureBranchedPipeline: null,
                optionsName: null
            )
            .Build();
        return new(capacity, provider, handler);
    }

    private static MetricStreamConfiguration? ConfigureStream(Instrument instrument, SeriesCapacity capacity)
    {
        if (instrument.IsObservable)
        {
            return new() { CardinalityLimit = capacity.GetLimit(instrument.Name) };
        }

        var isDuration = instrument.Unit == "s" && instrument.Name.EndsWith(".duration", StringComparison.Ordinal);
        return isDuration ? new ExplicitBucketHistogramConfiguration { Boundaries = DurationBuckets } : null;
    }

    private sealed record Exporter(SeriesCapacity Capacity, MeterProvider Provider, RequestDelegate Handler)
    {
        /// <summary>The number of scrapes in progress.</summary>
        public int ActiveScrapeCount { get; set; }
    }
}
