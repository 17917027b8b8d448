using System.Text.Json.Nodes;
using GitOpsOperator.Demo;
using GitOpsOperator.Demo.Environments;
using GitOpsOperator.TestKit.GitHub;
using k8s;

namespace GitOpsOperator.EndToEnd.Tests;

/// <param name="State">The state of the commit status.</param>
internal sealed record MergedReview(string Head, string State, string Comment, CommandPlan Revision, CommandPlan Folder);

/// <summary>The result of a <c>plan</c> command for one cluster.</summary>
internal sealed record CommandPlan(int ExitCode, JsonNode Json)
{
    public JsonNode? Cluster => Json["clusters"]!.AsArray().SingleOrDefault();

    public IEnumerable<string> Steps =>
        (Cluster?["steps"]?.AsArray() ?? []).Where(step => !(bool)step!["minor"]!).Select(step => $"{step!["sentence"]}");
}

/// <summary>A real API server, a repository and an operator that reviews pull requests. Several cases share them.</summary>
internal sealed class VerdictRun(SandboxRun sandbox, FakeGitHub forge) : IAsyncDisposable
{
    /// <summary>Only one pull request is open at a time, because each merge makes the operator review all others again.</summary>
    private readonly SemaphoreSlim _cloneLock = new(1);
    private int _pullCount;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public SandboxRun Sandbox => sandbox;

    public Kubernetes Client { get; } = new(KubernetesClientConfiguration.BuildConfigFromConfigFile(sandbox.Environment.Kubeconfig));

    public static async Task<VerdictRun> StartAsync(FakeGitHub forge)
    {
        await SandboxSupport.SkipUnlessAvailableAsync();
        Assert.SkipUnless(Directory.Exists(Path.Combine(Binaries.Folder, "valkey-server")), "Valkey is missing. Run make binaries");
        var assets = RealApiServer.Assets();
        var folder = Directory.CreateTempSubdirectory("verdicts-").FullName;
        var options = new EnvironmentOptions(DemoPrograms.Beside, SandboxRun.EnvironmentFolderIn(folder), Binaries.Folder, assets)
        {
            Deploy = Checkout.Deploy,
            Grace = TimeSpan.FromMinutes(2),
            Reach = [forge.Api.Port],
            RepositorySettings = await EtcdRun.ConfigureReviewsAsync(forge, folder, Token),
        };
        return new(await SandboxRun.StartAsync(folder, options, Token), forge);
    }

    /// <summary>Creates the namespaces, commits the initial clusters and starts the operator.</summary>
    public async Task PrepareAsync(IEnumerable<VerdictCase> cases)
    {
        var version = await Client.Version.GetCodeAsync(Token);
        Assert.SkipWhen(Version.Parse($"{version.Major}.{version.Minor}") < new Version(1, 30), "Admission policies need Kubernetes 1.30");
        List<string> files = [await WriteAsync("shared.yaml", VerdictCase.SharedObjects)];
        foreach (var item in cases)
        {
            files.AddRange(await WriteCaseAsync(item, item.Initial, item.Quota));
        }

        await ApplyAsync(files);

        // The plan command runs inside the sandbox, and recognizes a clone by its URL.
        await GitAsync("config", "remote.origin.url", sandbox.Environment.GitInside);
        await GitAsync("config", "remote.origin.pushurl", sandbox.Environment.Repository);
        await sandbox.Clone.PushAsync("Create the clusters", Token);

        // Many servers start at once, which can delay the renewal of a short lease.
        var file = Path.Combine(sandbox.EnvironmentFolder, "operator.yaml");
        var configuration = (await File.ReadAllTextAsync(file, Token))
            .Replace("leaseDuration: 10s", "leaseDuration: 60s", StringComparison.Ordinal)
            .Replace("renewDeadline: 6s", "renewDeadline: 40s", StringComparison.Ordinal);
        await File.WriteAllTextAsync(file, configuration, Token);
        sandbox.Environment.StartOperator();
    }

