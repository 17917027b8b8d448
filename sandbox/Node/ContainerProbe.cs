using System.Globalization;
using System.Net;
using System.Net.Sockets;
using GitOpsOperator.Sandbox.Api;
using k8s.Models;

namespace GitOpsOperator.Sandbox.Node;

/// <summary>Runs the HTTP, TCP and exec probes of a container.</summary>
internal sealed class ContainerProbe(V1Container container, IPAddress podIp, ContainerProcess process) : IDisposable
{
#pragma warning disable CA5359 // Like the kubelet, an HTTPS probe does not verify the server certificate.
    private readonly HttpClient _http = new(
        new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            UseProxy = false,
            SslOptions = new() { RemoteCertificateValidationCallback = (_, _, _, _) => true },

            // Use a new connection for each probe, so that the probe behaves like a new client.
            PooledConnectionLifetime = TimeSpan.Zero,
        }
    );
#pragma warning restore CA5359

    public void Dispose() => _http.Dispose();

    /// <summary>Runs a probe once. Returns the reason for the failure, or null if the probe succeeds.</summary>
    public async Task<string?> ProbeAsync(V1Probe probe, TimeProvider time, CancellationToken cancellationToken)
    {
        var timeout = TimeSpan.FromSeconds(probe.TimeoutSeconds ?? 1);
        using var deadline = new CancellationTokenSource(timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancellationToken);
        try
        {
            return probe switch
            {
                { HttpGet: { } http } => await HttpAsync(http, either.Token),
                { TcpSocket: { } tcp } => await TcpAsync(tcp, either.Token),
                { Exec: { } exec } => await process.ExecAsync(exec.Command, CommandStreams.None, either.Token) is not 0 and var code
                    ? $"command exited with code {code}"
                    : null,
                _ => "the sandbox supports only httpGet, tcpSocket and exec probes",
            };
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return $"no response within {timeout.TotalSeconds} s";
        }
        catch (Exception e) when (e is HttpRequestException or SocketException or IOException)
        {
            return e.Message;
        }
    }

    private async Task<string?> HttpAsync(V1HTTPGetAction action, CancellationToken cancellationToken)
    {
        var scheme = action.Scheme == "HTTPS" ? "https" : "http";
        var host = string.IsNullOrEmpty(action.Host) ? podIp.ToString() : action.Host;
        var path = (action.Path ?? "/").TrimStart('/');
        using var request = new HttpRequestMessage(HttpMethod.Get, $"{scheme}://{host}:{Port(action.Port)}/{path}");
        request.Headers.UserAgent.ParseAdd("kube-probe/sandbox");
        request.Headers.ConnectionClose = true;
        foreach (var header in action.HttpHeaders ?? [])
        {
            request.Headers.TryAddWithoutValidation(header.Name, header.Value);
        }

        using var response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
        return (int)response.StatusCode is >= 200 and < 400 ? null : $"HTTP probe failed with statuscode: {(int)response.StatusCode}";
    }

    private async Task<string?> TcpAsync(V1TCPSocketAction action, CancellationToken cancellationToken)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(
            string.IsNullOrEmpty(action.Host) ? podIp : IPAddress.Parse(action.Host),
            Port(action.Port),
            cancellationToken
        );
        return null;
    }

    private int Port(k8s.Models.IntOrString port) =>
        int.TryParse(port.Value, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : container.Ports?.FirstOrDefault(named => named.Name == port.Value)?.ContainerPort
                ?? throw new HttpRequestException($"container {container.Name} has no port named {port.Value}");
}
