using static GitOpsOperator.Sandbox.Tests.Api.Samples;

namespace GitOpsOperator.Sandbox.Tests.Api;

public sealed class ValidationInProcess(InProcessApi api) : ValidationContract(api);

[Tier(Tier.Long)]
public sealed class ValidationOnRealKubernetes(RealApi api) : ValidationContract(api);

/// <summary>Tests that invalid objects are rejected, and that the error identifies the invalid field.</summary>
public abstract class ValidationContract(ApiUnderTest api)
{
    private const int Mebibyte = 1 << 20;

    private static readonly string Long = new('a', 64);

    private static readonly Dictionary<string, (Func<IKubernetesObject<V1ObjectMeta>> Make, string Field)> Refused = new()
    {
        ["a volume with a dot in its name"] = (() => With(Volume("secret-a.b")), "spec.volumes[0].name"),
        ["a volume with a long name"] = (() => With(Volume(Long)), "spec.volumes[0].name"),
        ["two volumes of one name"] = (() => With(Volume("a"), Volume("a")), "spec.volumes[1].name"),
        ["a mount of a volume that is not there"] = (
            () => Of(container => container.VolumeMounts = [Mount("a", "/a")]),
            "spec.containers[0].volumeMounts[0].name"
        ),
        ["two mounts at one path"] = (
            () => Of(container => container.VolumeMounts = [Mount("a", "/a"), Mount("a", "/a")], Volume("a")),
            "spec.containers[0].volumeMounts[1].mountPath"
        ),
        ["a port with a long name"] = (
            () => Of(container => container.Ports = [Port("sixteen-letters-")]),
            "spec.containers[0].ports[0].name"
        ),
        ["a port with a capital letter"] = (() => Of(container => container.Ports = [Port("Web")]), "spec.containers[0].ports[0].name"),
        ["a port whose name is a number"] = (() => Of(container => container.Ports = [Port("9090")]), "spec.containers[0].ports[0].name"),
        ["two ports of one name"] = (
            () => Of(container => container.Ports = [Port("web"), Port("web", 81)]),
            "spec.containers[0].ports[1].name"
        ),
        ["a port beyond the last"] = (
            () => Of(container => container.Ports = [Port("web", 65536)]),
            "spec.containers[0].ports[0].containerPort"
        ),
        ["two containers of one name"] = (
            () =>
            {
                var pod = Pod("p");
                pod.Spec.Containers.Add(pod.Spec.Containers[0]);
                return pod;
            },
            "spec.containers[1].name"
        ),
        ["a first container without an image"] = (
            () =>
            {
                var pod = Pod("p");
                pod.Spec.InitContainers = [new() { Name = "first" }];
                return pod;
            },
            "spec.initContainers[0].image"
        ),
        ["a long host name"] = (
            () =>
            {
                var pod = Pod("p");
                pod.Spec.Hostname = Long;
                return pod;
            },
            "spec.hostname"
        ),
        ["a long label"] = (() => Pod("p", new() { ["a"] = Long }), "metadata.labels"),
        ["a template with a long label"] = (() => Set(template => template.Metadata.Labels["a"] = Long), "spec.template.labels"),
        ["a template with a dot in a volume's name"] = (
            () => Set(template => template.Spec.Volumes = [Volume("a.b")]),
            "spec.template.spec.volumes[1].name"
        ),
        ["a template with a mount of what is neither a volume nor a claim"] = (
            () => Set(template => template.Spec.Containers[0].VolumeMounts = [Mount("data", "/data"), Mount("a", "/a")]),
            "spec.template.spec.containers[0].volumeMounts[1].name"
        ),
        ["a DaemonSet whose template has a dot in a volume's name"] = (
            () =>
                new V1DaemonSet
                {
                    Metadata = new V1ObjectMeta { Name = "nodes" },
                    Spec = new V1DaemonSetSpec { Selector = StatefulSet("web").Spec.Selector, Template = Template(Volume("a.b")) },
                },
            "spec.template.spec.volumes[0].name"
        ),
        ["a Service with a port that has a dot in its name"] = (() => Service(ServicePort("a.b")), "spec.ports[0].name"),
        ["a Service with two ports, one without a name"] = (() => Service(ServicePort("a"), ServicePort(null, 81)), "spec.ports[1].name"),
        ["a Service whose target is no name of a port"] = (
            () => Service(new V1ServicePort { Port = 80, TargetPort = "no_port" }),
            "spec.ports[0].targetPort"
        ),
        ["a Secret of more than a mebibyte"] = (() => Secret(new() { ["a"] = new byte[Mebibyte], ["b"] = [1] }), "data"),
        ["a Secret with a slash in a key"] = (() => Secret(new() { ["a/b"] = [1] }), "data[a/b]"),
        ["a ConfigMap of more than a mebibyte"] = (() => ConfigMap("a", ("a", new string('a', Mebibyte)), ("b", "c")), "[]"),
        ["a ConfigMap with a slash in a key"] = (() => ConfigMap("a", ("a/b", "c")), "data[a/b]"),
        ["annotations of more than 256 KiB"] = (
            () =>
            {
                var map = ConfigMap("a");
                map.Metadata.Annotations = new Dictionary<string, string> { ["a"] = new('a', 256 << 10) };
                return map;
            },
            "metadata.annotations"
        ),
    };

