namespace GitOpsOperator.Reconcile.Preflight.Quotas;

/// <summary>Predicts the resources that admission adds to a pod, if no dry run returns the pod, as under a nearly full quota.</summary>
internal static class PodEstimate
{
    /// <param name="sibling">A running pod of the cluster, whose injected containers and overhead the new pod gets too.</param>
    /// <param name="siblingTemplate">The template of that pod's workload.</param>
    public static void AddAdmissionDefaults(V1PodSpec pod, IEnumerable<V1LimitRange> ranges, V1PodSpec? sibling, V1PodSpec? siblingTemplate)
    {
        foreach (var container in ListContainers(pod))
        {
            container.Resources = LimitRanges.AddDefaults(container.Resources, ranges);
        }

        if (sibling is null)
        {
            return;
        }

        pod.Overhead = sibling.Overhead;
        if (siblingTemplate is not null)
        {
            var ownNames = ListContainers(siblingTemplate).Concat(ListContainers(pod)).Select(container => container.Name).ToList();
            pod.Containers = [.. pod.Containers, .. sibling.Containers.ExceptBy(ownNames, container => container.Name)];
            pod.InitContainers =
            [
                .. (sibling.InitContainers ?? []).ExceptBy(ownNames, container => container.Name),
                .. pod.InitContainers ?? [],
            ];
            pod.PriorityClassName ??= siblingTemplate.PriorityClassName is null ? sibling.PriorityClassName : null;
        }
    }

    public static IEnumerable<V1Container> ListContainers(V1PodSpec pod) => pod.Containers.Concat(pod.InitContainers ?? []);
}
