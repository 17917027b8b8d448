namespace GitOpsOperator.Reconcile.Preflight.Quotas;

/// <summary>Counts objects as ResourceQuotas do (https://kubernetes.io/docs/concepts/policy/resource-quotas/).</summary>
internal static class QuotaUsage
{
    /// <summary>Returns the object's amounts under every resource name that a quota can use.</summary>
    public static Dictionary<string, decimal> Measure(IKubernetesObject<V1ObjectMeta> item)
    {
        var type = item.GetKubernetesTypeMetadata();
        var usage = new Dictionary<string, decimal> { [$"count/{type.PluralName}.{type.Group}".TrimEnd('.')] = 1 };
        if (item is V1Pod { Status.Phase: "Succeeded" or "Failed" })
        {
            return usage;
        }

        usage[type.PluralName] = 1;
        switch (item)
        {
            case V1Pod { Spec: { } pod }:
                foreach (var (resource, amount) in PodResources.SumRequests(pod))
                {
                    usage[resource] = usage[$"requests.{resource}"] = amount;
                }

                foreach (var (resource, amount) in PodResources.SumLimits(pod))
                {
                    usage[$"limits.{resource}"] = amount;
                }

                break;
            case V1PersistentVolumeClaim { Spec: not null } claim:
                var classPrefix = $"{claim.Spec.StorageClassName}.storageclass.storage.k8s.io/";
                usage[classPrefix + type.PluralName] = 1;
                usage["requests.storage"] = usage[classPrefix + "requests.storage"] = (decimal)(ClaimRequest.GetSize(claim)?.Units ?? 0);
                break;
            case V1Service { Spec: { Type: "NodePort" or "LoadBalancer" } service }:
                usage["services.loadbalancers"] = service.Type == "LoadBalancer" ? 1 : 0;
                usage["services.nodeports"] = service.Ports.Count(port =>
                    service.AllocateLoadBalancerNodePorts != false || port.NodePort > 0
                );
                break;
        }

        return usage;
    }

    public static bool IsInScope(V1ResourceQuota quota, IKubernetesObject<V1ObjectMeta> item) =>
        (quota.Spec.Scopes ?? [])
            .Select(scope => new V1ScopedResourceSelectorRequirement { ScopeName = scope, OperatorProperty = "Exists" })
            .Concat(quota.Spec.ScopeSelector?.MatchExpressions ?? [])
            .All(scope => MatchesScope(scope, item));

    /// <summary>A quota on CPU or memory rejects a pod unless every container states that amount.</summary>
    public static string? FindUnspecifiedResource(V1ResourceQuota quota, V1Pod pod)
    {
        bool IsSpecified(string resource, V1ResourceRequirements? amounts) =>
            resource.Split('.') switch
            {
                ["limits", "cpu" or "memory"] parts => amounts?.Limits?.ContainsKey(parts[1]) == true,
                [.., "cpu" or "memory"] parts => amounts?.Requests?.ContainsKey(parts[^1]) == true
                    || IsSpecified($"limits.{parts[^1]}", amounts),
                _ => true,
            };

        var containers = pod.Spec.Containers.Concat(pod.Spec.InitContainers ?? []);
        return IsInScope(quota, pod)
            ? quota.Spec.Hard.Keys.FirstOrDefault(resource => !containers.All(container => IsSpecified(resource, container.Resources)))
            : null;
    }

    private static bool MatchesScope(V1ScopedResourceSelectorRequirement scope, IKubernetesObject<V1ObjectMeta> item) =>
        (scope.ScopeName, item) switch
        {
            ("Terminating", V1Pod pod) => pod.Spec.ActiveDeadlineSeconds is not null,
            ("NotTerminating", V1Pod pod) => pod.Spec.ActiveDeadlineSeconds is null,
            ("BestEffort", V1Pod pod) => IsBestEffort(pod),
            ("NotBestEffort", V1Pod pod) => !IsBestEffort(pod),
            ("PriorityClass", V1Pod pod) => MatchesValue(scope, pod.Spec.PriorityClassName),
            ("CrossNamespacePodAffinity", V1Pod pod) => ListAffinityTerms(pod.Spec.Affinity)
                .Any(term => term is { Namespaces.Count: > 0 } or { NamespaceSelector: not null }),
            ("VolumeAttributesClass", V1PersistentVolumeClaim claim) => MatchesValue(scope, claim.Spec?.VolumeAttributesClassName),
            _ => false,
        };

    private static bool IsBestEffort(V1Pod pod) => !PodResources.SumRequests(pod.Spec).Keys.Any(resource => resource is "cpu" or "memory");

    private static IEnumerable<V1PodAffinityTerm> ListAffinityTerms(V1Affinity? affinity) =>
        [
            .. affinity?.PodAffinity?.RequiredDuringSchedulingIgnoredDuringExecution ?? [],
            .. affinity?.PodAntiAffinity?.RequiredDuringSchedulingIgnoredDuringExecution ?? [],
            .. affinity?.PodAffinity?.PreferredDuringSchedulingIgnoredDuringExecution?.Select(term => term.PodAffinityTerm) ?? [],
            .. affinity?.PodAntiAffinity?.PreferredDuringSchedulingIgnoredDuringExecution?.Select(term => term.PodAffinityTerm) ?? [],
        ];

    private static bool MatchesValue(V1ScopedResourceSelectorRequirement scope, string? value) =>
        scope.OperatorProperty switch
        {
            "In" => scope.Values?.Contains(value) == true,
            "NotIn" => scope.Values?.Contains(value) != true,
            "DoesNotExist" => string.IsNullOrEmpty(value),
            _ => !string.IsNullOrEmpty(value),
        };
}
