using GitOpsOperator.Cli.Checking;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.OperatorKit.Deploy;

namespace GitOpsOperator.Cli.Tests.Checking;

/// <summary><c>check</c> reports missing prerequisites, both before and after the operator is installed.</summary>
[Tier(Tier.Long)]
public sealed class CheckCommandTests(ITestOutputHelper output)
{
    private const string Namespace = "gitops-operator-system";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(null, false)]
    [InlineData("the branch was force-pushed", true)]
    public void Running_operator_gets_a_warning_if_it_cannot_sync_a_repository(string? error, bool warns)
    {
        var result = CheckCommand.CheckOperatorStatus(new() { Repositories = [new() { Name = "platform", Error = error }] });

        Assert.Equal(warns, result.Severity == CheckSeverity.Warning);
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Check_before_installation_lists_the_files_to_apply()
    {
        await using var world = await OperatorWorld.StartAsync();

        var (code, text) = await RunAsync("--kubeconfig", world.Kubeconfig, "--config", Configuration(world));

        Assert.Equal(0, code);
        Assert.Matches(@"(?m)^ok +api-server: https?://\S+ runs Kubernetes v1\.", text);
        Assert.Matches(@"(?m)^ok +rights: the current user has all \d+ permissions listed in deploy/rbac.yaml$", text);
        Assert.Matches($@"(?m)^warning +namespace {Namespace}: .+ does not exist\. .+ kubectl apply -k deploy$", text);
        Assert.Matches(@"(?m)^warning +definitions: .+ apply deploy/definitions.yaml$", text);
        Assert.Matches($@"(?m)^ok +repository platform: {world.RepositoryUrl} refs/heads/main is at {world.Head}$", text);
        Assert.Matches(@"(?m)^warning +operator: .+ has never run .+ kubectl apply -k deploy$", text);
    }

    [Theory]
    [InlineData("~report:* resetchannels -@all +@read -@admin", true)]
    [InlineData("~report:* resetchannels -@all +@read +scan +keys +randomkey +clusterscan -@admin", false)]
    [InlineData("~report:* resetchannels -@all +@read -scan -keys -randomkey -clusterscan -@admin", false)]
    [Tier(Tier.Test)]
    public async Task Check_names_the_Valkey_users_that_lose_commands_with_the_upgrade(string storedRules, bool warns)
    {
        await using var world = await OperatorWorld.StartAsync();
        using var client = new Kubernetes(world.Api.ClientConfiguration());
        var fixture = Path.Combine(Checkout.Root, "tests/Operator/Formats/version-1/valkey-record.json");
        var record = JsonNode.Parse(await File.ReadAllTextAsync(fixture, Token))![0]!;
        record["IsDeleted"] = false;
        record["Spec"]!["Users"] = JsonNode.Parse($$"""[{"Name": "reports", "Rules": "{{storedRules}}", "Secret": "a", "Key": "b"}]""");
        var labels = new Dictionary<string, string>
        {
            [ObjectLabels.Application] = "valkey",
            [ObjectLabels.Cluster] = "carts",
            [ObjectLabels.Owner] = new OwnerId("default").Label,
        };
        var configMap = new V1ConfigMap
        {
            Metadata = new() { Name = "valkey-carts-record", Labels = labels },
            Data = new Dictionary<string, string> { ["record.json"] = record.ToJsonString() },
        };
        await client.CoreV1.CreateNamespacedConfigMapAsync(configMap, "default", cancellationToken: Token);

        var (code, text) = await RunAsync("--kubeconfig", world.Kubeconfig, "--config", Configuration(world));

        Assert.Equal(0, code);
        Assert.Equal(warns, Regex.IsMatch(text, @"(?m)^warning +upgrade of valkey/carts: user reports .+ \+scan \+keys"));
        Assert.Equal(warns, text.Contains("upgrade of", StringComparison.Ordinal));
    }

    /// <summary>The token file comes from a Secret, which is mounted only in the operator's pod.</summary>
    [Fact]
    public async Task Missing_token_file_before_installation_does_not_hide_the_other_checks()
    {
        await using var world = await OperatorWorld.StartAsync();
        var configuration = world.Write(
            "private.yaml",
            $$"""
            repositories:
              - {name: hidden, url: "https://git.example.com/hidden.git", tokenFile: /var/run/secrets/gitops-operator/git/token}
              - {name: platform, url: {{world.RepositoryUrl}} }
            etcd: {tls: true}
            """
        );

        var (code, text) = await RunAsync("--kubeconfig", world.Kubeconfig, "--config", configuration);

        Assert.Equal(0, code);
        Assert.Matches(@"(?m)^ok +rights: the current user has all \d+ .+ deploy/rbac.yaml and deploy/etcd-tls/rbac.yaml$", text);
        Assert.Matches(@"(?m)^warning +repository hidden: cannot check .+ /var/run/secrets/\S+/token .+ kubectl .+ exec", text);
        Assert.Matches("(?m)^ok +repository platform: ", text);
    }

    [Fact]
    public async Task Check_reports_a_missing_path_and_a_window_pattern_that_matches_no_cluster()
    {
        await using var world = await OperatorWorld.StartAsync();
        var configuration = world.Write(
            "slips.yaml",
            $$"""
            repositories:
              - {name: misplaced, url: {{world.RepositoryUrl}}, path: clustres, writeBack: false}
              - name: platform
                url: {{world.RepositoryUrl}}
                maintenanceWindows: [{clusters: ["etcd/default/*", "etcd/shop/*"], cron: "0 3 * * SAT", duration: 2h}]
            """
        );

        var (code, text) = await RunAsync("--kubeconfig", world.Kubeconfig, "--config", configuration);

        Assert.Equal(4, code);
        Assert.Matches("(?m)^error +repository misplaced: .+clustres", text);
        Assert.Matches(@"(?m)^warning +repository platform: .+'etcd/shop/\*' .+ matches no cluster", text);
        Assert.DoesNotContain("'etcd/default/*'", text, StringComparison.Ordinal);
    }

    /// <summary>The operator can reach the pod network, but the command may be able to reach only the API server.</summary>
    [Fact]
    public async Task Unreachable_member_is_a_warning_when_check_runs_outside_the_operator_pod()
    {
        await using var world = await OperatorWorld.StartAsync();
        using var client = new Kubernetes(world.Api.ClientConfiguration());
        var port = new Uri(LoopbackPorts.RefusingUrl).Port;
        var pod = KubernetesYaml.Deserialize<V1Pod>(
            $$"""
            metadata:
              name: orders-0-0
              labels: {"{{ObjectLabels.Owner}}": "{{new OwnerId("default").Label}}", "{{ObjectLabels.Member}}": "0"}
            spec:
              containers: [{name: etcd, image: etcd, ports: [{containerPort: {{port}} }] }]
            """
        );
        pod = await client.CoreV1.CreateNamespacedPodAsync(pod, "default", cancellationToken: Token);
        pod.Status = new() { PodIP = "127.0.0.1" };
        await client.CoreV1.ReplaceNamespacedPodStatusAsync(pod, "orders-0-0", "default", cancellationToken: Token);

        var (code, text) = await RunAsync("--kubeconfig", world.Kubeconfig, "--config", Configuration(world));

        Assert.Equal(0, code);
        Assert.Matches("(?m)^warning +members: .+ 1 of 1 cluster: default/orders-0-0: .+ in the operator's pod$", text);
    }

    [Fact]
    public async Task Missing_permission_is_reported_as_an_error()
    {
        await using var world = await OperatorWorld.StartAsync();
        await Kubectl.RunAsync(Token, "--kubeconfig", world.Kubeconfig, "apply", "-k", Checkout.File("deploy"));
        var arguments = (string[])
            ["--kubeconfig", world.Kubeconfig, "--config", Configuration(world), "--service-account", $"{Namespace}/gitops-operator"];
        var (_, before) = await RunAsync(arguments);
        Assert.Matches($@"(?m)^ok +rights: the service account {Namespace}/gitops-operator has all \d+ .+ deploy/rbac.yaml$", before);

        await Kubectl.RunAsync(
            Token,
            "--kubeconfig",
            world.Kubeconfig,
            "patch",
            "clusterrole",
            "gitops-operator",
            "--type=json",
            "-p",
            """[{"op": "replace", "path": "/rules/1/verbs", "value": ["watch"]}]"""
        );

        var (code, text) = await RunAsync([.. arguments, "-o", "json"]);
        Assert.Equal(4, code);
        var result = JsonNode.Parse(text)!;
        Assert.Equal(1, (int)result["version"]!);
        var right = Assert.Single(result["checks"]!.AsArray(), check => (string?)check!["check"] == "rights")!;
        Assert.Equal("error", (string?)right["severity"]);
        Assert.EndsWith("cannot list statefulsets.apps in all namespaces", (string?)right["message"], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Missing_quota_permission_is_a_warning_for_the_operator_and_for_a_team()
    {
        await using var world = await OperatorWorld.StartAsync();
        var roles = await File.ReadAllTextAsync(Checkout.File("deploy", "rbac.yaml"), Token);
        await KubectlAsync("apply", "-k", Checkout.Deploy);
        await KubectlAsync("apply", "-f", world.Write("rbac.yaml", roles.Replace(", resourcequotas", "", StringComparison.Ordinal)));
        await KubectlAsync("create", "rolebinding", "deployer", "--clusterrole=gitops-operator", "--serviceaccount=default:deployer");
        var configuration = world.Write(
            "team.yaml",
            $$"""repositories: [{name: shop, url: {{world.RepositoryUrl}}, impersonate: default/deployer, allow: {namespaces: ["*"]} }]"""
        );

        var (_, text) = await RunAsync(
            "--kubeconfig",
            world.Kubeconfig,
            "--config",
            configuration,
            "--service-account",
            $"{Namespace}/gitops-operator"
        );

        Assert.Matches("(?m)^warning +rights: .+ cannot list resourcequotas", text);
        Assert.Matches("(?m)^warning +account of shop: .+ list resourcequotas", text);

        Task KubectlAsync(params string[] arguments) => Kubectl.RunAsync(Token, ["--kubeconfig", world.Kubeconfig, .. arguments]);
    }

    /// <summary>Without this file, the operator would wait for permission to access Secrets and never start.</summary>
    [Fact]
    public async Task Namespace_scoped_check_names_the_RBAC_file_to_apply_in_each_namespace()
    {
        await using var world = await OperatorWorld.StartAsync();
        var deploy = await DeployCopy.WithAsync(world.Folder, ["namespaced"], Token);
        await Kubectl.RunAsync(Token, "--kubeconfig", world.Kubeconfig, "apply", "-k", deploy);
        var access = Path.Combine(deploy, "namespaced", "access.yaml");
        await Kubectl.RunAsync(Token, "--kubeconfig", world.Kubeconfig, "-n", "default", "apply", "-f", access);
        var configuration = world.Write(
            "namespaced.yaml",
            $"repositories: [{{name: platform, url: {world.RepositoryUrl}}}]\nnamespaces: [default]\netcd: {{tls: true}}\n"
        );

        var (code, text) = await RunAsync([
            "--kubeconfig",
            world.Kubeconfig,
            "--config",
            configuration,
            "--service-account",
            $"{Namespace}/gitops-operator",
        ]);

        Assert.Equal(4, code);
        Assert.Matches(
            @"(?m)^error +rights: .+ secrets in default\. Apply deploy/etcd-tls/rbac\.yaml, .+/access-etcd-tls\.yaml in namespace default$",
            text
        );
    }

    [Fact]
    public async Task Commands_suggested_by_one_run_fully_set_up_a_new_tenant_account()
    {
        await using var world = await OperatorWorld.StartAsync();
        await Kubectl.RunAsync(Token, "--kubeconfig", world.Kubeconfig, "apply", "-k", Checkout.Deploy);
        var configuration = world.Write(
            "team.yaml",
            $$"""repositories: [{name: shop, url: {{world.RepositoryUrl}}, impersonate: shop/deployer, allow: {namespaces: [shop]} }]"""
        );
        string[] arguments =
        [
            "--kubeconfig",
            world.Kubeconfig,
            "--config",
            configuration,
            "--service-account",
            $"{Namespace}/gitops-operator",
        ];

        var (_, before) = await RunAsync(arguments);
        var lines = before.Split('\n').Where(line => line.Contains("account of shop", StringComparison.Ordinal));
        foreach (var command in lines.SelectMany(line => line.Split("kubectl ").Skip(1)))
        {
            await Kubectl.RunAsync(Token, ["--kubeconfig", world.Kubeconfig, .. command.TrimEnd(' ', '&').Split(' ')]);
        }

        var (_, after) = await RunAsync(arguments);
        Assert.Contains("shop/deployer does not exist", before, StringComparison.Ordinal);
        Assert.Matches("(?m)^ok +account of shop: .+ permissions in shop$", after);
    }

    [Fact]
    public async Task Check_reports_each_role_that_a_tenant_account_lacks_in_its_namespaces()
    {
        await using var world = await OperatorWorld.StartAsync();
        await Kubectl.RunAsync(Token, "--kubeconfig", world.Kubeconfig, "apply", "-k", Checkout.Deploy);
        await KubectlAsync("create namespace shop");
        await KubectlAsync("create namespace shop-test");
        await KubectlAsync("-n shop create serviceaccount deployer");
        var configuration = world.Write(
            "teams.yaml",
            $$"""
            repositories: [{name: shop, url: {{world.RepositoryUrl}}, impersonate: shop/deployer, allow: {namespaces: ["shop*"]} }]
            etcd: {tls: true}
            """
        );
        string[] asAdministrator =
        [
            "--kubeconfig",
            world.Kubeconfig,
            "--config",
            configuration,
            "--service-account",
            $"{Namespace}/gitops-operator",
        ];

        var (code, text) = await RunAsync(asAdministrator);
        Assert.Equal(4, code);
        Assert.Matches("(?m)^error +account of shop: .+/gitops-operator lacks permission to impersonate .+ shop/deployer", text);

        await KubectlAsync("-n shop create role speak --verb=impersonate --resource=serviceaccounts --resource-name=deployer");
        await KubectlAsync($"-n shop create rolebinding speak --role=speak --serviceaccount={Namespace}:gitops-operator");
        await KubectlAsync("-n shop create rolebinding deployer --clusterrole=gitops-operator --serviceaccount=shop:deployer");
        (code, text) = await RunAsync(asAdministrator);
        Assert.Equal(4, code);
        Assert.Matches("(?m)^warning +account of shop: .+ shop/deployer lacks .+ namespace shop: create, .+ secrets\\. ", text);
        Assert.Matches("(?m)^error +account of shop: .+ lacks .+ namespace shop-test: .+ statefulsets.apps", text);

        // The operator has no permission to query the access of other accounts or to list namespaces.
        var (_, inPod) = await RunAsync(
            "--kubeconfig",
            await world.CreateKubeconfigAsync(Namespace, "gitops-operator"),
            "--config",
            configuration
        );
        Assert.Matches("(?m)^warning +account of shop: .+ shop/deployer lacks .+ namespace shop: create, .+ secrets\\. ", inPod);

        foreach (var line in text.Split('\n').Where(line => line.Contains("account of shop", StringComparison.Ordinal)))
        {
            await KubectlAsync(line.Split("kubectl ")[1]);
        }

        (code, text) = await RunAsync(asAdministrator);
        Assert.Equal(0, code);
        Assert.Matches("(?m)^ok +account of shop: .+/gitops-operator can impersonate .+ permissions in shop, shop-test$", text);

        var unmade = (await File.ReadAllTextAsync(configuration, Token)).Replace("shop*", "later-*", StringComparison.Ordinal);
        (code, text) = await RunAsync([
            .. asAdministrator.Select(word => word == configuration ? world.Write("later.yaml", unmade) : word),
        ]);
        Assert.Equal(0, code);
        Assert.Matches("(?m)^warning +account of shop: .+ no namespace was found", text);

        Task KubectlAsync(string arguments) => Kubectl.RunAsync(Token, ["--kubeconfig", world.Kubeconfig, .. arguments.Split(' ')]);
    }

    [Fact]
    public async Task Unreachable_API_server_is_reported_on_one_line()
    {
        await using var world = await OperatorWorld.StartAsync();
        var kubeconfig = world.Write(
            "nowhere",
            $$$"""
            apiVersion: v1
            kind: Config
            current-context: a
            contexts: [{name: a, context: {cluster: a, user: a}}]
            clusters: [{name: a, cluster: {server: "{{{LoopbackPorts.RefusingUrl}}}"}}]
            users: [{name: a, user: {token: a}}]
            """
        );

        var (code, text) = await RunAsync("--kubeconfig", kubeconfig, "--config", Configuration(world));
        Assert.Equal(4, code);
        Assert.Matches(
            $@"(?m)^error +api-server: Cannot reach the Kubernetes API at {LoopbackPorts.RefusingUrl}/: Connection refused",
            text
        );

        var (planned, planOutput) = await Programs.RunAsync(
            Path.Combine(AppContext.BaseDirectory, "gitops-operator"),
            ["plan", "--kubeconfig", kubeconfig, "--config", Configuration(world)],
            "",
            Token
        );
        Assert.Equal(2, planned);
        Assert.Matches($@"\ACannot reach the Kubernetes API at {LoopbackPorts.RefusingUrl}/: .+\n\z", planOutput);
    }

    private static string Configuration(OperatorWorld world) =>
        world.Write("config.yaml", $"repositories: [{{name: platform, url: {world.RepositoryUrl}}}]\n");

    private async Task<(int Code, string Text)> RunAsync(params string[] arguments)
    {
        var result = await Programs.RunAsync(Path.Combine(AppContext.BaseDirectory, "gitops-operator"), ["check", .. arguments], "", Token);
        output.WriteLine(result.Text);
        return result;
    }
}
