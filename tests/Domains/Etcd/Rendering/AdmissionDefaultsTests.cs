using GitOpsOperator.Domains.Etcd.Drifts;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.TestKit.Drift;

namespace GitOpsOperator.Domains.Etcd.Tests.Rendering;

/// <summary>
/// Tests resources that Kubernetes adds during admission. A LimitRange adds its defaults to each pod. A webhook, such as that of GKE
/// Autopilot, also adds defaults to the StatefulSet while the operator applies it.
/// </summary>
public sealed class AdmissionDefaultsTests
{
    private const string Partial = "resources: {requests: {memory: 128Mi}}";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("", false)]
    [InlineData("", true)]
    [InlineData(Partial, false)]
    [InlineData(Partial, true)]
    public async Task Default_resources_are_not_reported_as_differences(string fields, bool changesStatefulSet)
    {
        var desired = Manifests.Desired(fields);
        var live = EtcdTestStates.AtRestAsRendered(desired);
        var set = EtcdRendering.RenderStatefulSet(desired.GetEffectiveTarget(live), 0, isVoter: true);
        var template = EtcdRendering.RenderStatefulSet(desired.GetEffectiveTarget(live), 0, isVoter: true).Spec.Template;
        var pod = new V1Pod { Metadata = template.Metadata, Spec = template.Spec };
        pod.Metadata.Name = "orders-0-0";
        pod.Spec.Volumes =
        [
            .. pod.Spec.Volumes ?? [],
            new()
            {
                Name = "data",
                PersistentVolumeClaim = new() { ClaimName = "data" },
            },
        ];
        AddDefaults(pod.Spec);
        if (changesStatefulSet)
        {
            AddDefaults(set.Spec.Template.Spec);
        }

        await using var api = await ManualEditRunner.StartAsync(desired.Owner, Token);
        await api.Objects.ApplyAsync(api.Objects.Kinds.StatefulSets, set, Token);
        await api.Client.CoreV1.CreateNamespacedPodAsync(pod, "default", fieldManager: "kube-controller-manager", cancellationToken: Token);

        // The manual edit proves that the operator compares this member's objects.
        await api.PatchAsync(set, new V1Patch("""{"spec": {"replicas": 2}}""", V1Patch.PatchType.MergePatch), Token);
        await api.View.StatefulSets.WaitAsync(ObjectKey.From(set), item => item?.Spec.Replicas == 2, Token);
        await Eventually.TrueAsync(() => api.View.Pods.Objects.Count > 0, "the pod", Token);

        var differences = (await new EtcdDrift(api.View, api.CreateDetector()).DetectAsync(desired, live, Token)).Where(fact =>
            fact.Target is "StatefulSet/orders-0" or "Pod/orders-0-0"
        );
        Assert.Equal(["Drift spec.replicas"], differences.Select(fact => $"{fact.Class} {fact.Path}"));
    }

    private static void AddDefaults(V1PodSpec pod)
    {
        var container = pod.Containers[0];
        container.Resources = new()
        {
            Requests = WithDefaults(container.Resources?.Requests),
            Limits = WithDefaults(container.Resources?.Limits),
        };

        static Dictionary<string, ResourceQuantity> WithDefaults(IDictionary<string, ResourceQuantity>? specified)
        {
            var quantities = specified?.ToDictionary() ?? [];
            quantities.TryAdd("cpu", new("500m"));
            quantities.TryAdd("memory", new("2Gi"));
            quantities.TryAdd("ephemeral-storage", new("1Gi"));
            return quantities;
        }
    }
}
