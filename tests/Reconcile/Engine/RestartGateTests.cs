using GitOpsOperator.Reconcile.Engine.Loop;
using GitOpsOperator.Reconcile.Engine.Refusals;
using GitOpsOperator.Reconcile.Preflight.Quotas;
using GitOpsOperator.Reconcile.Preflight.Restarts;
using GitOpsOperator.TestKit.Drift;

namespace GitOpsOperator.Reconcile.Tests.Engine;

/// <summary>Runs the gate against an API server without nodes. The tests write the trial pod's status.</summary>
[Tier(Tier.Test)]
public sealed class RestartGateTests : IAsyncLifetime
{
    private const string Set = """
        metadata: {name: db, namespace: default, labels: {gitops-operator.dev/owner: OWNER, gitops-operator.dev/cluster: db}}
        spec:
          selector: {matchLabels: {app: db}}
          volumeClaimTemplates: [{metadata: {name: data}}]
          template:
            metadata: {labels: {app: db, team: shop, gitops-operator.dev/cluster: db}}
            spec:
              containers:
                - name: db
                  image: db:2
                  args: [--listen=:1]
                  ports: [{containerPort: 1}]
                  resources: {limits: {memory: 4Gi}}
                  volumeMounts: [{name: data, mountPath: /data}]
              initContainers: [{name: prepare, image: tools:1, command: [migrate]}]
        """;

    private const string Unschedulable = "conditions: [{type: PodScheduled, status: 'False', reason: Unschedulable, message: no room}]";
    private const string Exited = "{terminated: {exitCode: 0}}";
    private const string StartError = "{terminated: {exitCode: 128, reason: StartError}}";

    private readonly FakeTimeProvider _time = new();
    private readonly List<ClusterEvent> _events = [];
    private readonly Interceptor _api = new();
    private ManualEditRunner _kubernetes = null!;
    private DomainServices _services = null!;
    private RestartGate _gate = null!;
    private PodProblem? _shortage;
    private PodReplacement _replacement = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private V1PodTemplateSpec Template => _replacement.Next.Set.Spec.Template;

    public async ValueTask InitializeAsync()
    {
        _kubernetes = await ManualEditRunner.StartAsync(new("default"), Token);
        var client = new Kubernetes(_kubernetes.Configuration, _api);
        _services = new(client, Cache: null!, new("default"), Leadership.Unconditional, new(), _time, NullLoggerFactory.Instance);
        var set = KubernetesYaml.Deserialize<V1StatefulSet>(Set.Replace("OWNER", _services.Owner.Label, StringComparison.Ordinal));
        _replacement = new(new("test", "default", "db"), "db-0", new(set, _ => false), "hash", []) { IsLastServing = true };
        var current = NewPod.Render(set);
        (current.Metadata.Name, current.Metadata.OwnerReferences, current.Spec.NodeName) = ("db-0", null, "node-1");
        current.Spec.Containers[0].Resources.Limits["memory"] = new("3Gi");
        await client.CoreV1.CreateNamespacedPodAsync(current, "default", cancellationToken: Token);
        RestartOperator();
    }

    public async ValueTask DisposeAsync()
    {
        _services.Kubernetes.Dispose();
        _api.Dispose();
        await _kubernetes.DisposeAsync();
    }

    [Fact]
    public async Task Trial_has_no_data_serves_nothing_and_requests_only_the_increase_on_the_current_node()
    {
        Assert.IsType<Decision<string>.Progress>(await CheckAsync());

        var trial = (await FindTrialAsync())!;
        Assert.Equal(["team"], trial.Labels().Intersect(Template.Metadata.Labels).Select(label => label.Key));
        Assert.DoesNotContain(trial.Spec.Volumes ?? [], volume => volume.Name == "data");
        Assert.Equal(["--listen=:1", "--version"], trial.Spec.Containers[0].Args);
        Assert.Equal([TrialPod.AbsentCommand], trial.Spec.Containers[1].Command);
        Assert.Null(trial.Spec.Containers[0].Ports);
        Assert.Equal(1 << 30, trial.Spec.Containers[0].Resources.Requests["memory"].ToInt64());
        Assert.Equal(["node-1"], GetNodeTerm(trial).MatchFields[0].Values);
        Assert.True(Assert.Single(trial.OwnerReferences()).Controller);
        Assert.Equal("true", trial.GetAnnotation("cluster-autoscaler.kubernetes.io/safe-to-evict"));
    }

