using System.Net;
using System.Text;
using GitOpsOperator.TestKit.Charts;
using GitOpsOperator.TestKit.Forges;

namespace GitOpsOperator.EndToEnd.Tests.Stories;

/// <summary>A team changes staging and production through one repository, with a real Gitea, a real API server and two operators.</summary>
[Tier(Tier.Long)]
public sealed class TwoEnvironmentsTests
{
    private const string Bot = "renovate";
    private const string Staging = "staging";
    private const string Production = "production";

    private LocalGitea _gitea = null!;
    private SandboxRun _run = null!;
    private int _pullCount;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private static string Version => Binaries.Etcd(Binaries.Newer);

    [Fact]
    public async Task Team_sees_the_plan_and_the_result_of_each_change_in_Gitea()
    {
        await SandboxSupport.SkipUnlessAvailableAsync();
        Assert.SkipUnless(GiteaServer.IsInstalled, GiteaServer.Skipped);
        await using var gitea = _gitea = await LocalGitea.StartAsync(maxRows: 50, Token);
        await using var registry = await ChartRepositoryServer.StartAsync();
        registry.ServeImage($"/v2/etcd-development/etcd/manifests/v{Binaries.Etcd(Binaries.Newest)}");
        var registryPort = new Uri(registry.Origin).Port;
        await using var run = _run = await StartSandboxAsync(registryPort);
        await run.EnableImageLookupAsync(registryPort, Token);
        var firstCommit = await CommitClustersAsync();
        run.Environment.StartOperator();
        await using var production = await run.Environment.StartSecondOperatorAsync(ConfigureProduction, run.Log.Add, Token);
        await UntilRolloutAsync(firstCommit, Staging, "success");
        await UntilRolloutAsync(firstCommit, Production, "success");
        string[] checks = [$"gitops-operator/{Staging}/clusters", $"gitops-operator/{Production}/clusters"];
        gitea.Send(
            HttpMethod.Post,
            $"repos/{LocalGitea.Repository}/branch_protections",
            new
            {
                rule_name = "main",
                enable_status_check = true,
                status_check_contexts = checks,
            }
        );

        await MergeSafeChangeAsync();
        await BlockUpgradeOfBotAsync();
        await FailAndRevertAsync();
        await KeepEditAsync();
        await ReportMissingScopeAsync();
    }

    private async Task MergeSafeChangeAsync()
    {
        var (number, _) = await ProposeAsync("size: 1\n", "size: 3\n", [Staging]);
        await UntilRolloutAsync(await MergeAsync(number), Staging, "success");

        (number, var head) = await ProposeAsync("cpu: 10m", "cpu: 20m", [Staging], Bot);
        Assert.StartsWith("Safe", await UntilCheckAsync(head, Staging, "success"), StringComparison.Ordinal);
        var merge = await MergeAsync(number);
        await UntilRolloutAsync(merge, Staging, "success");
        Assert.Equal(["pending", "success"], _gitea.ListStatuses(merge).Select(status => status.State).Distinct());
        Assert.Equal("20m 20m 20m", await ReadPodsAsync("spec.containers[0].resources.requests.cpu"));
    }

    private async Task BlockUpgradeOfBotAsync()
    {
        var (number, head) = await ProposeAsync(Version, Binaries.Etcd(Binaries.Newest), [Staging, Production], Bot);
        await UntilCheckAsync(head, Staging, "success");
        Assert.StartsWith("Not allowed. Outage", await UntilCheckAsync(head, Production, "failure"), StringComparison.Ordinal);
        Assert.Single(FindComments(number, "✅ **staging/clusters**"));
        Assert.Single(FindComments(number, "❌ **production/clusters**"));

        var pull = $"repos/{LocalGitea.Repository}/pulls/{number}";
        Assert.Equal(HttpStatusCode.MethodNotAllowed, _gitea.TrySend(HttpMethod.Post, $"{pull}/merge", new { Do = "merge" }, Bot).Status);
        _gitea.Send(HttpMethod.Patch, pull, new { state = "closed" });
    }

