using System.Diagnostics.Metrics;

namespace GitOpsOperator.Operator.Outputs.Metrics;

/// <summary>Counts and times every API server request. For a watch, only the time until the stream opens is measured.</summary>
internal sealed class KubernetesCallMetrics(TimeProvider time) : DelegatingHandler
{
    public const string MeterName = "GitOpsOperator.Kubernetes";

    private static readonly Meter Meter = new(MeterName);

    private static readonly Histogram<double> Calls = Meter.CreateHistogram<double>(
        "gitops_operator.kubernetes.call.duration",
        "s",
        "Duration of API server requests, by verb, resource and status code. The code is 'none' if there was no response"
    );

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var sentAt = time.GetTimestamp();
        var code = "none";
        try
        {
            var response = await base.SendAsync(request, cancellationToken);
            code = ((int)response.StatusCode).ToString(CultureInfo.InvariantCulture);
            return response;
        }
        finally
        {
            var (verb, resource) = KubernetesCall.Classify(request.Method.Method, request.RequestUri);
            Calls.Record(time.GetElapsedTime(sentAt).TotalSeconds, new("verb", verb), new("resource", resource), new("code", code));
        }
    }
}