    [Theory]
    [InlineData("--data=/data --listen=:1")]
    [InlineData("--data /data --listen=:1")]
    public void Trial_replaces_the_first_file_with_a_path_that_root_cannot_create(string arguments)
    {
        Template.Spec.Containers[0].Args = arguments.Split(' ');

        var trial = TrialPod.Render(_replacement with { FirstFileFlag = "--data" }, currentPod: null);

        Assert.Equal(["--listen=:1", $"--data=/proc{TrialPod.AbsentCommand}"], trial.Spec.Containers[0].Args);
    }

    [Theory]
    [InlineData(StartError)]
    [InlineData($"{{waiting: {{reason: CreateContainerError, message: 'executable file {TrialPod.AbsentCommand} not found'}}}}")]
    public async Task Passed_trial_survives_an_operator_restart_but_not_another_spec(string sidecar)
    {
        await CheckAsync();
        await SetContainersAsync(Exited, sidecar);
        RestartOperator();

        Assert.Null(await CheckAsync());
        Assert.Empty(_events);

        _replacement = _replacement with { SpecHash = "other" };
        Assert.NotNull(await CheckAsync());
    }

    [Fact]
    public async Task Failed_trial_is_repeated_without_clearing_the_blocker_and_deleted_after_a_revert()
    {
        await CheckAsync();
        await SetContainersAsync(Exited, "{waiting: {reason: ImagePullBackOff}}");
        var blocker = (await CheckAsync())!.Blocker!;
        var firstTrial = (await FindTrialAsync()).Uid();
        Assert.Equal(("db-0 was not restarted: cannot pull image tools:1", null), (blocker.Reason, blocker.Approval));

        Assert.Equal(blocker, (await KeepCheckingAsync(minutes: 6))!.Blocker);
        Assert.NotEqual(firstTrial, (await FindTrialAsync()).Uid());

        RestartOperator();
        await _gate.CleanUpIfChangeIsOverAsync(_replacement.Cluster, hasConverged: true, Token);
        Assert.Null(await FindTrialAsync());
    }

    [Fact]
    public async Task Trial_without_a_result_blocks_until_it_is_approved()
    {
        var approval = (await KeepCheckingAsync(minutes: 4))!.Blocker!.Approval!;

        _replacement = _replacement with { Approvals = [approval] };

        Assert.Null(await CheckAsync());
        Assert.Equal("RestartNotChecked", Assert.Single(_events).Reason);
    }

    [Fact]
    public async Task Repair_waits_only_if_its_template_has_failed()
    {
        var repair = _replacement with { IsRepair = true };
        await CheckAsync();
        Assert.False(_gate.AppliesTo(repair));

        await SetContainersAsync("{waiting: {reason: ErrImagePull}}", StartError);
        await CheckAsync();

        Assert.True(_gate.AppliesTo(repair));
        Assert.False(_gate.AppliesTo(repair with { SpecHash = "corrected" }));
    }

    [Fact]
    public async Task Trial_runs_a_changed_command_and_counts_the_request_of_an_init_container()
    {
        Template.Spec.Containers[0].Command = ["/bin/bd"];
        Template.Spec.InitContainers[0].Resources = KubernetesYaml.Deserialize<V1ResourceRequirements>("requests: {memory: 64Gi}");

        await CheckAsync();

        var server = (await FindTrialAsync())!.Spec.Containers[0];
        Assert.Equal(("/bin/bd", 61L << 30), (server.Command[0], server.Resources.Requests["memory"].ToInt64()));
    }

    [Theory]
    [InlineData("gp2", null)]
    [InlineData("gp22", "the new volume needs the missing StorageClass gp22")]
    [InlineData(null, "the new volume needs a default StorageClass, but there is none")]
    public async Task New_volume_needs_its_StorageClass(string? name, string? cause)
    {
        _api.Responses["GET storageclasses"] = (
            HttpStatusCode.OK,
            new { items = new[] { new { metadata = new { name = "gp2" }, provisioner = "ebs" } } }
        );
        _replacement.Next.Set.Spec.VolumeClaimTemplates.Add(
            new()
            {
                Metadata = new() { Name = "added" },
                Spec = new() { StorageClassName = name },
            }
        );

        Assert.Equal(cause, (await CheckAsync())!.Blocker?.Reason.Split(": ")[1]);
    }

    [Theory]
    [InlineData("maximum memory usage per Container is 512Mi", false)]
    [InlineData("admission webhook \"own\" denied the request", true)]
    public async Task Rejection_blocks_any_replica_and_only_a_policy_can_be_overridden(string message, bool canApprove)
    {
        _api.Responses["POST pods"] = (HttpStatusCode.Forbidden, new { message });
        _replacement = _replacement with { IsLastServing = false };

        var blocker = (await CheckAsync())!.Blocker!;
        Assert.Equal(("write-refused", canApprove), (blocker.Rule, blocker.Approval is not null));

        _replacement = _replacement with { Approvals = [_replacement.Approval] };
        Assert.Equal(canApprove, await CheckAsync() is null);
    }

