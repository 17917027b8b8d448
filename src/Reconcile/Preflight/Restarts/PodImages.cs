namespace GitOpsOperator.Reconcile.Preflight.Restarts;

internal static class PodImages
{
    public static IEnumerable<string> List(V1PodSpec? pod) => ListContainers(pod).Select(container => container.Image).OfType<string>();

    /// <summary>Lists the images that need a registry, including those of volumes.</summary>
    public static IEnumerable<string> ListPulled(V1PodSpec? pod) =>
        ListContainers(pod)
            .Select(container => (container.Image, Policy: container.ImagePullPolicy))
            .Concat((pod?.Volumes ?? []).Select(volume => (Image: volume.Image?.Reference!, Policy: volume.Image?.PullPolicy!)))
            .Where(source => source is { Image: not null, Policy: not "Never" })
            .Select(source => source.Image);

    private static IEnumerable<V1Container> ListContainers(V1PodSpec? pod) => (pod?.Containers ?? []).Concat(pod?.InitContainers ?? []);
}
