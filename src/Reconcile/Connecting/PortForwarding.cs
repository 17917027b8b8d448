using System.Net;
using System.Net.WebSockets;

namespace GitOpsOperator.Reconcile.Connecting;

/// <summary>
/// Opens connections to pod ports through the API server and the kubelet (<c>pods/portforward</c>), like <c>kubectl port-forward</c>.
/// </summary>
internal sealed class PortForwarding
{
    private readonly Kubernetes _client;

    /// <param name="serverName">The name in the API server's certificate, or null if it matches the host in the server's URL.</param>
    public PortForwarding(Kubernetes client, string? serverName)
    {
        _client = client;
        _client.CreateWebSocketBuilder = () => new Handshake(serverName);
    }

    /// <exception cref="PortForwardException">
    /// The connection could not be opened. A closed port does not cause this exception, because it is detected only when the stream is
    /// used.
    /// </exception>
    public async Task<Stream> OpenAsync(ObjectKey pod, int port, CancellationToken cancellationToken)
    {
        try
        {
            return new PortForwardStream(
                await _client.WebSocketNamespacedPodPortForwardAsync(
                    pod.Name,
                    pod.Namespace,
                    [port],
                    WebSocketProtocol.V4BinaryWebsocketProtocol,
                    cancellationToken: cancellationToken
                )
            );
        }
        catch (WebSocketException exception)
        {
            throw PortForwardException.Create(pod, code: null, exception);
        }
        catch (HandshakeException exception)
        {
            throw PortForwardException.Create(pod, exception.Code, exception);
        }
    }

    /// <summary>Captures the HTTP status of a rejected WebSocket handshake, which the client library would otherwise discard.</summary>
    private sealed class Handshake : WebSocketBuilder
    {
        public Handshake(string? serverName)
        {
            Options.CollectHttpResponseDetails = true;
            if (serverName is not null)
            {
                Options.SetRequestHeader("Host", serverName);
            }
        }

        public override async Task<WebSocket> BuildAndConnectAsync(Uri uri, CancellationToken cancellationToken)
        {
            try
            {
                return await base.BuildAndConnectAsync(uri, cancellationToken);
            }
            catch (WebSocketException exception) when (WebSocket.HttpStatusCode != default)
            {
                throw new HandshakeException(WebSocket.HttpStatusCode, exception);
            }
        }
    }

    private sealed class HandshakeException(HttpStatusCode code, Exception inner) : Exception(inner.Message, inner)
    {
        public HttpStatusCode Code { get; } = code;
    }
}

/// <summary>Thrown when the API server does not open a connection to a pod.</summary>
/// <param name="remedy">The fix, as an imperative sentence without a period.</param>
/// <param name="isPodSpecific">Whether the failure may affect only this pod, for example because its node is down.</param>
internal sealed class PortForwardException(string reason, string remedy, bool isPodSpecific, Exception? inner = null)
    : IOException(reason, inner)
{
    public string Remedy { get; } = remedy;

    public bool IsPodSpecific { get; } = isPodSpecific;

    /// <summary>Whether the account lacks the permission for all pods in the namespace.</summary>
    public bool IsDenied { get; private init; }

    /// <param name="code">The API server's status code, or null if the server did not respond.</param>
    public static PortForwardException Create(ObjectKey pod, HttpStatusCode? code, Exception inner) =>
        code switch
        {
            HttpStatusCode.Forbidden => new(
                $"this account does not have permission to port-forward to pods in namespace {pod.Namespace}",
                "Grant get and create on pods/portforward in that namespace (see deploy/plan/rbac.yaml), "
                    + "or run the command inside the cluster",
                isPodSpecific: false,
                inner
            )
            {
                IsDenied = true,
            },
            HttpStatusCode.NotFound => new($"pod {pod} does not exist", "Try again when the pod is running", isPodSpecific: true, inner),
            >= HttpStatusCode.InternalServerError => new(
                $"the API server cannot reach the kubelet for pod {pod} (HTTP {(int)code})",
                "Check that the pod's node is ready (kubectl get nodes) and that kubectl port-forward works",
                isPodSpecific: true,
                inner
            ),
            null => new(
                $"port forwarding to pod {pod} failed: {inner.Message}",
                "Check that kubectl port-forward works from this machine",
                isPodSpecific: false,
                inner
            ),
            _ => new(
                $"the API server rejected port forwarding to pod {pod} (HTTP {(int)code})",
                "Check that all proxies between this machine and the API server allow WebSocket connections",
                isPodSpecific: false,
                inner
            ),
        };

    /// <summary>Creates the error for a request that the API server has not responded to yet.</summary>
    public static PortForwardException CreateTimeout(ObjectKey pod) =>
        new(
            $"port forwarding to pod {pod} timed out",
            "Check that the pod's node is ready (kubectl get nodes) and that kubectl port-forward works",
            isPodSpecific: true
        );
}
