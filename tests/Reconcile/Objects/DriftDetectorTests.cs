using GitOpsOperator.Drift.Comparison.Adoption;
using GitOpsOperator.Reconcile.Objects.Drifts;
using GitOpsOperator.TestKit.Drift;

namespace GitOpsOperator.Reconcile.Tests.Objects;

/// <summary>Each test has a pod that a webhook has changed, and whose revision is older than the StatefulSet's template.</summary>
public sealed class DriftDetectorTests : IAsyncLifetime
{
    private const string Declared = "image: 'server:1'";

    private static readonly OwnerId Owner = new("default");

    private ManualEditRunner _api = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _api = await ManualEditRunner.StartAsync(Owner, Token);
        await _api.Objects.ApplyAsync(_api.Objects.Kinds.StatefulSets, RenderSet(Declared), Token);
        var template = RenderSet("image: 'mirror.example/server:1', args: [--injected]").Spec.Template;
        var pod = new V1Pod { Metadata = template.Metadata, Spec = template.Spec };
        pod.Metadata.Name = "a-0";
        pod.SetLabel("controller-revision-hash", "a-earlier");
        await _api.Client.CoreV1.CreateNamespacedPodAsync(pod, "default", fieldManager: "controller", cancellationToken: Token);
        await _api.View.Pods.WaitAsync(new("default", "a-0"), found => found is not null, Token);
    }

    public ValueTask DisposeAsync() => _api.DisposeAsync();

    [Theory]
    [InlineData(Declared, null)]
    [InlineData("image: 'server:2'", "image")]
    [InlineData(Declared + ", env: [{name: GOGC, value: '1'}]", "env[GOGC]")]
    [InlineData(Declared + ", resources: {limits: {memory: 1Gi}}", "resources.limits.memory")]
    public async Task Pod_is_restarted_only_for_an_edit_in_its_own_template(string container, string? editedField)
    {
        var revision = new V1ControllerRevision
        {
            Metadata = new() { Name = "a-earlier" },
            Data = new { spec = new { template = RenderSet(container).Spec.Template } },
        };
        await _api.Client.AppsV1.CreateNamespacedControllerRevisionAsync(revision, "default", cancellationToken: Token);

        var facts = await DetectAsync(_api.Client);

        string[] expected = editedField is null ? [] : [$"Drift spec.containers[server].{editedField} a-0"];
        Assert.Equal(expected, facts.Select(fact => $"{fact.Class} {fact.Path} {fact.PodToRestart}"));
    }

    [Fact]
    public async Task Pod_is_not_checked_without_permission_to_read_its_template()
    {
        using var client = new Kubernetes(
            new KubernetesClientConfiguration { Host = _api.Client.BaseUri.ToString() },
            new DenyingHandler()
        );

        var fact = Assert.Single(await DetectAsync(client));

        Assert.True(fact is { IsNotChecked: true, PodToRestart: null });
        Assert.EndsWith("Grant get on controllerrevisions.apps", fact.Action, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Deleted_pod_is_not_drift()
    {
        await _api.Client.CoreV1.DeleteNamespacedPodAsync("a-0", "default", cancellationToken: Token);
        await _api.View.Pods.WaitAsync(new("default", "a-0"), found => found is null, Token);

        Assert.Equal("not checked: the pod is missing", Assert.Single(await DetectAsync(_api.Client)).Action);
    }

    [Theory]
    [InlineData("--size=1, --other=1", true)]
    [InlineData("--token=hunter2, --size=2, --other=1", false)]
    public async Task Edit_is_reverted_unless_the_pending_manifest_includes_it(string proposedFlags, bool reverts)
    {
        static V1StatefulSet Render(string flags) => RenderSet($"{Declared}, args: [{flags}]");
        await _api.PatchAsync(Render(""), new(Render("--size=2, --token=hunter2"), V1Patch.PatchType.MergePatch), Token);
        await _api.View.StatefulSets.WaitAsync(
            new("default", "a"),
            found => found?.Spec.Template.Spec.Containers[0].Args is not null,
            Token
        );
        var set = new ExpectedObject(V1StatefulSet.KubeKind, "a", _ => Render("--size=1"))
        {
            RenderProposed = _ => Render(proposedFlags),
            Fields = new() { FindResourcesField = _ => null, ListFlagLines = (name, flags) => [new($"spec.{name}", flags[name])] },
        };

        var fact = Assert.Single(await _api.CreateDetector().DetectAsync(new(new("test", "default", "a"), [set]), Token));

        Assert.Equal((reverts, reverts), (fact.IsDrift, fact.Reverts));
        Assert.Equal(reverts ? "spec:\n  size: 2\n" : null, ManifestLine.RenderYaml(fact.LinesToKeep ?? []));
    }

    private Task<ImmutableArray<DriftFact>> DetectAsync(IKubernetes client)
    {
        var set = new ExpectedObject(V1StatefulSet.KubeKind, "a", _ => RenderSet(Declared));
        var detector = new DriftDetector(client, _api.View, new FakeTimeProvider());
        return detector.DetectAsync(new(new("test", "default", "a"), [set, new ExpectedPod("a-0", set)]), Token);
    }

    private static V1StatefulSet RenderSet(string container) =>
        KubernetesYaml.Deserialize<V1StatefulSet>(
            $$"""
            apiVersion: apps/v1
            kind: StatefulSet
            metadata: { name: a, namespace: default, labels: { {{ObjectLabels.Owner}}: "{{Owner.Label}}" } }
            spec:
              serviceName: peers
              selector: { matchLabels: { {{ObjectLabels.Member}}: a } }
              template:
                metadata: { labels: { {{ObjectLabels.Owner}}: "{{Owner.Label}}", {{ObjectLabels.Member}}: a } }
                spec: { containers: [{ name: server, {{container}} }] }
            """
        );

    private sealed class DenyingHandler : DelegatingHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromResult(new HttpResponseMessage(HttpStatusCode.Forbidden) { RequestMessage = request });
    }
}
