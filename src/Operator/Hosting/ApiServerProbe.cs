using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Specs.Values;
using k8s;
using k8s.Autorest;

namespace GitOpsOperator.Operator.Hosting;

/// <summary>
/// Checks the connection to the API server before any watches start. An unreachable server then produces one error instead of one for each
/// watch.
/// </summary>
internal static class ApiServerProbe
{
    /// <summary>
    /// The timeout for the check, which is similar to kubectl's timeout. On a busy machine, the first TLS handshake of a process can take
    /// many seconds.
    /// </summary>
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Prints the address of the API server. The address is written to standard error to keep it separate from the command's results.
    /// </summary>
    public static void PrintAddress(IKubernetes client, Terminal terminal) => terminal.Warn($"Kubernetes API: {client.BaseUri}");

    /// <summary>Creates a client for a command, checks the connection and prints the address. The caller disposes of the client.</summary>
    /// <exception cref="IOException">The API server does not respond. The message includes the cause and the fix.</exception>
    public static async Task<Kubernetes> ConnectAsync(
        OperatorConfiguration configuration,
        Terminal terminal,
        CancellationToken cancellationToken
    )
    {
        var client = new Kubernetes(KubernetesAccess.LoadConfiguration(configuration.Kubeconfig, configuration.Context));
        try
        {
            await GetVersionAsync(client, TimeProvider.System, cancellationToken);
            PrintAddress(client, terminal);
            return client;
        }
        catch
        {
            client.Dispose();
            throw;
        }
    }

    /// <inheritdoc cref="GetVersionAsync(Kubernetes, TimeSpan, TimeProvider, CancellationToken)"/>
    public static Task<string> GetVersionAsync(Kubernetes client, TimeProvider time, CancellationToken cancellationToken) =>
        GetVersionAsync(client, Deadline, time, cancellationToken);

    /// <returns>
    /// The Kubernetes version. It is empty if the server returns an HTTP error, which still proves that the server is reachable.
    /// </returns>
    /// <exception cref="IOException">The API server does not respond. The message includes the cause and the fix.</exception>
    public static async Task<string> GetVersionAsync(
        Kubernetes client,
        TimeSpan timeout,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        using var timeLimit = new TimeLimit(timeout, time, cancellationToken);
        try
        {
            return (await client.Version.GetCodeAsync(timeLimit.Token)).GitVersion;
        }
        catch (HttpOperationException)
        {
            return "";
        }
        catch (OperationCanceledException exception) when (!cancellationToken.IsCancellationRequested)
        {
            throw CreateUnreachableException(client, $"timed out after {timeout.TotalSeconds:0} s", exception);
        }
        catch (Exception exception) when (exception is HttpRequestException or IOException or TimeoutException)
        {
            throw CreateUnreachableException(client, exception.GetBaseException().Message, exception);
        }
    }

    private static IOException CreateUnreachableException(Kubernetes client, string reason, Exception cause) =>
        new($"Cannot reach the Kubernetes API at {client.BaseUri}: {reason.TrimEnd('.')}. Check the kubeconfig and the network", cause);
}
