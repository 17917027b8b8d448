namespace GitOpsOperator.Sandbox.Tests.Node;

/// <summary>
/// A StatefulSet with one real etcd member, and its supporting objects. They resemble the objects that the operator creates.
/// </summary>
internal static class EtcdSet
{
    public const string Name = "orders-0";
    public const string Pod = "orders-0-0";
    public const string Service = "orders-peers";
    public const string Boot = "orders-0-boot";

    /// <summary>Creates the objects in a namespace, and waits until the pod is ready.</summary>
    public static async Task StartAsync(IKubernetes client, string @namespace, CancellationToken cancellationToken)
    {
        await client.CoreV1.CreateNamespacedServiceAsync(PeerService(), @namespace, cancellationToken: cancellationToken);
        await client.CoreV1.CreateNamespacedConfigMapAsync(BootMap(@namespace, "new"), @namespace, cancellationToken: cancellationToken);
        await client.AppsV1.CreateNamespacedStatefulSetAsync(Set(), @namespace, cancellationToken: cancellationToken);
        await SandboxFixture.UntilAsync(
            async () =>
                (await client.CoreV1.ListNamespacedPodAsync(@namespace, cancellationToken: cancellationToken)).Items.SingleOrDefault(),
            pod => pod is not null && StatefulSetPlan.IsReady(pod),
            cancellationToken
        );
    }

    public static V1Service PeerService() =>
        new()
        {
            Metadata = new() { Name = Service },
            Spec = new()
            {
                ClusterIP = "None",
                PublishNotReadyAddresses = true,
                Selector = new Dictionary<string, string> { ["app"] = "orders" },
                Ports = [new() { Name = "client", Port = 2379 }, new() { Name = "peer", Port = 2380 }],
            },
        };

    public static V1ConfigMap BootMap(string @namespace, string state, string? extraValue = null) =>
        new()
        {
            Metadata = new() { Name = Boot },
            Data = new Dictionary<string, string>
            {
                ["ETCD_INITIAL_CLUSTER"] = $"{Name}=http://{Pod}.{Service}.{@namespace}.svc:2380",
                ["ETCD_INITIAL_CLUSTER_STATE"] = state,
                ["ETCD_INITIAL_CLUSTER_TOKEN"] = extraValue ?? "one",
            },
        };

    public static V1StatefulSet Set() =>
        new()
        {
            Metadata = new() { Name = Name },
            Spec = new()
            {
                ServiceName = Service,
                Replicas = 1,
                UpdateStrategy = new() { Type = "OnDelete" },
                Selector = new() { MatchLabels = new Dictionary<string, string> { ["app"] = "orders" } },
                Template = new()
                {
                    Metadata = new() { Labels = new Dictionary<string, string> { ["app"] = "orders" } },
                    Spec = new()
                    {
                        TerminationGracePeriodSeconds = 10,
                        Containers =
                        [
                            new()
                            {
                                Name = "etcd",
                                Image = $"gcr.io/etcd-development/etcd:v{TestKit.Binaries.Etcd(TestKit.Binaries.Newer)}",
                                Command = ["/usr/local/bin/etcd"],
                                Args =
                                [
                                    $"--name={Name}",
                                    "--data-dir=/var/lib/etcd/data",
                                    "--listen-peer-urls=http://0.0.0.0:2380",
                                    "--listen-client-urls=http://0.0.0.0:2379",
                                    $"--initial-advertise-peer-urls=http://$(POD_NAME).{Service}.$(POD_NAMESPACE).svc:2380",
                                    $"--advertise-client-urls=http://$(POD_NAME).{Service}.$(POD_NAMESPACE).svc:2379",
                                ],
                                Env =
                                [
                                    new()
                                    {
                                        Name = "POD_NAME",
                                        ValueFrom = new() { FieldRef = new() { FieldPath = "metadata.name" } },
                                    },
                                    new()
                                    {
                                        Name = "POD_NAMESPACE",
                                        ValueFrom = new() { FieldRef = new() { FieldPath = "metadata.namespace" } },
                                    },
                                ],
                                EnvFrom = [new() { ConfigMapRef = new() { Name = Boot } }],
                                Ports = [new() { Name = "client", ContainerPort = 2379 }, new() { Name = "peer", ContainerPort = 2380 }],
                                ReadinessProbe = new()
                                {
                                    HttpGet = new() { Path = "/health", Port = "client" },
                                    PeriodSeconds = 1,
                                },
                                // The high threshold prevents a restart while a test has paused or partitioned the member.
                                LivenessProbe = new()
                                {
                                    TcpSocket = new() { Port = 2380 },
                                    PeriodSeconds = 5,
                                    FailureThreshold = 100,
                                },
                                TerminationMessagePolicy = "FallbackToLogsOnError",
                                VolumeMounts = [new() { Name = "data", MountPath = "/var/lib/etcd" }],
                            },
                        ],
                    },
                },
                VolumeClaimTemplates =
                [
                    new()
                    {
                        Metadata = new() { Name = "data" },
                        Spec = new()
                        {
                            AccessModes = ["ReadWriteOnce"],
                            Resources = new() { Requests = new Dictionary<string, ResourceQuantity> { ["storage"] = new("1Gi") } },
                        },
                    },
                ],
            },
        };
}
