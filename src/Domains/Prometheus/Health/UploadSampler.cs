using GitOpsOperator.Monitoring.Health;
using GitOpsOperator.Reconcile.Status.Health;

namespace GitOpsOperator.Domains.Prometheus.Health;

/// <summary>Reads the counters of a Thanos sidecar, which stays ready while its uploads fail.</summary>
internal static class UploadSampler
{
    private const string UploadsMetric = "thanos_shipper_uploads_total";

    /// <summary>Counts only if out-of-order uploads are allowed. Otherwise, a failed upload aborts the whole sync.</summary>
    private const string FailedUploadsMetric = "thanos_shipper_upload_failures_total";

    /// <summary>Stays at zero before Thanos 0.39.</summary>
    private const string FailedSyncsMetric = "thanos_shipper_dir_sync_failures_total";
    private const string FailedRequestsMetric = "thanos_objstore_bucket_operation_failures_total";

    private static readonly HealthProblem UploadsFail = new("uploads", "UploadsFailing", "the Thanos sidecar cannot upload blocks")
    {
        DependsOnlyOnServer = true,
    };

    /// <summary>Returns null unless the pod has a sidecar that uploads blocks and serves plain HTTP on the pod's address.</summary>
    public static async Task<CheckSample?> SampleAsync(
        PrometheusEndpoints endpoints,
        ServerAddress server,
        ImmutableArray<string> podArguments,
        CancellationToken cancellationToken
    )
    {
        if (FindPort(podArguments) is not { } port)
        {
            return null;
        }

        var sidecar = new ServerAddress(new UriBuilder("http", server.Root.Host, port).Uri, CertificateFile: null) { Pod = server.Pod };
        string[] metricNames = [UploadsMetric, FailedUploadsMetric, FailedSyncsMetric, FailedRequestsMetric];
        if (await endpoints.GetMetricsAsync(sidecar, metricNames, cancellationToken) is not { } metrics)
        {
            return new(HealthCheck.Uploads) { IsObserved = false };
        }

        var failedRequests = metrics.ListSeries(FailedRequestsMetric).Sum(series => series.Value);
        var failures = failedRequests + (metrics[FailedUploadsMetric] ?? 0) + (metrics[FailedSyncsMetric] ?? 0);
        var attempts = failures + (metrics[UploadsMetric] ?? 0);
        return new(HealthCheck.Uploads) { Deliveries = [new(UploadsFail.Key, UploadsFail, attempts, failures)] };
    }

    private static int? FindPort(ImmutableArray<string> podArguments)
    {
        // A proxy in the same pod can have its own --http-address.
        var arguments = podArguments.SkipWhile(argument => argument != "sidecar").ToList();
        string? FindValue(string prefix) =>
            arguments.Find(argument => argument.StartsWith(prefix, StringComparison.Ordinal))?[prefix.Length..];

        if (FindValue("--objstore.config") is null || FindValue("--http.config") is not null)
        {
            return null;
        }

        return FindValue("--http-address=") is [':', .. var text] && ushort.TryParse(text, CultureInfo.InvariantCulture, out var port)
            ? port
            : null;
    }
}