    /// <summary>A person can merge a change that is at risk.</summary>
    private async Task FailAndRevertAsync()
    {
        const string MissingImage = "image: {tag: missing}";
        const string Notice = "<!-- gitops-rollout/";
        var (number, _) = await ProposeAsync("# image", MissingImage, [Staging]);
        var merge = await MergeAsync(number);
        Assert.Contains("etcd/staging/orders", await UntilRolloutAsync(merge, Staging, "failure"), StringComparison.Ordinal);
        await _gitea.UntilAsync("the new comment", () => FindComments(number, Notice).Any(), Token);
        var overview = _gitea.TrySend(HttpMethod.Get, $"repos/{LocalGitea.Repository}/raw/README.md?ref=gitops-status/staging").Text;
        Assert.Matches($"(?s){merge[..8]}.*Problems.*Fix:", overview);

        var (_, botHead) = await ProposeAsync("cpu: 20m", "cpu: 25m", [Staging], Bot);
        await _gitea.UntilAsync("both checks", () => _gitea.ListStatuses(botHead).DistinctBy(status => status.Name).Count() == 2, Token);
        Assert.Contains(_gitea.ListStatuses(botHead), status => status.State != "success");

        await _run.Environment.KillOperatorAsync();
        _run.Environment.StartOperator();
        var (revert, _) = await ProposeAsync(MissingImage, "# image", [Staging]);
        await UntilRolloutAsync(await MergeAsync(revert), Staging, "success");

        Assert.Matches("(?s)missing.*Fix:", Assert.Single(FindComments(number, Notice)));
        Assert.Equal("failure", _gitea.ListStatuses(merge).Last().State);
        Assert.Empty(FindComments(number, "**Done"));
    }

    private async Task KeepEditAsync()
    {
        await RunCommandAsync("suspend", "--reason", "incident");
        foreach (var set in (await KubectlAsync("get", "statefulsets", "-o", "jsonpath={.items[*].metadata.name}")).Split(' '))
        {
            await KubectlAsync("set", "resources", $"statefulset/{set}", "--limits=memory=2Gi");
            await KubectlAsync("delete", "pod", $"{set}-0", "--wait=false");
            const string State = "jsonpath={.spec.containers[0].resources.limits.memory} {.status.containerStatuses[0].ready}";
            await _run.Watchdog.UntilAsync(
                "the edited pod",
                async _ => await KubectlAsync("get", "pod", $"{set}-0", "--ignore-not-found", "-o", State) == "2Gi true",
                Token
            );
        }

        var pods = await ReadPodsAsync("metadata.uid");
        Assert.Contains("memory: 2Gi", await RunCommandAsync("diff", "etcd/staging/orders"), StringComparison.Ordinal);
        var (number, _) = await ProposeAsync("memory: 1Gi", "memory: 2Gi", [Staging]);
        var merge = await MergeAsync(number);
        await _gitea.UntilAsync("the sync", () => _run.Log.FindTimes($"loaded revision {merge}").Count == 2, Token);
        await RunCommandAsync("resume");
        await UntilRolloutAsync(merge, Staging, "success");
        Assert.Equal(pods, await ReadPodsAsync("metadata.uid"));
        Assert.Empty(FindComments(number, "to restart"));
    }

    private async Task ReportMissingScopeAsync()
    {
        string[] scopes = ["write:repository"];
        var token = _gitea.Send(
            HttpMethod.Post,
            $"users/{LocalGitea.OperatorLogin}/tokens",
            new { name = "narrow", scopes },
            LocalGitea.OperatorLogin
        )!;
        await File.WriteAllTextAsync(_gitea.TokenFile, $"{token["sha1"]}", Token);
        await ProposeAsync("cpu: 20m", "cpu: 30m", [Staging]);

        await _run.Watchdog.PollAsync(
            "the error",
            _ => RunCommandAsync("status"),
            text => text.Contains("write:issue", StringComparison.Ordinal),
            Token
        );
        var pages = await _run.Environment.ExecuteAsync(["curl", "-s", "--noproxy", "*", "http://127.0.0.1:8080/{,metrics}"], Token);
        Assert.Matches("(?s)<title>staging.*write:issue.*gitops_operator_repository_pull_request_error[^\n]*} 1", pages);
    }

