using GitOpsOperator.Reconcile.Members.Settings;
using GitOpsOperator.Reconcile.Objects.Pods;

namespace GitOpsOperator.Reconcile.Preflight.Restarts;

/// <summary>Renders a pod that needs the images, objects and node of a replacement, but has no data and starts no server.</summary>
internal static class TrialPod
{
    public const string ClusterAnnotation = OperatorKeyPrefix + "trial-for";

    /// <summary>
    /// The command of all containers except the server. An image may lack a shell, and its own program may have side effects. The runtime
    /// looks for a command only after it has pulled the image and prepared the container.
    /// </summary>
    public const string AbsentCommand = "/gitops-operator-trial-runs-nothing";

    public const string TestPrefix = "configuration-check-";

    /// <summary>Even root cannot create a file or folder in /proc.</summary>
    private const string UnusablePath = "/proc" + AbsentCommand;

    private const string LabelValue = "restart-check";
    private const string OperatorKeyPrefix = "gitops-operator.dev/";

    public static string GetName(PodReplacement replacement) => $"{replacement.Next.Set.Name()}-check";

    /// <summary>Renders the pod with the server as its first container. The resources and the placement are still the template's.</summary>
    public static V1Pod Render(PodReplacement replacement, V1Pod? currentPod)
    {
        var pod = NewPod.Render(replacement.Next.Set);
        var spec = pod.Spec;
        var server = PodContainers.FindMain(pod) ?? spec.Containers[0];

        pod.Metadata = RenderMetadata(replacement, pod, currentPod);
        spec.Volumes = [.. spec.Volumes.Where(volume => ShouldMountInTrial(volume, replacement))];
        spec.Containers = RenderContainers(server, replacement, spec);
        spec.InitContainers = null;
        spec.RestartPolicy = "Never";
        spec.TerminationGracePeriodSeconds = 1;
        spec.Hostname = null;
        spec.Subdomain = null;

        // Nothing sets this condition, so the pod gets no traffic even if a Service selects the user's labels.
        spec.ReadinessGates = [new() { ConditionType = OperatorKeyPrefix + "never-ready" }];

        // With a higher priority, the trial could preempt the pod that it protects.
        spec.PriorityClassName = currentPod?.Spec.PriorityClassName;
        return pod;
    }

    private static List<V1Container> RenderContainers(V1Container server, PodReplacement replacement, V1PodSpec podSpec)
    {
        var sidecars = podSpec.Containers.Concat(podSpec.InitContainers ?? []).Where(container => container != server);
        var testCommands = replacement.Test?.Commands ?? [];
        return
        [
            RenderServerThatExitsAtStartup(server, replacement, podSpec),
            .. sidecars.Select(sidecar => RenderContainer(sidecar.Name, sidecar, [AbsentCommand], podSpec)),
            .. testCommands.Select((command, index) => RenderContainer($"{TestPrefix}{index}", server, command, podSpec)),
        ];
    }

    /// <summary>
    /// Admission policies may require the user's labels. The pod omits the labels by which Services and anti-affinity rules find the
    /// servers. The current pod owns it, so Kubernetes deletes both together.
    /// </summary>
    private static V1ObjectMeta RenderMetadata(PodReplacement replacement, V1Pod template, V1Pod? currentPod)
    {
        var statefulSet = replacement.Next.Set;
        var antiAffinitySelectors = PodPlacement.ListAntiAffinityTerms((currentPod ?? template).Spec).Select(term => term.LabelSelector);
        var serverLabelKeys = antiAffinitySelectors.Append(statefulSet.Spec.Selector).SelectMany(ListLabelKeys).ToHashSet();

        var labels = CopyUserMetadata(template.Labels(), isOmitted: serverLabelKeys.Contains);
        labels[ObjectLabels.Owner] = statefulSet.GetLabel(ObjectLabels.Owner);
        labels[ObjectLabels.Application] = LabelValue;
        labels[ObjectLabels.Instance] = LabelValue;

        // The operator watches only pods with this label.
        labels[ObjectLabels.Member] = LabelValue;

        var annotations = CopyUserMetadata(template.Annotations(), isOmitted: key => key.EndsWith("/scrape", StringComparison.Ordinal));
        annotations[ClusterAnnotation] = $"{replacement.Cluster}";
        annotations["cluster-autoscaler.kubernetes.io/safe-to-evict"] = "true";
        annotations.Remove("karpenter.sh/do-not-disrupt");
        return new()
        {
            Name = GetName(replacement),
            NamespaceProperty = statefulSet.Namespace(),
            Labels = labels,
            Annotations = annotations,
            OwnerReferences = currentPod is null ? null : [RenderOwnerReference(currentPod)],
        };
    }