    /// <summary>Opens a pull request, collects its three plans, and merges it regardless of the verdict.</summary>
    public async Task<MergedReview> ReviewAndMergeAsync(VerdictCase item, ProposedShape pull)
    {
        await _cloneLock.WaitAsync(Token);
        try
        {
            var number = ++_pullCount;
            await GitAsync("switch", "--create", $"pull-{number}", "main");
            var prerequisites = await WriteCaseAsync(item, pull.Shape, pull.Quota);
            var review = await ReviewAsync(item, number, await sandbox.Clone.PushAsync($"Change {item.Name}", Token));
            forge.Merge(number, await sandbox.Clone.MergeAsync($"pull-{number}", Token));
            await ApplyAsync(prerequisites);
            return review;
        }
        finally
        {
            _cloneLock.Release();
        }
    }

    public ValueTask DisposeAsync()
    {
        Client.Dispose();
        _cloneLock.Dispose();
        return sandbox.DisposeAsync();
    }

    private async Task<MergedReview> ReviewAsync(VerdictCase item, int number, string head)
    {
        await sandbox.Clone.PushAsAsync(forge.HeadRef(number), Token);
        forge.Open(number, head);
        var plans = await Task.WhenAll(PlanAsync("--revision", $"refs/heads/pull-{number}"), PlanAsync(GetPath(item.Name)));

        // An early review can include the previous merge, and a comment is updated before its status.
        var (comment, state, _) = await sandbox.Watchdog.PollAsync(
            "the review",
            _ =>
                Task.FromResult(
                    (
                        Comment: string.Concat(forge.OwnComments(number)),
                        forge.Statuses.LastOrDefault(status => status.Commit == head).State,
                        Headline: forge.Statuses.LastOrDefault(status => status.Commit == head).Description
                    )
                ),
            review =>
                review.Headline is { } headline
                && review.Comment.Contains($"**{headline.Split(':')[0]}", StringComparison.Ordinal)
                && review.Comment.Split("\n| [").Length == 2,
            Token
        );
        await File.WriteAllLinesAsync(
            Path.Combine(sandbox.Folder, $"{item.Name}-{number}.txt"),
            [state, comment, .. plans.Select(plan => $"{plan.Json}")],
            Token
        );
        return new(head, state, comment, plans[0], plans[1]);
    }

    private async Task<CommandPlan> PlanAsync(params string[] arguments)
    {
        var result = await sandbox.Environment.PlanAsync([.. arguments, "--output", "json"], Token);
        Assert.True(result.Output.Length > 0, result.Error);
        return new(result.ExitCode, JsonNode.Parse(result.Output)!);
    }

    /// <summary>Applies files as Flux or Argo CD would. A new quota rejects all pods until its controller has computed the usage.</summary>
    private async Task ApplyAsync(List<string> files)
    {
        if (files.Count == 0)
        {
            return;
        }

        await sandbox.KubectlAsync(["apply", "--validate=false", .. files.Select(file => $"--filename={file}")], Token);
        await sandbox.Watchdog.PollAsync(
            "the usage of each quota",
            token => Client.CoreV1.ListResourceQuotaForAllNamespacesAsync(cancellationToken: token),
            quotas => quotas.Items.All(quota => quota.Status?.Used?.Count == quota.Spec.Hard.Count),
            Token
        );
    }

    /// <returns>The files that the operator does not apply.</returns>
    private async Task<List<string>> WriteCaseAsync(VerdictCase item, ClusterShape? shape, Dictionary<string, decimal>? quota)
    {
        if (shape is not null)
        {
            await WriteAsync($"{item.Name}/cluster.yaml", shape.WriteManifest(item.Name));
        }

        return quota is null ? [] : [await WriteAsync($"{item.Name}/namespace.yaml", item.WriteNamespace(quota))];
    }

    private async Task<string> WriteAsync(string name, string text)
    {
        var file = GetPath(name);
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        await File.WriteAllTextAsync(file, text, Token);
        return file;
    }

    private string GetPath(string name) => Path.Combine(sandbox.Clone.Folder, "clusters", name);

    private Task<string> GitAsync(params string[] arguments) => ProgramRun.OutputAsync(["git", .. arguments], sandbox.Clone.Folder, Token);
}
