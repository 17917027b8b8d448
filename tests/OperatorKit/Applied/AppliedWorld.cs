using System.Text.Json.Nodes;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Operator.Requests;
using GitOpsOperator.Operator.State;
using GitOpsOperator.OperatorKit.Deploy;
using GitOpsOperator.OperatorKit.Running;
using GitOpsOperator.Reconcile.Status;
using k8s;
using k8s.Models;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace GitOpsOperator.OperatorKit.Applied;

/// <summary>An API server with the CRDs, and operators that follow applied objects. No pod runs, so no cluster becomes ready.</summary>
internal sealed class AppliedWorld(OperatorWorld world) : IAsyncDisposable
{
    public const string Spec = "size: 1, version: 3.5.16, storage: {size: 1Gi}";

    private readonly Kubernetes _client = new(world.Api.ClientConfiguration());

    private IHost? _host;

    /// <summary>Its repository defines etcd/orders.</summary>
    public OperatorWorld Git => world;

    public Kubernetes Client => _client;

    public OperatorState State => OperatorWorld.State(_host!);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static async Task<AppliedWorld> CreateAsync()
    {
        var applied = new AppliedWorld(await OperatorWorld.StartAsync());
        await applied.InstallDefinitionAsync();
        return applied;
    }

    public static ClusterKey GetKey(string name) => new("etcd", "default", name);

    public Task InstallDefinitionAsync() => KubectlAsync("apply", "-f", Checkout.File("deploy", "definitions.yaml"));

    public async Task StartAsync(bool withGit = false, Action<OperatorConfiguration>? configure = null)
    {
        _host = await world.StartOperatorAsync("operator", configure: configuration =>
        {
            configuration.AppliedObjects.Enabled = true;
            configuration.LeaderElection.Enabled = false;
            configuration.Repositories = withGit ? configuration.Repositories : [];
            configure?.Invoke(configuration);
        });
        await OperatorWorld.UntilAsync(
            () => Task.FromResult(State.Repositories.All.All(source => source.IsPolled)),
            "all sources are read"
        );
    }

    public Task StopAsync() => world.StopOperatorAsync(_host!);

    public Task<string> KubectlAsync(params string[] arguments) =>
        Kubectl.RunAsync(Token, ["--kubeconfig", world.Kubeconfig, .. arguments]);

    /// <param name="metadata">More entries of a flow mapping, each with a leading comma.</param>
    public Task ApplyAsync(string name, string spec = Spec, string metadata = "", string manager = "kubectl") =>
        KubectlAsync(
            "apply",
            "--server-side",
            $"--field-manager={manager}",
            "-f",
            world.Write("object.yaml", Format(name, spec, metadata))
        );

    public static string Format(string name, string spec = Spec, string metadata = "") =>
        $"apiVersion: gitops-operator.dev/v1alpha1\nkind: EtcdCluster\nmetadata: {{name: {name}{metadata}}}\nspec: {{{spec}}}\n";

    public Task AnnotateAsync(string name, string source) =>
        KubectlAsync("annotate", "--overwrite", $"etcdcluster/{name}", $"{AppliedSource.Annotation}={source}");

    /// <summary>Applies an object, and adds the PVC that the StatefulSet controller would create.</summary>
    public async Task CreateClusterAsync(string name, string spec = Spec, string metadata = "")
    {
        await ApplyAsync(name, spec, metadata);
        await AddVolumeAsync(await WaitForOwnerAsync(name, AppliedSource.Url));
    }

    /// <summary>Returns the metadata with which Helm marks the objects of a release.</summary>
    public static string MarkRelease(string release) => $", annotations: {{meta.helm.sh/release-name: {release}}}";

    public async Task AddVolumeAsync(V1StatefulSet set)
    {
        var template = set.Spec.VolumeClaimTemplates[0];
        var labels = set.Spec.Selector.MatchLabels.UnionBy(template.Labels(), label => label.Key).ToDictionary();
        await _client.CoreV1.CreateNamespacedPersistentVolumeClaimAsync(
            new()
            {
                Metadata = new() { Name = $"{template.Name()}-{set.Name()}-0", Labels = labels },
                Spec = template.Spec,
            },
            "default",
            cancellationToken: Token
        );
        await EvaluateAsync();
    }

