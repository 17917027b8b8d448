using System.Net;
using k8s;
using k8s.Autorest;

namespace GitOpsOperator.Operator.Hosting;

/// <summary>
/// Identifies a Kubernetes cluster by the UID of its <c>kube-system</c> namespace. That namespace exists for the lifetime of the cluster.
/// </summary>
internal sealed partial class KubernetesIdentity(IKubernetes client, ILogger<KubernetesIdentity> logger)
{
    private const string Namespace = "kube-system";

    private string? _uid;
    private bool _refused;

    /// <returns>The UID, or null if the operator cannot read the namespace.</returns>
    /// <exception cref="IOException">The request to the API server failed.</exception>
    public async Task<string?> ReadAsync(CancellationToken cancellationToken)
    {
        if (_uid is not null || _refused)
        {
            return _uid;
        }

        try
        {
            _uid = (await client.CoreV1.ReadNamespaceAsync(Namespace, cancellationToken: cancellationToken)).Metadata.Uid;
        }
        catch (HttpOperationException e) when (e.Response.StatusCode is HttpStatusCode.Forbidden or HttpStatusCode.NotFound)
        {
            _refused = true;
            LogUnknown(Namespace, (int)e.Response.StatusCode);
        }
        catch (Exception e) when (e is HttpOperationException or HttpRequestException)
        {
            throw new IOException($"cannot read the Kubernetes cluster's ID from the API server: {e.Message}", e);
        }

        return _uid;
    }

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "cannot read namespace {Namespace} (HTTP {Code}) to identify this Kubernetes cluster. "
            + "As a result, an operator in another Kubernetes cluster could overwrite the status branch"
    )]
    private partial void LogUnknown(string @namespace, int code);
}
