namespace GitOpsOperator.Reconcile.Preflight.Restarts;

/// <summary>
/// Finds changes after which a pod may be unable to write to its PVCs, which a trial pod does not mount. A new block volume belongs to
/// root, and the kubelet changes the ownership of a volume only for a pod with <c>fsGroup</c>.
/// </summary>
internal static class VolumeOwnership
{
    private const long Root = 0;

    /// <summary>The user in the images of Prometheus and Alertmanager. The operator or OpenShift sets the other servers' users.</summary>
    private const long DefaultUser = 65534;

    /// <param name="admittedPod">The result of a dry run, which includes the IDs that OpenShift assigns.</param>
    internal static PodProblem? FindProblem(V1Pod admittedPod, V1Pod? currentPod)
    {
        var next = admittedPod.Spec;
        if (currentPod?.Spec is not { } current || next.SecurityContext?.FsGroup is not null)
        {
            return null;
        }

        var problems =
            from container in next.Containers
            from volume in ListWritableClaims(next, container)
            where !IsPreparedByRoot(next, volume)
            let cause = FindRiskyChange(current, next, container, volume)
            where cause is not null
            select new PodProblem(
                PodVerdict.MayFail,
                $"container {container.Name} may be unable to write to volume {volume}, because {cause} and the pod has no fsGroup",
                "Set securityContext.fsGroup in the manifest, for example to 65534"
            );
        return problems.FirstOrDefault();
    }

    private static string? FindRiskyChange(V1PodSpec current, V1PodSpec next, V1Container container, string volume)
    {
        var user = GetUser(next, container);
        if (!IsClaim(current, volume))
        {
            return user == Root ? null : "a new volume usually belongs to root";
        }

        if (current.Containers.FirstOrDefault(candidate => candidate.Name == container.Name) is not { } currentContainer)
        {
            return null;
        }

        // The containers drop all capabilities, so even root cannot write to another user's files.
        if (user != GetUser(current, currentContainer))
        {
            return "its user changes";
        }

        var losesGroup = ListGroups(current, currentContainer).Except(ListGroups(next, container)).Any();
        return losesGroup && user != Root ? "its user leaves a group" : null;
    }

    /// <summary>An init container that runs chown is the usual solution for storage that ignores <c>fsGroup</c>.</summary>
    private static bool IsPreparedByRoot(V1PodSpec pod, string volume) =>
        (pod.InitContainers ?? []).Any(container => GetUser(pod, container) == Root && ListWritableClaims(pod, container).Contains(volume));

    private static IEnumerable<string> ListWritableClaims(V1PodSpec pod, V1Container container) =>
        (container.VolumeMounts ?? [])
            .Where(mount => mount.ReadOnlyProperty != true && IsClaim(pod, mount.Name))
            .Select(mount => mount.Name);

    private static bool IsClaim(V1PodSpec pod, string name) =>
        pod.Volumes?.FirstOrDefault(volume => volume.Name == name)
            is { PersistentVolumeClaim.ReadOnlyProperty: not true }
                or { Ephemeral: not null };

    private static long GetUser(V1PodSpec pod, V1Container container) =>
        container.SecurityContext?.RunAsUser ?? pod.SecurityContext?.RunAsUser ?? DefaultUser;

    private static IEnumerable<long> ListGroups(V1PodSpec pod, V1Container container)
    {
        var context = pod.SecurityContext;
        long?[] groups =
        [
            container.SecurityContext?.RunAsGroup ?? context?.RunAsGroup,
            context?.FsGroup,
            .. context?.SupplementalGroups ?? [],
        ];
        return groups.OfType<long>();
    }
}
