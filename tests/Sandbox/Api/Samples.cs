using k8s.Autorest;

namespace GitOpsOperator.Sandbox.Tests.Api;

/// <summary>Sample objects, and helpers for reading the API server's errors.</summary>
internal static class Samples
{
    public static V1ConfigMap ConfigMap(string name, params (string Key, string Value)[] data) =>
        new()
        {
            ApiVersion = "v1",
            Kind = "ConfigMap",
            Metadata = new V1ObjectMeta { Name = name },
            Data = data.ToDictionary(pair => pair.Key, pair => pair.Value),
        };

    public static V1Pod Pod(string name, Dictionary<string, string>? labels = null, string? node = null) =>
        new()
        {
            ApiVersion = "v1",
            Kind = "Pod",
            Metadata = new V1ObjectMeta { Name = name, Labels = labels },
            Spec = new V1PodSpec
            {
                NodeName = node,
                Containers = [new V1Container { Name = "main", Image = "registry.example/etcd:3.5.16" }],
            },
        };

    public static V1StatefulSet StatefulSet(string name, int replicas = 1) =>
        new()
        {
            ApiVersion = "apps/v1",
            Kind = "StatefulSet",
            Metadata = new V1ObjectMeta { Name = name },
            Spec = new V1StatefulSetSpec
            {
                Replicas = replicas,
                ServiceName = name,
                Selector = new V1LabelSelector { MatchLabels = new Dictionary<string, string> { ["app"] = name } },
                Template = new V1PodTemplateSpec
                {
                    Metadata = new V1ObjectMeta { Labels = new Dictionary<string, string> { ["app"] = name } },
                    Spec = new V1PodSpec
                    {
                        Containers =
                        [
                            new V1Container
                            {
                                Name = "etcd",
                                Image = "registry.example/etcd:3.5.16",
                                Ports =
                                [
                                    new V1ContainerPort
                                    {
                                        Name = "client",
                                        ContainerPort = 2379,
                                        Protocol = "TCP",
                                    },
                                ],
                                Env = [new V1EnvVar { Name = "A", Value = "1" }],
                            },
                        ],
                    },
                },
                VolumeClaimTemplates = [Claim("data")],
            },
        };

    public static V1PersistentVolumeClaim Claim(string name) =>
        new()
        {
            ApiVersion = "v1",
            Kind = "PersistentVolumeClaim",
            Metadata = new V1ObjectMeta { Name = name },
            Spec = new V1PersistentVolumeClaimSpec
            {
                AccessModes = ["ReadWriteOnce"],
                Resources = new V1VolumeResourceRequirements
                {
                    Requests = new Dictionary<string, ResourceQuantity> { ["storage"] = new("1Gi") },
                },
            },
        };

    public static V1OwnerReference Owner(IKubernetesObject<V1ObjectMeta> owner, bool blocks = false) =>
        new()
        {
            ApiVersion = owner.ApiVersion ?? "v1",
            Kind = owner.Kind ?? "ConfigMap",
            Name = owner.Metadata.Name,
            Uid = owner.Metadata.Uid,
            BlockOwnerDeletion = blocks,
        };

    /// <summary>Asserts that the call fails, and returns the Status object from the response.</summary>
    public static async Task<V1Status> RefusalAsync(Func<Task> call)
    {
        var error = await Assert.ThrowsAsync<HttpOperationException>(call);
        var status = KubernetesJson.Deserialize<V1Status>(error.Response.Content);
        Assert.Equal("Failure", status.Status);
        Assert.Equal((int)error.Response.StatusCode, status.Code);
        return status;
    }

    /// <summary>Polls until the condition is true, because controllers work asynchronously.</summary>
    public static Task EventuallyAsync(Func<Task<bool>> holds, string description, CancellationToken cancellationToken) =>
        Eventually.ReturnsAsync(holds, isSo => isSo, _ => $"it is not so that {description}", cancellationToken);

    public static async Task<bool> IsDeletedAsync(Func<Task> read)
    {
        try
        {
            await read();
            return false;
        }
        catch (HttpOperationException error) when (error.Response.StatusCode == System.Net.HttpStatusCode.NotFound)
        {
            return true;
        }
    }
}
