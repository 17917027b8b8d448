using GitOpsOperator.Reconcile.Plans;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Operator.Commands.Running;

/// <summary>What containers have written, line by line. Of several pods each line says of which it is.</summary>
internal sealed class PodLogs(IKubernetes client, TextWriter output)
{
    /// <summary>The annotation that names a pod's main container, as for <c>kubectl logs</c>.</summary>
    private const string DefaultContainer = "kubectl.kubernetes.io/default-container";

    public bool Follow { get; init; }

    public bool Previous { get; init; }

    /// <summary>Lines of each pod; null for all.</summary>
    public int? Tail { get; init; }

    /// <summary>Null for the one that does the pod's work.</summary>
    public string? Container { get; init; }

    public async Task WriteAsync(IReadOnlyList<V1Pod> pods, CancellationToken cancellationToken)
    {
        if (Follow)
        {
            await Task.WhenAll(pods.Select(pod => WriteAsync(pod, isOnly: pods.Count == 1, cancellationToken)));
            return;
        }

        // One after the other, so that what a pod has written stays together.
        foreach (var pod in pods)
        {
            await WriteAsync(pod, isOnly: pods.Count == 1, cancellationToken);
        }
    }

    private async Task WriteAsync(V1Pod pod, bool isOnly, CancellationToken cancellationToken)
    {
        await using var stream = await KubernetesQuestion.AskAsync(
            $"show the log of pod {pod.Metadata.NamespaceProperty}/{pod.Metadata.Name}",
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