    private async Task<SandboxRun> StartSandboxAsync(int registryPort)
    {
        _gitea.AddUser(Bot, canWrite: true);
        var folder = Directory.CreateTempSubdirectory("environments-").FullName;
        var options = new EnvironmentOptions(
            DemoPrograms.Beside,
            SandboxRun.EnvironmentFolderIn(folder),
            Binaries.Folder,
            RealApiServer.Assets()
        )
        {
            Deploy = Checkout.Deploy,
            Reach = [registryPort],
            Listen = "127.0.0.1:8080",
            RepositorySettings = [$"  passingVerdicts: [{{authors: [{Bot}], verdicts: [safe]}}]", "statusBranch: gitops-status/staging"],
        };
        return await SandboxRun.StartAsync(folder, options.WithGitea(_gitea), Token);
    }

    private static string ConfigureProduction(string staging) =>
        new StringBuilder($"operatorId: {Production}\n{staging}")
            .Replace("/state\n", "/state-2\n")
            .Replace("/recording.jsonl", "/recording-2.jsonl")
            .Replace("kubeconfig-operator", "sandbox/kubeconfig-inside")
            .Replace("127.0.0.1:8080", "")
            .Replace("path: clusters", $"path: {Production}")
            .Replace(Staging, Production)
            .ToString();

    private async Task<string> CommitClustersAsync()
    {
        Directory.CreateDirectory(Path.Combine(_run.Clone.Folder, Production));
        foreach (var environment in new[] { Staging, Production })
        {
            await _run.KubectlAsync(["create", "namespace", environment], Token);
            var manifest = $$"""
                apiVersion: gitops-operator.dev/v1alpha1
                kind: EtcdCluster
                metadata: {name: orders, namespace: {{environment}}}
                spec:
                  size: 1
                  version: {{Version}}
                  # image
                  storage: {size: 1Gi}
                  resources:
                    requests: {cpu: 10m, memory: 128Mi}
                    limits: {memory: 1Gi}
                """;
            await File.WriteAllTextAsync(Path.Combine(_run.Clone.Folder, GetFile(environment)), manifest, Token);
        }

        return await _run.Clone.PushAsync("Create the clusters", Token);
    }

    private static string GetFile(string environment) => environment == Staging ? "clusters/orders.yaml" : $"{Production}/orders.yaml";

    private async Task<(int Number, string Head)> ProposeAsync(
        string before,
        string after,
        string[] environments,
        string author = LocalGitea.Owner
    )
    {
        var branch = $"change-{++_pullCount}";
        await _run.Clone.PullMainAsync(Token);
        await _run.Clone.BranchAsync(branch, Token);
        foreach (var environment in environments)
        {
            await _run.Clone.ReplaceAsync(GetFile(environment), before, after, Token);
        }

        var head = await _run.Clone.PushAsync($"Use {after}", Token);
        return (await _gitea.OpenPullAsync(branch, $"Use {after}", author, Token), head);
    }

    private Task<string> MergeAsync(int number) => _gitea.MergeAsync(number, "squash", Token);

    private Task<string> UntilCheckAsync(string commit, string environment, string state) =>
        _gitea.UntilStatusAsync(commit, $"gitops-operator/{environment}/clusters", state, Token);

    private Task<string> UntilRolloutAsync(string commit, string environment, string state) =>
        _gitea.UntilStatusAsync(commit, $"gitops-rollout/{environment}/clusters", state, Token);

    private IEnumerable<string> FindComments(int number, string text) =>
        _gitea
            .ListOperatorComments(number)
            .Select(comment => $"{comment["body"]}")
            .Where(body => body.Contains(text, StringComparison.Ordinal));

    private Task<string> KubectlAsync(params string[] arguments) => _run.KubectlAsync(["-n", Staging, .. arguments], Token);

    private Task<string> ReadPodsAsync(string field) => KubectlAsync("get", "pods", "-o", $"jsonpath={{.items[*].{field}}}");

    private async Task<string> RunCommandAsync(params string[] arguments)
    {
        var kubeconfig = Path.Combine(_run.EnvironmentFolder, "sandbox", "kubeconfig-inside");
        var result = await _run.Environment.RunAsync(
            [SandboxRun.OperatorProgram, .. arguments, "--server", "http://127.0.0.1:8080", "--kubeconfig", kubeconfig],
            Token
        );
        Assert.True(result.ExitCode != 2, result.Error);
        return result.Output;
    }
}
