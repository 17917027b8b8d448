using GitOpsOperator.Domains.Prometheus;
using GitOpsOperator.Operator.Applied.Plans;
using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.OperatorKit.Applied;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.TestKit.Manifests;
using static GitOpsOperator.OperatorKit.Applied.AppliedWorld;

namespace GitOpsOperator.Cli.Tests;

/// <summary>Runs the commands for applied clusters. A Prometheus without replicas converges without a kubelet.</summary>
[Tier(Tier.Long)]
public sealed class AppliedCommandTests : IAsyncLifetime
{
    private const string OtherObjects = """
        ---
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: app}
        ---
        apiVersion: v1
        kind: Secret
        metadata: {name: relabel}
        stringData: {rules: '[]'}

        """;

    private AppliedWorld _world = null!;

    public async ValueTask InitializeAsync() => _world = await CreateAsync();

    public ValueTask DisposeAsync() => _world.DisposeAsync();

    [Fact]
    public async Task Plan_of_a_new_cluster_has_a_verdict_and_uses_the_settings_of_the_operator()
    {
        await StartAsync(configure: configuration => configuration.AppliedObjects.Allow.Namespaces = ["default", "shop"]);
        await _world.KubectlAsync("create", "namespace", "shop");
        await _world.CreateClusterAsync("absent");
        var file = Write(Format("cache") + OtherObjects);

        var text = await ExpectAsync(1, ["etcd/cache", "1 member to add", "for 1 of 1 cluster"], "plan", file);
        Assert.DoesNotMatch("absent|ommit|Git", text);
        await ExpectAsync(
            1,
            ["etcd/shop/cache", "\"verdict\": \"Partly checked. 1 step for 1 of 1 cluster"],
            "plan",
            file,
            "-n",
            "shop",
            "-o",
            "json"
        );
        Assert.DoesNotContain("merge", await ExpectAsync(1, ["for 1 of 1 cluster"], "plan", file, "-o", "markdown"));
        await ExpectAsync(4, ["Invalid", "appliedObjects.allow"], "plan", file, "-n", "other");
        await ExpectAsync(4, ["input.yaml:11", "spec.sise"], "plan", Write($"{OtherObjects}---\n{Format("a", $"{Spec}, sise: 3")}"));
        await ExpectAsync(4, ["Invalid"], "plan", Write($"{Format("a")}---\n{Format("b", "[")}"));
        await ExpectAsync(2, ["no cluster manifests"], "plan", Write(OtherObjects));

        await _world.KubectlAsync("config", "set-context", "--current", "--namespace=shop");
        await ExpectAsync(1, ["etcd/shop/cache"], "plan", Write(Format("cache")));
    }

    [Fact]
    public async Task Plan_reports_an_apply_that_the_operator_would_ignore()
    {
        await StartAsync(withGit: true);
        await _world.WaitForOwnerAsync("orders", _world.Git.RepositoryUrl);
        var file = Write(_world.Git.Document);

        await ExpectAsync(4, ["would ignore EtcdCluster default/orders", "Repository 'platform'"], "plan", file, "-n", "default");
        Assert.Contains("assumes that you commit", (await RunAsync("plan", file)).Text);
        Assert.DoesNotContain("apply", (await RunAsync("plan", _world.Git.Repository)).Text);
        await ExpectAsync(4, ["appliedObjects.kinds lacks Prometheus"], "plan", Write(FormatServer("")));

        await _world.StopAsync();
        await StartAsync(withGit: true, configuration => configuration.AppliedObjects.Enabled = false);
        await ExpectAsync(4, ["appliedObjects.enabled is false"], "plan", Write(Format("cache")), "-n", "default");
        await ExpectAsync(1, ["1 member to add", "ignores kubectl apply"], "plan", Write(Format("cache")));
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Plan_of_an_edit_agrees_with_the_apply()
    {
        await StartServerAsync("evaluationInterval: 30s, scrapeInterval: 20s");
        await ExpectAsync(0, ["No changes needed"], "plan", Write(FormatServer("evaluationInterval: 30s, scrapeInterval: 20s")));

        // The apply removes its own earlier field, and keeps the patched one.
        await _world.KubectlAsync("patch", "prometheus/main", "--type=merge", "-p", """{"spec": {"externalLabels": {"site": "a"}}}""");
        await ExpectAsync(0, [], "wait", "prometheus/main");
        var file = Write(FormatServer("evaluationInterval: 1m"));
        var text = await ExpectAsync(1, ["evaluation_interval: 1m", "scrape_interval: 20s"], "plan", file);
        Assert.DoesNotMatch(@"(?m)^\s*-\s+site", text);

        await _world.KubectlAsync("apply", "-f", file);
        await ExpectAsync(0, [], "wait", "prometheus/main");
        await ExpectAsync(0, ["No changes needed"], "plan", file);

        const string Reference = "additionalAlertRelabelConfigs: {name: relabel, key: rules}";
        Assert.True((await RunAsync("plan", Write(FormatServer(Reference)))).Code > 1);
        await ExpectAsync(1, [], "plan", Write(FormatServer(Reference) + OtherObjects));
    }

    [Fact]
    public async Task Plan_of_a_stalled_object_does_not_succeed()
    {
        const string Reference = "additionalAlertRelabelConfigs: {name: missing, key: rules}";
        await StartServerAsync("");
        var file = Write(FormatServer(Reference));
        var code = (await RunAsync("plan", file)).Code;
        await _world.KubectlAsync("apply", "-f", file);

        Assert.True(code > 2);
        Assert.DoesNotMatch("No changes needed|Safe|change completes", await ExpectAsync(code, [], "plan", file));
        await ExpectAsync(0, ["Suspended"], "plan", Write(FormatServer("paused: true")));
    }

    [Fact]
    public async Task Plan_of_a_new_cluster_waits_for_a_broken_repository()
    {
        await StartAsync(withGit: true, configuration => configuration.Repositories[0].Url += "-missing");

        await ExpectAsync(3, ["Waiting:", "repository 'platform'"], "plan", Write(Format("cache")), "-n", "default");
    }

    [Fact]
    public async Task Plan_of_an_apply_waits_for_an_emergency_stop()
    {
        await StartAsync();
        await ExpectAsync(0, [], "suspend");

        await ExpectAsync(3, ["Waiting [operator-stopped]"], "plan", Write(Format("cache")));
    }

    [Fact]
    public async Task Wait_for_a_commit_awaits_the_move_to_Git()
    {
        await StartAsync(withGit: true);
        await _world.CreateClusterAsync("cache");

        await ExpectAsync(3, ["source=Git"], "wait", "etcd/cache", "--revision", "abcdef0", "--timeout", "1s");
    }

    [Fact]
    public async Task Plan_of_Helm_output_deletes_the_clusters_that_its_release_no_longer_renders()
    {
        await StartAsync();
        await _world.CreateClusterAsync("cache", metadata: MarkRelease("shop"));
        string Render(string name, string release) =>
            Write($"---\n# Source: app/etcd.yaml\n{Format(name, metadata: $", labels: {{app.kubernetes.io/instance: {release}}}")}");

        await ExpectAsync(1, ["Outage: ", "the object of etcd/cache is deleted"], "plan", Render("renamed", "shop"));
        await ExpectAsync(1, ["Partly checked", "whether Helm deletes etcd/cache"], "plan", Render("renamed", "release-name"));
        await ExpectAsync(
            1,
            ["Outage"],
            "plan",
            Write($"# Source: a\nmetadata: {{labels: {{app.kubernetes.io/instance: shop}}}}"),
            "-n",
            "default"
        );
        Assert.DoesNotContain("cache", await ExpectAsync(1, ["Partly checked. "], "plan", Render("other", "blog")));
        Assert.DoesNotMatch("is deleted|Helm deletes", (await RunAsync("plan", Render("cache", "shop"))).Text);
    }

    [Fact]
    public async Task Plan_names_the_consequences_that_no_step_shows()
    {
        await StartAsync();
        await _world.CreateClusterAsync("cache");
        async Task<string> PlanAsync(string spec) => (await RunAsync("plan", Write(Format("cache", spec)))).Text;

        Assert.DoesNotContain("conflict", await PlanAsync(Spec.Replace("size: 1,", "size: 3,")));
        await _world.KubectlAsync("scale", "etcdcluster/cache", "--replicas=3");
        Assert.Contains("conflict on spec.size", await PlanAsync(Spec));
    }

    [Fact]
    public async Task Plan_of_a_commit_accepts_a_cluster_that_is_offered_to_Git()
    {
        await StartAsync();
        await _world.CreateClusterAsync("orders");
        var config = _world.Git.Write(
            "config.yaml",
            $"repositories: [{{name: platform, url: {_world.Git.RepositoryUrl}, writeBack: false}}]\n"
        );
        const string Conflict = "belongs to an applied object";
        Assert.Contains(Conflict, (await RunAsync("plan", "-c", config)).Text);

        await _world.AnnotateAsync("orders", AppliedSource.Git);

        Assert.DoesNotContain(Conflict, (await RunAsync("plan", "-c", config)).Text);
        await _world.StopAsync();
        Assert.Contains("an applied object created etcd/orders", (await RunAsync("plan", Write(Format("orders")))).Text);
    }

    [Fact]
    public async Task Commands_describe_an_applied_cluster_without_Git()
    {
        await StartServerAsync("");
        var config = _world.Git.Write(
            "config.yaml",
            "appliedObjects: {enabled: true, kinds: [Prometheus], allow: {namespaces: [default]}}\n"
                + "prometheus: {enabled: true, objectsFromCluster: true}\n"
        );
        string[][] commands =
        [
            ["status"],
            ["status", "prometheus/main"],
            ["explain", "prometheus/main"],
            ["events"],
            ["reconcile"],
            ["reconcile", "prometheus/main"],
            ["restart", "prometheus/main"],
            ["wait", "prometheus/main"],
            ["plan"],
            ["plan", "--config", config],
            ["suspend"],
            ["resume"],
        ];
        foreach (var command in commands)
        {
            Assert.DoesNotMatch(@"ommit|\bGit\b|epository|at ,", await ExpectAsync(0, [], command));
        }

        await ExpectAsync(0, ["prometheus/main"], "diff");
        await ExpectAsync(0, ["prometheus/main"], "diff", "--config", config);
        await ExpectAsync(2, ["Omit --revision"], "wait", "prometheus/main", "--revision", "abcdef0");
        await ExpectAsync(2, ["Applied objects need"], "sync", "--config", config);
        await ExpectAsync(4, ["appliedObjects.allow"], "validate", Write(Format("a", metadata: ", namespace: b")), "--config", config);
        var check = await RunAsync("check", "--config", config, "--service-account", "default/unprivileged");
        Assert.Matches("(?m)^error +rights: .+ cannot get customresourcedefinitions", check.Text);
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Wait_fails_for_an_invalid_or_ignored_object()
    {
        await StartServerAsync("");
        await _world.KubectlAsync("apply", "-f", Write(FormatServer("evaluationInterval: soon")));
        await _world.ApplyAsync("invalid", $"{Spec}, sise: 3");
        await _world.ApplyAsync("ignored", metadata: $", annotations: {{{AppliedSource.Annotation}: Git}}");

        await ExpectAsync(4, ["evaluationInterval"], "wait", "prometheus/main");
        await ExpectAsync(4, ["spec.sise"], "wait", "etcd/invalid");
        await ExpectAsync(4, ["leaves this cluster to Git"], "wait", "etcd/ignored");
        await ExpectAsync(2, ["Unknown cluster"], "wait", "etcd/missing");
    }

    [Theory]
    [InlineData("valkey", "Annotate. In a Helm chart, set spec.approve: \"abc\" instead")]
    [InlineData("prometheus", "Annotate")]
    public void Approval_hint_names_the_field_if_the_kind_has_it(string domain, string expected)
    {
        var stop = new Blocker(ReconcileBlockers.NeedsApproval, "data is lost", "Annotate") { Approval = "abc" };

        Assert.Equal(expected, AppliedPlanner.AddApprovalHint(stop, new(domain, "default", "a"))!.Remediation);
    }

    [Theory]
    [InlineData(1, Verdict.Waiting)]
    [InlineData(2, null)]
    public void Wait_trusts_a_report_only_after_the_generation_was_evaluated(int observedGeneration, Verdict? expected)
    {
        var status = JsonNode.Parse(
            $$"""{"conditions": [{"type": "Ready", "status": "True", "observedGeneration": {{observedGeneration}}}]}"""
        );

        Assert.Equal(expected, AppliedProgress.Decide(GetKey("a"), generation: 2, status!.AsObject(), hasReport: true)?.Verdict);
    }

    private static string FormatServer(string spec) =>
        "apiVersion: monitoring.coreos.com/v1\nkind: Prometheus\n"
        + "metadata: {name: main, annotations: {operator.prometheus.io/controller-id: gitops-operator}}\n"
        + $"spec: {{replicas: 0, {spec}}}\n";

    private async Task StartServerAsync(string spec)
    {
        await _world.KubectlAsync("apply", "-f", Write($"{MonitoringCrds.Of("Prometheus", "prometheuses")}"));
        await StartAsync(configure: configuration =>
        {
            var options = configuration.Modules.Select(module => module.Options?.Values).OfType<PrometheusOptions>().Single();
            (options.Enabled, options.ObjectsFromCluster) = (true, true);
            configuration.AppliedObjects.Kinds = ["Prometheus", "EtcdCluster"];
        });
        await _world.KubectlAsync("apply", "-f", Write(FormatServer(spec)));
        await ExpectAsync(0, ["Converged"], "wait", "prometheus/main", "--timeout", "30s");
    }

    private Task StartAsync(bool withGit = false, Action<OperatorConfiguration>? configure = null) =>
        _world.StartAsync(withGit, configuration =>
        {
            configuration.LeaderElection.Enabled = true;
            configure?.Invoke(configuration);
        });

    private string Write(string text) => _world.Git.Write("input.yaml", text);

    private async Task<string> ExpectAsync(int code, string[] texts, params string[] arguments)
    {
        var result = await RunAsync(arguments);
        TestContext.Current.TestOutputHelper!.WriteLine($"$ {string.Join(' ', arguments)}\n{result.Text}");
        Assert.True(result.Code == code && texts.All(result.Text.Contains), $"{string.Join(' ', arguments)}: {result}");
        return result.Text;
    }

    private async Task<(int Code, string Text)> RunAsync(params string[] arguments)
    {
        string[] connection = arguments[0] switch
        {
            "validate" => [],
            "sync" or "check" => ["--kubeconfig", _world.Git.Kubeconfig],
            _ => ["--kubeconfig", _world.Git.Kubeconfig, "--operator", "default/default"],
        };
        using var output = new StringWriter();
        var code = await CommandLine.RunAsync([.. arguments, .. connection], Modules.Create, new() { Output = output, Error = output });
        return (code, output.ToString());
    }
}
