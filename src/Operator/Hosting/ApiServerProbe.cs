using k8s;
using k8s.Autorest;

namespace GitOpsOperator.Operator.Hosting;

/// <summary>
/// Asks the API server once before everything else does: one that is out of reach is one sentence then, and not one of each watch.
/// </summary>
internal static class ApiServerProbe
{
    /// <summary>About as long as kubectl waits: on a busy machine the first TLS handshake of a process takes many seconds.</summary>
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(30);

    /// <summary>Names the API server that a command acts on, apart from its results.</summary>
    public static Task PrintApiAddressAsync(IKubernetes client) => Console.Error.WriteLineAsync($"Kubernetes API: {client.BaseUri}");

    /// <inheritdoc cref="AskAsync(Kubernetes, TimeSpan, TimeProvider, CancellationToken)"/>
    public static Task<string> AskAsync(Kubernetes client, TimeProvider time, CancellationToken cancellationToken) =>
        AskAsync(client, Deadline, time, cancellationToken);

    /// <returns>What it runs; empty where it does not say, as whoever answers is there.</returns>
    /// <exception cref="IOException">It does not answer; the message says why and what to do.</exception>
    public static async Task<string> AskAsync(Kubernetes client, TimeSpan timeout, TimeProvider time, CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            return (await client.Version.GetCodeAsync(either.Token)).GitVersion;
        }
        catch (HttpOperationException)
        {
            return "";
        }
        catch (Exception e)
            when (e is HttpRequestException or IOException or TimeoutException
                || (e is OperationCanceledException && !cancellationToken.IsCancellationRequested)
            )
        {
            var why = e is OperationCanceledException ? $"no answer within {timeout.TotalSeconds:0} s" : (e.InnerException ?? e).Message;
            throw new IOException(
                $"The Kubernetes API at {client.BaseUri} does not answer: {why.TrimEnd('.')}. Check the kubeconfig and the network",
                e
            );
        }
    }
}