    public static TheoryData<string> Cases => [.. Refused.Keys];

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Theory]
    [MemberData(nameof(Cases))]
    public async Task Invalid_object_is_rejected_with_the_field_path(string description)
    {
        using var session = await ApiSession.OpenAsync(api, Ct);
        var (make, field) = Refused[description];

        var refusal = await RefusalAsync(() => CreateAsync(session, make()));

        Assert.Equal((422, "Invalid"), (refusal.Code, refusal.Reason));
        Assert.Contains(field, refusal.Details.Causes.Select(cause => cause.Field ?? ""));
    }

    [Fact]
    public async Task Secret_and_ConfigMap_accept_exactly_one_mebibyte()
    {
        using var session = await ApiSession.OpenAsync(api, Ct);
        await CreateAsync(session, Secret(new() { ["a"] = new byte[Mebibyte] }));
        await CreateAsync(session, ConfigMap("a", ("a", new string('a', Mebibyte))));
    }

    private static Task CreateAsync(ApiSession session, IKubernetesObject<V1ObjectMeta> item)
    {
        var client = session.Client;
        var namespaceName = session.Namespace;
        return item switch
        {
            V1Pod pod => client.CoreV1.CreateNamespacedPodAsync(pod, namespaceName, cancellationToken: Ct),
            V1StatefulSet set => client.AppsV1.CreateNamespacedStatefulSetAsync(set, namespaceName, cancellationToken: Ct),
            V1DaemonSet set => client.AppsV1.CreateNamespacedDaemonSetAsync(set, namespaceName, cancellationToken: Ct),
            V1Service service => client.CoreV1.CreateNamespacedServiceAsync(service, namespaceName, cancellationToken: Ct),
            V1Secret secret => client.CoreV1.CreateNamespacedSecretAsync(secret, namespaceName, cancellationToken: Ct),
            V1ConfigMap map => client.CoreV1.CreateNamespacedConfigMapAsync(map, namespaceName, cancellationToken: Ct),
            _ => throw new InvalidOperationException($"no case makes a {item.Kind}"),
        };
    }

    private static V1Pod With(params V1Volume[] volumes) => Of(_ => { }, volumes);

    private static V1Pod Of(Action<V1Container> change, params V1Volume[] volumes)
    {
        var pod = Pod("p");
        pod.Spec.Volumes = volumes;
        change(pod.Spec.Containers[0]);
        return pod;
    }

    private static V1StatefulSet Set(Action<V1PodTemplateSpec> change)
    {
        var set = StatefulSet("web");
        change(set.Spec.Template);
        return set;
    }

    private static V1PodTemplateSpec Template(params V1Volume[] volumes)
    {
        var template = StatefulSet("web").Spec.Template;
        template.Spec.Volumes = volumes;
        return template;
    }

    private static V1Service Service(params V1ServicePort[] ports) =>
        new()
        {
            Metadata = new V1ObjectMeta { Name = "svc" },
            Spec = new V1ServiceSpec { Ports = ports },
        };

    private static V1Secret Secret(Dictionary<string, byte[]> data) =>
        new()
        {
            Metadata = new V1ObjectMeta { Name = "s" },
            Data = data,
        };

    private static V1Volume Volume(string name) => new() { Name = name, EmptyDir = new() };

    private static V1VolumeMount Mount(string name, string path) => new() { Name = name, MountPath = path };

    private static V1ContainerPort Port(string name, int number = 80) => new() { Name = name, ContainerPort = number };

    private static V1ServicePort ServicePort(string? name, int number = 80) => new() { Name = name, Port = number };
}
