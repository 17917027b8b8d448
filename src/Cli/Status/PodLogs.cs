using GitOpsOperator.Reconcile.Objects.Pods;

namespace GitOpsOperator.Cli.Status;

/// <summary>Prints container logs line by line. If there are several pods, each line starts with the pod's name.</summary>
/// <param name="Tail">The number of most recent lines to print for each pod, or null for all lines.</param>
/// <param name="Container">The name of the container, or null for the pod's main container.</param>
internal sealed record PodLogs(IKubernetes Client, Terminal Terminal, bool Follow, bool Previous, int? Tail, string? Container)
{
    public async Task PrintLogsAsync(IReadOnlyList<V1Pod> pods, CancellationToken cancellationToken)
    {
        if (Follow)
        {
            await Task.WhenAll(pods.Select(pod => PrintLogsAsync(pod, isOnlyPod: pods.Count == 1, cancellationToken)));
            return;
        }

        // Read the pods sequentially so that their logs are not interleaved.
        foreach (var pod in pods)
        {
            await PrintLogsAsync(pod, isOnlyPod: pods.Count == 1, cancellationToken);
        }
    }

    private async Task PrintLogsAsync(V1Pod pod, bool isOnlyPod, CancellationToken cancellationToken)
    {
        var request = Client.CoreV1.ReadNamespacedPodLogAsync(
            pod.Name(),
            pod.Namespace(),
            container: Container ?? (PodContainers.FindMain(pod) ?? pod.Spec.Containers[0]).Name,
            follow: Follow,
            previous: Previous,
            tailLines: Tail,
            cancellationToken: cancellationToken
        );
        await using var stream = await request.WrapApiErrorAsync($"read logs from pod {pod.Namespace()}/{pod.Name()}");
        using var reader = new StreamReader(stream);
        while (await reader.ReadLineAsync(cancellationToken) is { } line)
        {
            Terminal.Print(isOnlyPod ? line : $"{pod.Metadata.Name}  {line}");
        }
    }
}
