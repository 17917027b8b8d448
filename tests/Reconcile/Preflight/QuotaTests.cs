using GitOpsOperator.Reconcile.Objects.Caching;
using GitOpsOperator.Reconcile.Objects.References;
using GitOpsOperator.Reconcile.Preflight.Quotas;
using GitOpsOperator.Reconcile.Preflight.Restarts;
using GitOpsOperator.TestKit.Drift;

namespace GitOpsOperator.Reconcile.Tests.Preflight;

/// <summary>Rehearses changes of three running pods with 1Gi each, in a namespace whose quota rejects a fourth pod.</summary>
[Tier(Tier.Test)]
public sealed class QuotaTests : IAsyncLifetime
{
    private const long Gibibyte = 1 << 30;

    private readonly FullNamespace _api = new();
    private readonly FakeTimeProvider _time = new();
    private ManualEditRunner _kubernetes = null!;
    private Kubernetes _client = null!;
    private RequestCache _cache = null!;
    private Surroundings _surroundings = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _kubernetes = await ManualEditRunner.StartAsync(new("default"), Token);
        _client = new(_kubernetes.Configuration, _api);
        _cache = new(_time);
        await _kubernetes.Objects.ApplyAsync(_kubernetes.Objects.Kinds.StatefulSets, CreateSet("memory: 1Gi"), Token);
        for (var ordinal = 0; ordinal < 3; ordinal++)
        {
            var pod = ObjectCopy.Rename(NewPod.Render(CreateSet("memory: 1Gi")), $"db-{ordinal}");
            pod.Metadata.OwnerReferences = null;
            await _kubernetes.Objects.ApplyAsync(_kubernetes.Objects.Kinds.Pods, pod, Token);
        }
    }

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        _api.Dispose();
        await _kubernetes.DisposeAsync();
    }

    [Theory]
    [InlineData("memory: 2Gi", 3, "6Gi", null)]
    [InlineData("memory: 2Gi", 3, "6143Mi", "3Gi more limits.memory (quota team has 3071Mi available)")]
    [InlineData("memory: 1Gi, cpu: 1", 3, "3Gi", null)]
    [InlineData("memory: 1536Mi", 2, "3Gi", null)]
    [InlineData("memory: 1Gi", 5, "4Gi", "2Gi more limits.memory (quota team has 1Gi available)")]
    [InlineData("memory: 512Mi", 4, "3Gi", "512Mi more limits.memory (quota team has 0 available)")]
    [InlineData("memory: 1Gi", 3, "2Gi", "limits.memory (the usage of quota team is already 1Gi above its limit)")]
    public async Task Peak_of_the_whole_change_must_fit(string limits, int replicas, string hard, string? shortage)
    {
        _api.Lists["resourcequotas"] = CreateQuota(hard);

        var demand = Assert.Single(await RehearseAsync(CreateSet(limits, replicas))).Demand;

        Assert.Equal(shortage, demand.IsShort ? QuotaDemand.Describe([demand]).Reason.Split(" needs ")[1] : null);
        Assert.Empty(_surroundings.Gaps);
    }

    [Theory]
    [InlineData(2, "or request less in the manifest")]
    [InlineData(0, "or free that amount in an earlier change")]
    public void Smaller_request_is_suggested_only_if_it_can_make_the_change_fit(int lasting, string alternative)
    {
        var demand = new QuotaDemand("team", "pods", Needed: 2, Available: 1) { Lasting = lasting };

        Assert.EndsWith(alternative, QuotaDemand.Describe([demand]).Fix, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("scopes: [NotTerminating, NotBestEffort]", true)]
    [InlineData("scopes: [Terminating]", false)]
    [InlineData("scopeSelector: {matchExpressions: [{scopeName: PriorityClass, operator: In, values: [high]}]}", false)]
    [InlineData("scopeSelector: {matchExpressions: [{scopeName: PriorityClass, operator: NotIn, values: [high]}]}", true)]
    public async Task Quota_counts_only_the_pods_in_its_scope(string scope, bool applies)
    {
        _api.Lists["resourcequotas"] = CreateQuota("3Gi", scope);

        Assert.Equal(applies, (await RehearseAsync(CreateSet("memory: 2Gi"))).Exists(peak => peak.StopsPod));
    }

    [Fact]
    public async Task Default_of_a_LimitRange_counts_if_no_dry_run_returns_the_pod()
    {
        _api.Lists["resourcequotas"] = CreateQuota("3Gi");
        _api.Lists["limitranges"] = KubernetesYaml.Deserialize<V1LimitRange>(
            "{metadata: {name: a, resourceVersion: '1'}, spec: {limits: [{type: Container, default: {memory: 3Gi}}]}}"
        );

        Assert.Equal(6 * Gibibyte, Assert.Single(await RehearseAsync(CreateSet(limits: ""))).Demand.Needed);
    }

    [Fact]
    public async Task Unreadable_quota_is_named_and_its_error_still_protects_the_pods()
    {
        _api.Error = "requested: limits.memory=2Gi, used: limits.memory=3Gi, limited: limits.memory=4Gi";

        Assert.True(Assert.Single(await RehearseAsync(CreateSet("memory: 2Gi"))).StopsPod);
        Assert.Equal("quotas: missing permission to list resourcequotas", Assert.Single(_surroundings.Gaps).SkippedCheck);
    }

    [Fact]
    public async Task Larger_quota_in_the_same_change_is_an_assumption()
    {
        _api.Lists["resourcequotas"] = CreateQuota("3Gi");

        var peaks = await RehearseAsync(CreateSet("memory: 2Gi"), ProposedObjects.None with { Prerequisites = [CreateQuota("6Gi")] });

        Assert.False(Assert.Single(peaks).Demand.IsShort);
        Assert.Equal(["ResourceQuota team"], _surroundings.Assumed);
    }

    [Fact]
    public async Task Quota_that_the_change_removes_no_longer_counts()
    {
        _api.Lists["resourcequotas"] = CreateQuota("3Gi");
        var proposed = ProposedObjects.None with { Removed = [new(V1ResourceQuota.KubeKind, "default", "team", Digest: "")] };

        Assert.Empty(await RehearseAsync(CreateSet("memory: 2Gi"), proposed));
    }

    [Fact]
    public async Task Room_that_one_cluster_frees_is_available_to_another()
    {
        _api.Lists["resourcequotas"] = CreateQuota("3Gi");
        var shrinking = new PlanForecast(new("etcd", "default", "a"), "", "", [], [], default, [], PlanVerdict.Changes, null)
        {
            Noun = "member",
        };
        var demand = Assert.Single(await RehearseAsync(CreateSet("memory: 1Gi", replicas: 0))).Demand;

        var proposed = ProposedObjects.None with
        {
            Freed = SharedQuotas.ListFreedByOthers(new("valkey", "default", "b"), [new(shrinking, [new() { QuotaDemands = [demand] }])]),
        };

        Assert.Equal(3 * Gibibyte, Assert.Single(await RehearseAsync(CreateSet("memory: 2Gi"), proposed)).Demand.Available);
    }

    [Theory]
    [InlineData("max: {memory: 1Gi}", "maximum memory per Container is 1Gi")]
    [InlineData("min: {memory: 3Gi}", "minimum memory per Container is 3Gi")]
    [InlineData("max: {memory: 2Gi}", null)]
    [InlineData("maxLimitRequestRatio: {memory: 1.5}", "maximum ratio of the memory limit to its request per Container is 1.5")]
    [InlineData("maxLimitRequestRatio: {memory: 2}", null)]
    [InlineData("maxLimitRequestRatio: {cpu: 2}", "maximum ratio of the cpu limit to its request per Container is 2")]
    public async Task LimitRange_in_the_same_change_is_enforced(string bound, string? violation)
    {
        var range = KubernetesYaml.Deserialize<V1LimitRange>(
            $"metadata: {{name: a, namespace: default}}\nspec: {{limits: [{{type: Container, {bound}}}]}}"
        );
        var rehearsal = new WriteRehearsal(
            _kubernetes.View,
            new(_client, "default", _cache) { Proposed = ProposedObjects.None with { Prerequisites = [range] } }
        );

        var set = CreateSet("memory: 2Gi");
        set.Spec.Template.Spec.Containers[0].Resources.Requests = new Dictionary<string, ResourceQuantity> { ["memory"] = new("1Gi") };

        await rehearsal.RunAsync(new ObjectWrite.Restart("db-0", set));

        Assert.Equal(violation, rehearsal.FailingPods.FirstOrDefault()?.Problem.Reason.Split(": the ")[1]);
    }

    [Theory]
    [InlineData("edited", true)]
    [InlineData("unchanged", false)]
    public async Task Edited_LimitRange_excuses_only_its_own_rejection(string liveName, bool passes)
    {
        static V1LimitRange CreateRange(string name, string max) =>
            KubernetesYaml.Deserialize<V1LimitRange>(
                $$"""
                metadata: {name: {{name}}, namespace: default, resourceVersion: '1'}
                spec: {limits: [{type: Container, max: {memory: {{max}} } }]}
                """
            );

        _api.Lists["limitranges"] = CreateRange(liveName, "1Gi");
        var proposed = ProposedObjects.None with { Prerequisites = [CreateRange("edited", "2Gi")] };
        var rehearsal = new WriteRehearsal(_kubernetes.View, new(_client, "default", _cache) { Proposed = proposed });

        await rehearsal.RunAsync(new ObjectWrite.Restart("db-0", CreateSet("memory: 2Gi")));

        Assert.Equal(passes, rehearsal.FailingPods.Count == 0);
    }

    [Fact]
    public async Task DaemonSet_that_selects_more_nodes_needs_room_for_their_pods()
    {
        _api.Lists["resourcequotas"] = CreateQuota("3Gi");
        _api.Lists["nodes"] = new V1Node { Metadata = new() { Name = "worker" } };
        var rehearsal = new WriteRehearsal(_kubernetes.View, new(_client, "default", _cache));

        await rehearsal.RunAsync(new ObjectWrite.Apply(CreateAgents(nodeSelector: "pool: edge")));
        Assert.Empty(await rehearsal.ListPeaksAsync(isIgnored: _ => false));
        await rehearsal.RunAsync(new ObjectWrite.Apply(CreateAgents(nodeSelector: "")));

        Assert.True(Assert.Single(await rehearsal.ListPeaksAsync(isIgnored: _ => false)).Demand.IsShort);
    }

    [Fact]
    public async Task Backup_pod_needs_the_Secret_of_its_object_store()
    {
        var pod = NewPod.Render(CreateSet("memory: 1Gi"));
        pod.Spec.Containers[0].EnvFrom = [new() { SecretRef = new() { Name = "bukcet" } }];
        var rehearsal = new WriteRehearsal(_kubernetes.View, new(_client, "default", _cache));

        await rehearsal.RunAsync(new ObjectWrite.Apply(pod));

        Assert.EndsWith("missing Secret bukcet", Assert.Single(rehearsal.FailingPods).Problem.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task New_quota_counts_the_running_pods()
    {
        _api.Lists["resourcequotas"] = new V1ResourceQuota
        {
            Metadata = new() { Name = "team" },
            Spec = new(),
        };

        var peaks = await RehearseAsync(CreateSet("memory: 2Gi"), ProposedObjects.None with { Prerequisites = [CreateQuota("4Gi")] });

        Assert.Equal(Gibibyte, Assert.Single(peaks).Demand.Available);
    }

    [Fact]
    public async Task Quota_that_no_list_contains_counts_through_its_error()
    {
        _api.Lists["resourcequotas"] = ObjectCopy.Rename(CreateQuota("9Gi"), "other");
        _api.Error = "requested: limits.memory=2Gi, used: limits.memory=3Gi, limited: limits.memory=4Gi";

        Assert.Equal("team", Assert.Single(await RehearseAsync(CreateSet("memory: 2Gi")), peak => peak.StopsPod).Demand.Quota);
    }

    [Fact]
    public async Task Static_volume_serves_only_one_claim_that_fits()
    {
        _api.Lists["storageclasses"] = new { metadata = new { name = "local" }, provisioner = "kubernetes.io/no-provisioner" };
        _api.Lists["persistentvolumes"] = KubernetesYaml.Deserialize<V1PersistentVolume>(
            "{metadata: {name: disk}, spec: {storageClassName: local, capacity: {storage: 1Gi}}, status: {phase: Available}}"
        );
        var check = new NewVolumeCheck(new(_client, "default", _cache));

        Assert.NotNull(
            await check.ReserveOrFindProblemAsync("local", new Dictionary<string, ResourceQuantity> { ["storage"] = new("2Gi") })
        );
        Assert.Null(await check.ReserveOrFindProblemAsync("local"));
        Assert.NotNull(await check.ReserveOrFindProblemAsync("local"));
    }

    [Fact]
    public async Task Dry_runs_repeat_only_after_an_input_has_changed()
    {
        _api.Lists["resourcequotas"] = CreateQuota("6Gi");
        await RehearseAsync(CreateSet("memory: 2Gi"));
        _time.Advance(TimeSpan.FromMinutes(10));
        await RehearseAsync(CreateSet("memory: 2Gi"));
        Assert.Equal(2, _api.DryRunCount);

        _api.Lists["resourcequotas"] = CreateQuota("5Gi");
        _time.Advance(TimeSpan.FromMinutes(1));

        Assert.True(Assert.Single(await RehearseAsync(CreateSet("memory: 2Gi"))).StopsPod);
        Assert.Equal(4, _api.DryRunCount);
    }

    [Theory]
    [InlineData("shop", 3, true)]
    [InlineData("shop", 4, false)]
    [InlineData("other", 3, false)]
    public void Clusters_of_one_change_share_the_quota_of_their_namespace(string secondNamespace, int available, bool isAtRisk)
    {
        var first = new PlanForecast(new("etcd", "shop", "a"), "", "", [], [], default, [], PlanVerdict.Changes, null) { Noun = "member" };
        var draft = new PlanDraft(first, [new() { QuotaDemands = [new("team", "pods", Needed: 2, available)] }]);
        var other = draft with { Simulation = first with { Cluster = new("valkey", secondNamespace, "b") } };

        Assert.Equal(isAtRisk, SharedQuotas.Check(draft, [draft, other]).Effects is [{ Kind: EffectKind.AtRisk }]);
    }

    private async Task<List<QuotaPeak>> RehearseAsync(V1StatefulSet set, ProposedObjects? proposed = null)
    {
        _surroundings = new(_client, "default", _cache) { Proposed = proposed ?? ProposedObjects.None };
        var rehearsal = new WriteRehearsal(_kubernetes.View, _surroundings);
        await rehearsal.RunAsync(new ObjectWrite.Apply(set));
        for (var ordinal = 0; ordinal < Math.Min(3, set.Spec.Replicas!.Value); ordinal++)
        {
            await rehearsal.RunAsync(new ObjectWrite.Restart($"db-{ordinal}", set));
        }

        Assert.Empty(rehearsal.RefusedWrites.Concat(rehearsal.FailingPods));
        return await rehearsal.ListPeaksAsync(isIgnored: _ => false);
    }

    private static V1ResourceQuota CreateQuota(string hard, string scope = "") =>
        KubernetesYaml.Deserialize<V1ResourceQuota>(
            $$"""
            kind: ResourceQuota
            metadata: {name: team, namespace: default}
            spec: {hard: {limits.memory: {{hard}} }, {{scope}} }
            status: {used: {limits.memory: 3Gi} }
            """
        );

    private static V1StatefulSet CreateSet(string limits, int replicas = 3) =>
        KubernetesYaml.Deserialize<V1StatefulSet>(
            $$"""
            apiVersion: apps/v1
            kind: StatefulSet
            metadata: {name: db, namespace: default, labels: { {{ObjectLabels.Owner}}: "{{new OwnerId("default").Label}}" } }
            spec:
              replicas: {{replicas}}
              selector: {matchLabels: {app: db} }
              template:
                metadata: {labels: {app: db, {{ObjectLabels.Member}}: db, {{ObjectLabels.Owner}}: "{{new OwnerId("default").Label}}" } }
                spec: {containers: [{name: db, image: db, resources: {limits: { {{limits}} } } }]}
            """
        );

    private static V1DaemonSet CreateAgents(string nodeSelector) =>
        KubernetesYaml.Deserialize<V1DaemonSet>(
            $$"""
            apiVersion: apps/v1
            kind: DaemonSet
            metadata: {name: agent, namespace: default, labels: { {{ObjectLabels.Owner}}: "{{new OwnerId("default").Label}}" } }
            spec:
              selector: {matchLabels: {app: agent} }
              template:
                metadata: {labels: {app: agent, {{ObjectLabels.Cluster}}: agent} }
                spec: {nodeSelector: { {{nodeSelector}} }, containers: [{name: agent, image: agent, resources: {limits: {memory: 1Gi} } }]}
            """
        );

    private sealed class FullNamespace : DelegatingHandler
    {
        /// <summary>The only item of each list, by the plural name. Without an item, listing quotas is forbidden.</summary>
        public Dictionary<string, object> Lists { get; } = [];

        public string Error { get; set; } = "requested: pods=1, used: pods=3, limited: pods=3";

        public int DryRunCount { get; private set; }

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            Task<HttpResponseMessage> Respond(HttpStatusCode status, object body) =>
                Task.FromResult(
                    new HttpResponseMessage(status)
                    {
                        Content = new StringContent(KubernetesJson.Serialize(body)),
                        RequestMessage = request,
                    }
                );

            DryRunCount += request.Method == HttpMethod.Get ? 0 : 1;
            return request.RequestUri!.Segments[^1] switch
            {
                var plural when Lists.TryGetValue(plural, out var item) => Respond(HttpStatusCode.OK, new { items = new[] { item } }),
                "resourcequotas" => Respond(HttpStatusCode.Forbidden, new { message = "User a cannot list resource resourcequotas" }),
                "pods" => Respond(HttpStatusCode.Forbidden, new { message = $"pods db is forbidden: exceeded quota: team, {Error}" }),
                _ => base.SendAsync(request, cancellationToken),
            };
        }
    }
}