    private static IEnumerable<string> ListLabelKeys(V1LabelSelector? selector) =>
        [.. selector?.MatchLabels?.Keys ?? [], .. (selector?.MatchExpressions ?? []).Select(expression => expression.Key)];

    private static Dictionary<string, string> CopyUserMetadata(IDictionary<string, string>? valuesByKey, Predicate<string> isOmitted)
    {
        if (valuesByKey is null)
        {
            return [];
        }

        bool IsUserKey(string key) => !isOmitted(key) && !key.StartsWith(OperatorKeyPrefix, StringComparison.Ordinal);
        return valuesByKey.Keys.Where(IsUserKey).ToDictionary(key => key, key => valuesByKey[key]);
    }

    private static V1OwnerReference RenderOwnerReference(V1Pod ownerPod) =>
        new()
        {
            ApiVersion = "v1",
            Kind = V1Pod.KubeKind,
            Name = ownerPod.Name(),
            Uid = ownerPod.Uid(),

            // kubectl drain refuses to evict a pod without a controller.
            Controller = true,
        };

    /// <summary>The operator's own files may not exist before the template changes, and only a configuration test reads them.</summary>
    private static bool ShouldMountInTrial(V1Volume volume, PodReplacement replacement)
    {
        var isGenerated = PodReference.List(volume).Any(reference => replacement.Next.IsGenerated(reference.Name));
        var isUnusedGeneratedVolume = isGenerated && replacement.Test is null;
        var needsClaim = volume.PersistentVolumeClaim is not null || volume.Ephemeral is not null;
        return !needsClaim && !isUnusedGeneratedVolume;
    }

    /// <summary>The servers reject an unknown flag before they print their version. A script could ignore the flag, and serve.</summary>
    private static V1Container RenderServerThatExitsAtStartup(V1Container server, PodReplacement replacement, V1PodSpec podSpec)
    {
        var startsScript = (server.Command ?? []).Any(word => word.EndsWith("sh", StringComparison.Ordinal));
        if (startsScript)
        {
            return RenderContainer(server.Name, server, [.. replacement.VersionCommand ?? [AbsentCommand]], podSpec);
        }

        var fileFlag = replacement.FirstFileFlag;
        var container = RenderContainer(server.Name, server, OmitFlag(server.Command, fileFlag), podSpec);
        container.Args = [.. OmitFlag(server.Args, fileFlag) ?? [], fileFlag is null ? "--version" : $"{fileFlag}={UnusablePath}"];
        return container;
    }

    /// <summary>The servers reject a repeated flag. A container patch can pass the flag's value as a separate argument.</summary>
    private static List<string>? OmitFlag(IList<string>? arguments, string? flag) =>
        arguments?.Where((argument, index) => argument.Split('=')[0] != flag && (index == 0 || arguments[index - 1] != flag)).ToList();

    private static V1Container RenderContainer(string name, V1Container original, IList<string>? command, V1PodSpec podSpec) =>
        new()
        {
            Name = name,
            Image = original.Image,
            ImagePullPolicy = original.ImagePullPolicy,
            Command = command,
            Env = original.Env,
            EnvFrom = original.EnvFrom,
            Resources = original.Resources,
            SecurityContext = original.SecurityContext,
            TerminationMessagePolicy = "FallbackToLogsOnError",
            VolumeMounts = [.. (original.VolumeMounts ?? []).Where(mount => podSpec.Volumes.Any(volume => volume.Name == mount.Name))],
        };
}
