using GitOpsOperator.Reconcile.Plans;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Operator.Commands.Running;

/// <summary>Prints container logs line by line. If there are several pods, each line starts with the pod's name.</summary>
internal sealed class PodLogs(IKubernetes client, TextWriter output)
{
    /// <summary>The annotation that names a pod's main container. <c>kubectl logs</c> uses the same annotation.</summary>
    private const string DefaultContainer = "kubectl.kubernetes.io/default-container";

    public bool Follow { get; init; }

    public bool Previous { get; init; }

    /// <summary>The number of most recent lines to print for each pod, or null for all lines.</summary>
    public int? Tail { get; init; }

    /// <summary>The name of the container, or null for the pod's main container.</summary>
    public string? Container { get; init; }

    public async Task WriteAsync(IReadOnlyList<V1Pod> pods, CancellationToken cancellationToken)
    {
        if (Follow)
        {
            await Task.WhenAll(pods.Select(pod => WriteAsync(pod, isOnly: pods.Count == 1, cancellationToken)));
            return;
        }

        // Read the pods sequentially so that their logs are not interleaved.
        foreach (var pod in pods)
        {
            await WriteAsync(pod, isOnly: pods.Count == 1, cancellationToken);
        }
    }

    private async Task WriteAsync(V1Pod pod, bool isOnly, CancellationToken cancellationToken)
    {
        await using var stream = await KubernetesRequest.QueryAsync(
            $"read logs from pod {pod.Metadata.NamespaceProperty}/{pod.Metadata.Name}",
            () =>
                client.CoreV1.ReadNamespacedPodLogAsync(
                    pod.Metadata.Name,
                    pod.Metadata.NamespaceProperty,
                    container: Container ?? pod.GetAnnotation(DefaultContainer) ?? pod.Spec.Containers[0].Name,
                    follow: Follow,
                    previous: Previous,
                    tailLines: Tail,
                    cancellationToken: cancellationToken
                )
        );
        using var lines = new StreamReader(stream);
        while (await lines.ReadLineAsync(cancellationToken) is { } line)
        {
            await output.WriteLineAsync(MarkdownText.Printable(isOnly ? line : $"{pod.Metadata.Name}  {line}"));
        }
    }
}
