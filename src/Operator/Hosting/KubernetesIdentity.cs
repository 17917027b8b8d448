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
    private bool _isDenied;

    /// <returns>The UID, or null if the operator cannot read the namespace.</returns>
    /// <exception cref="IOException">The request to the API server failed.</exception>
    public async Task<string?> ReadUidAsync(CancellationToken cancellationToken)
    {
        if (_uid is not null || _isDenied)
        {
            return _uid;
        }

        try
        {
            _uid = (await client.CoreV1.ReadNamespaceAsync(Namespace, cancellationToken: cancellationToken)).Metadata.Uid;
        }
        catch (HttpOperationException exception) when (exception.Response.StatusCode is HttpStatusCode.Forbidden or HttpStatusCode.NotFound)
        {
            _isDenied = true;
            LogUidUnreadable(Namespace, (int)exception.Response.StatusCode);
        }
        catch (Exception exception) when (exception is HttpOperationException or HttpRequestException)
        {
            throw new IOException($"cannot read the Kubernetes cluster's ID from the API server: {exception.Message}", exception);
        }

        return _uid;
    }

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "cannot read namespace {Namespace} (HTTP {Code}) to identify this Kubernetes cluster. "
            + "As a result, an operator in another Kubernetes cluster could overwrite the status branch"
    )]
    private partial void LogUidUnreadable(string @namespace, int code);
}