    [Theory]
    [InlineData("User a cannot create resource pods", "missing permission to create pods", true)]
    [InlineData("is forbidden: exceeded quota: small, requested: pods=1, used: pods=1, limited: pods=1", "exceeded quota: small", false)]
    public async Task Trial_that_cannot_run_is_reported(string message, string report, bool proceeds)
    {
        _api.Responses["POST pods"] = _api.Responses["PATCH db-check"] = (HttpStatusCode.Forbidden, new { message });

        var decision = await CheckAsync();

        Assert.Equal(proceeds, decision is null);
        Assert.Contains(report, proceeds ? Assert.Single(_events).Text : decision!.Blocker!.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Quota_shortage_blocks_even_an_approved_restart_until_it_ends()
    {
        _replacement = _replacement with { IsLastServing = false, Approvals = [_replacement.Approval] };
        _shortage = QuotaDemand.Describe([new("team", "pods", Needed: 1, Available: 0)]);
        Assert.Equal("write-forbidden", (await CheckAsync())?.Blocker?.Rule);

        _shortage = null;
        Assert.Null(await CheckAsync());
    }

    [Fact]
    public async Task Failed_trial_reaches_plans_and_a_restarted_operator_until_the_cluster_converges()
    {
        var set = ObjectCopy.Rename(_replacement.Next.Set, "db").Initialize();
        set.Spec.VolumeClaimTemplates = null;
        set.Spec.Template.Spec.Containers[0].VolumeMounts = null;
        await _kubernetes.Objects.ApplyAsync(_kubernetes.Objects.Kinds.StatefulSets, set, Token);
        await CheckAsync();
        await SetContainersAsync("{waiting: {reason: ErrImagePull}}", StartError);
        var blocker = (await CheckAsync())!.Blocker!;
        var repair = _replacement with { IsRepair = true };

        RestartOperator();

        Assert.True(_gate.AppliesTo(repair));
        Assert.Equal([new(_replacement.CheckKey, blocker)], FailedCheck.ListRefusals(_kubernetes.View, repair.Cluster));
        await _gate.CleanUpIfChangeIsOverAsync(repair.Cluster, hasConverged: true, Token);
        Assert.False(_gate.AppliesTo(repair));
    }

    [Fact]
    public async Task Pod_that_must_leave_its_node_is_tried_at_full_size_where_its_volume_can_follow()
    {
        var zone = new
        {
            key = "zone",
            @operator = "In",
            values = (string[])["a"],
        };
        var required = new { nodeSelectorTerms = new[] { new { matchExpressions = new[] { zone } } } };
        _api.Responses["GET data-db-0"] = (HttpStatusCode.OK, new { spec = new { volumeName = "disk" } });
        _api.Responses["GET disk"] = (HttpStatusCode.OK, new { spec = new { nodeAffinity = new { required } } });
        await CheckAsync();
        await SetStatusAsync(Unschedulable);

        Assert.IsType<Decision<string>.Progress>(await CheckAsync());

        var trial = (await FindTrialAsync())!;
        Assert.Equal("zone", Assert.Single(GetNodeTerm(trial).MatchExpressions).Key);
        Assert.Equal(4L << 30, trial.Spec.Containers[0].Resources.Requests["memory"].ToInt64());
        await SetStatusAsync(Unschedulable);
        Assert.EndsWith("cannot be scheduled: no room", (await KeepCheckingAsync(minutes: 15))!.Blocker!.Reason, StringComparison.Ordinal);
        Assert.NotNull((await KeepCheckingAsync(minutes: 6))!.Blocker);
        Assert.NotEqual(trial.Uid(), (await FindTrialAsync()).Uid());
    }

    [Fact]
    public async Task Trial_that_waits_for_a_new_node_is_progress()
    {
        _api.Responses["GET data-db-0"] = (HttpStatusCode.OK, new { spec = new { volumeName = "disk" } });
        _api.Responses["GET disk"] = (HttpStatusCode.OK, new { spec = new { } });
        await CheckAsync();
        await SetStatusAsync(Unschedulable);
        await CheckAsync();
        var trial = await SetStatusAsync(Unschedulable);

        var wait = Assert.IsType<Decision<string>.Progress>(await KeepCheckingAsync(minutes: 10));
        Assert.Contains("no room", $"{wait}", StringComparison.Ordinal);
        Assert.True(_gate.AppliesTo(_replacement with { IsRepair = true }));

        await SetStatusAsync("conditions: [{type: PodScheduled, status: 'True'}]");
        Assert.IsType<Decision<string>.Progress>(await KeepCheckingAsync(minutes: 4));
        Assert.Equal(trial.Uid(), (await SetContainersAsync(Exited, StartError)).Uid());
        Assert.Null(await CheckAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Required_trial_without_the_permission_for_its_pod_needs_an_approval(bool testsFiles)
    {
        _api.Responses["PATCH db-check"] = (HttpStatusCode.Forbidden, new { message = "User a cannot create resource pods" });
        var test = new ConfigurationTest("tool", [], "files", ReconcileBlockers.WriteRefused, output => output);
        _replacement = _replacement with { Test = testsFiles ? test : null, RequiresTrial = !testsFiles };

        Assert.Equal(_replacement.Approval, (await CheckAsync())?.Blocker?.Approval);
    }

    [Fact]
    public async Task New_image_needs_a_trial_although_other_pods_serve()
    {
        _replacement = _replacement with { IsLastServing = false };
        Template.Spec.Containers[0].Image = "db:3";

        Assert.IsType<Decision<string>.Progress>(await CheckAsync());
        await SetContainersAsync("{waiting: {reason: ErrImagePull}}", StartError);

        Assert.Equal("db-0 was not restarted: cannot pull image db:3", (await CheckAsync())?.Blocker?.Reason);
    }

    [Fact]
    public async Task Quota_without_room_for_a_trial_holds_a_new_image_although_other_pods_serve()
    {
        const string Refusal = "pods \"db-check\" is forbidden: exceeded quota: team, requested: pods=1, used: pods=3, limited: pods=3";
        _api.Responses["PATCH db-check"] = (HttpStatusCode.Forbidden, new { message = Refusal });
        _replacement = _replacement with { IsLastServing = false };
        Template.Spec.Containers[0].Image = "db:3";

        var blocker = (await CheckAsync())?.Blocker;

        Assert.Contains("exceeded quota", blocker?.Reason, StringComparison.Ordinal);
        Assert.Equal(_replacement.Approval, blocker?.Approval);
    }

    [Fact]
    public async Task Hanging_API_server_does_not_hold_the_pass()
    {
        var response = new TaskCompletionSource();
        _api.Delay = response.Task;
        _replacement = _replacement with { IsLastServing = false };

        var check = CheckAsync();
        _time.Advance(TimeSpan.FromSeconds(1));

        Assert.IsType<Decision<string>.Progress>(await check);
        response.SetResult();
        Assert.Null(await CheckAsync());
    }

    private static V1NodeSelectorTerm GetNodeTerm(V1Pod pod) =>
        Assert.Single(pod.Spec.Affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution.NodeSelectorTerms);

    private void RestartOperator() => _gate = new(_services, _kubernetes.View, _events.Add);

    private Task<Decision<string>?> CheckAsync() =>
        _gate.DecideWaitAfterChecksAsync<string>(_replacement, _ => Task.FromResult(_shortage), Token);

    private async Task<Decision<string>?> KeepCheckingAsync(int minutes)
    {
        for (var minute = 0; minute < minutes; minute++)
        {
            await CheckAsync();
            _time.Advance(TimeSpan.FromMinutes(1));
        }

        return await CheckAsync();
    }

    private Task<V1Pod?> FindTrialAsync() => OwnedObjects.FindAsync(_kubernetes.Objects.Kinds.Pods, new("default", "db-check"), Token);

    private Task<V1Pod> SetContainersAsync(string server, string sidecar) =>
        SetStatusAsync($"containerStatuses: [{{name: db, state: {server}}}, {{name: prepare, state: {sidecar}}}]");

    private Task<V1Pod> SetStatusAsync(string yaml)
    {
        var patch = new V1Patch(new { status = KubernetesYaml.Deserialize<V1PodStatus>(yaml) }, V1Patch.PatchType.MergePatch);
        return _kubernetes.Client.CoreV1.PatchNamespacedPodStatusAsync(patch, "db-check", "default", cancellationToken: Token);
    }

    private sealed class Interceptor : DelegatingHandler
    {
        /// <summary>Keyed by the method and the last segment of the path.</summary>
        public Dictionary<string, (HttpStatusCode Status, object Body)> Responses { get; } = [];

        public Task Delay { get; set; } = Task.CompletedTask;

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            await Delay;
            return Responses.TryGetValue($"{request.Method} {request.RequestUri!.Segments[^1]}", out var response)
                ? new(response.Status) { Content = JsonContent.Create(response.Body), RequestMessage = request }
                : await base.SendAsync(request, cancellationToken);
        }
    }
}