    /// <summary>Waits until every source has evaluated what happened before this call.</summary>
    public async Task EvaluateAsync()
    {
        // The second round covers the delay of the watch, and the polls that the first round has requested.
        for (var round = 0; round < 2; round++)
        {
            var sources = State.Repositories.All.Select(source => source.Name).ToImmutableArray();
            await _host!.Services.GetRequiredService<OnDemandPolls>().PollAsync(sources, TimeSpan.Zero, Token);
        }
    }

    public async Task<V1StatefulSet?> FindWorkloadAsync(string name) =>
        (
            await _client.AppsV1.ListStatefulSetForAllNamespacesAsync(
                labelSelector: $"{ObjectLabels.Cluster}={name}",
                cancellationToken: Token
            )
        ).Items.FirstOrDefault();

    public async Task<V1StatefulSet> WaitForOwnerAsync(string name, string url) =>
        (
            await Eventually.ReturnsAsync(
                () => FindWorkloadAsync(name),
                set => set?.GetAnnotation(ObjectLabels.RepositoryAnnotation) == url,
                _ => $"{name} does not belong to {url}: {Describe(name)}",
                Token
            )
        )!;

    public Task WaitForMirrorAsync(string name) =>
        OperatorWorld.UntilAsync(
            async () => (await KubectlAsync("get", "etcdclusters")).Contains(name, StringComparison.Ordinal),
            "the mirror exists"
        );

    public Task WaitUntilStoppedAsync(string name) =>
        OperatorWorld.UntilAsync(
            async () => await FindWorkloadAsync(name) is null && State.Clusters.Find(GetKey(name)) is null,
            () => $"{name} has stopped: {Describe(name)}"
        );

    public async Task<ClusterReport> WaitForReportAsync(string name, Func<ClusterReport, bool> condition) =>
        (
            await Eventually.ReturnsAsync(
                () => Task.FromResult(State.Clusters.Find(GetKey(name))?.Report),
                report => report is not null && condition(report),
                _ => Describe(name),
                Token
            )
        )!;

    /// <summary>Waits until the source explains why a cluster without an object keeps its last accepted spec.</summary>
    public Task WaitForHoldAsync(string name, string text) =>
        OperatorWorld.UntilAsync(
            () =>
                Task.FromResult(
                    State
                        .Repositories[AppliedSource.Name]
                        .Report.Findings.Any(finding =>
                            finding.Subject == GetKey(name) && finding.Message.Contains(text, StringComparison.Ordinal)
                        )
                ),
            $"{name} is held, because {text}"
        );

    public async Task<bool> HasVolumeAsync(string name) =>
        (await _client.CoreV1.ListNamespacedPersistentVolumeClaimAsync("default", cancellationToken: Token)).Items.Any(claim =>
            claim.Name() == $"data-{name}-0-0"
        );

    public Task<CustomObject> ReadAsync(string name, string @namespace = "default") =>
        _client.CustomObjects.GetNamespacedCustomObjectAsync<CustomObject>(
            ManifestKind.Group,
            "v1alpha1",
            @namespace,
            "etcdclusters",
            name,
            Token
        );

    /// <summary>Waits until a condition describes the object's current generation and contains a text.</summary>
    public async Task<JsonNode> WaitForConditionAsync(string name, string type, string status, string text, string @namespace = "default")
    {
        JsonNode? FindCondition(CustomObject resource) =>
            resource
                .Status?["conditions"]?.AsArray()
                .FirstOrDefault(condition =>
                    $"{condition!["type"]} {condition["status"]} {condition["observedGeneration"]}"
                        == $"{type} {status} {resource.Generation()}"
                    && $"{condition["reason"]} {condition["message"]}".Contains(text, StringComparison.Ordinal)
                );

        var resource = await Eventually.ReturnsAsync(
            () => ReadAsync(name, @namespace),
            candidate => FindCondition(candidate) is not null,
            candidate => $"no condition {type}={status} with '{text}': {candidate.Status}",
            Token
        );
        return FindCondition(resource)!;
    }

    private string Describe(string name) => $"{State.Clusters.Find(GetKey(name))?.Report.Activity}";

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await world.DisposeAsync();
    }
}
