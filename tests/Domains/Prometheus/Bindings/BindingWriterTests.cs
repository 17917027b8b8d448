using GitOpsOperator.Domains.Prometheus.Bindings;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Cache.Api;
using GitOpsOperator.Reconcile.Objects.Writing;
using GitOpsOperator.Sandbox.Api;
using k8s;
using Microsoft.Extensions.Logging.Abstractions;

namespace GitOpsOperator.Domains.Prometheus.Tests.Bindings;

/// <summary>Verifies that bindings are written only if the CRD has a status subresource and the bindings have changed.</summary>
public sealed class BindingWriterTests
{
    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(10);
    private static readonly ClusterKey Main = new("prometheus", "default", "main");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Status_is_written_once_and_a_CRD_without_status_is_logged_once(bool hasStatus)
    {
        await using var api = await ApiServer.StartAsync(new ApiServerOptions(), Token);
        using var connection = ApiConnection.Open(api.ClientConfiguration(), MaxAge, TimeProvider.System);
        await DefineAsync(connection.Client, hasStatus);
        await connection.Client.CustomObjects.CreateNamespacedCustomObjectAsync(
            new CustomObject
            {
                ApiVersion = "monitoring.coreos.com/v1",
                Kind = "ServiceMonitor",
                Metadata = new() { Name = "web" },
                Spec = [],
            },
            "monitoring.coreos.com",
            "v1",
            "default",
            "servicemonitors",
            cancellationToken: Token
        );
        var cache = new KubernetesCache(
            connection,
            new("default"),
            new() { MaxAge = MaxAge },
            TimeProvider.System,
            NullLoggerFactory.Instance
        );
        var objects = new ClusterObjects(cache, [(MonitoringKind.InCluster[0], MonitoringKind.InCluster[0].Resource)], () => { });
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Token);
        var running = cache.RunAsync(stop.Token);
        using var hold = objects.Watch(selectsFromCluster: null);
        await Eventually.TrueAsync(() => objects.Items.Any(), "the monitor", Token);
        var log = new RecordingLogger<BindingWriter>();
        var writer = new BindingWriter(connection.Client, objects, Leadership.Unconditional, TimeProvider.System, log);
        ImmutableArray<SelectedObject> selection = [new("ServiceMonitor default/web", "in the cluster", IsIncluded: true, "selected")];

        await WriteAsync();
        Assert.True(log.Lines.Count == (hasStatus ? 0 : 1), log.ToString());
        if (hasStatus)
        {
            await Eventually.TrueAsync(() => objects.Items.Single().Item.Status is not null, "its status", Token);
        }

        var version = await VersionAsync();
        await WriteAsync();

        Assert.Equal(version, await VersionAsync());
        Assert.True(log.Lines.Count == (hasStatus ? 0 : 1), log.ToString());
        if (hasStatus)
        {
            var removal = new V1Patch("""{"status": {"bindings": null}}""", V1Patch.PatchType.MergePatch);
            await connection.Client.CustomObjects.PatchNamespacedCustomObjectStatusAsync(
                removal,
                "monitoring.coreos.com",
                "v1",
                "default",
                "servicemonitors",
                "web",
                cancellationToken: Token
            );
            await Eventually.TrueAsync(() => objects.Items.Single().Item.Status?["bindings"] is null, "the removal", Token);
            await WriteAsync();
            await Eventually.TrueAsync(() => objects.Items.Single().Item.Status?["bindings"] is not null, "the restored binding", Token);
        }

        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);

        Task WriteAsync() => writer.WriteAsync(Main, selection, Token);

        async Task<string> VersionAsync() =>
            (
                await connection.Client.CustomObjects.GetNamespacedCustomObjectAsync<CustomObject>(
                    "monitoring.coreos.com",
                    "v1",
                    "default",
                    "servicemonitors",
                    "web",
                    Token
                )
            )
                .Metadata
                .ResourceVersion;
    }

    private static Task<V1CustomResourceDefinition> DefineAsync(Kubernetes client, bool hasStatus) =>
        client.ApiextensionsV1.CreateCustomResourceDefinitionAsync(
            new()
            {
                Metadata = new() { Name = "servicemonitors.monitoring.coreos.com" },
                Spec = new()
                {
                    Group = "monitoring.coreos.com",
                    Scope = "Namespaced",
                    Names = new()
                    {
                        Kind = "ServiceMonitor",
                        ListKind = "ServiceMonitorList",
                        Plural = "servicemonitors",
                        Singular = "servicemonitor",
                    },
                    Versions =
                    [
                        new()
                        {
                            Name = "v1",
                            Served = true,
                            Storage = true,
                            Subresources = hasStatus ? new() { Status = new() } : null,
                            Schema = new()
                            {
                                OpenAPIV3Schema = new()
                                {
                                    Type = "object",
                                    Properties = new Dictionary<string, V1JSONSchemaProps>
                                    {
                                        ["spec"] = new() { Type = "object", XKubernetesPreserveUnknownFields = true },
                                        ["status"] = new() { Type = "object", XKubernetesPreserveUnknownFields = true },
                                    },
                                },
                            },
                        },
                    ],
                },
            },
            cancellationToken: Token
        );
}
