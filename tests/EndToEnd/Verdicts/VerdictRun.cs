using GitOpsOperator.TestKit.GitHub;
using k8s;

namespace GitOpsOperator.EndToEnd.Tests.Verdicts;

/// <param name="Text">The content, or null to delete the file.</param>
/// <param name="IsPrerequisite">True if another tool than the operator applies the file.</param>
internal sealed record RepositoryFile(string Name, string? Text, bool IsPrerequisite = false);

/// <summary>A real API server, a repository and an operator that reviews pull requests. Several cases share them.</summary>
internal sealed class VerdictRun(SandboxRun sandbox, FakeGitHub forge) : IAsyncDisposable
{
    /// <summary>Only one pull request is open at a time, because each merge makes the operator review all others again.</summary>
    private readonly SemaphoreSlim _cloneLock = new(1);
    private string[] _namespaces = [];
    private int _branchCount;

    /// <summary>Each change replaces the commits of this pull request, until one is merged.</summary>
    private int _pullNumber = 1;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public SandboxRun Sandbox => sandbox;

    public Kubernetes Client { get; } = new(KubernetesClientConfiguration.BuildConfigFromConfigFile(sandbox.Environment.Kubeconfig));

    /// <param name="registryPort">A local registry that mirrors the default images, or null to leave the image lookup off.</param>
    public static async Task<VerdictRun> StartAsync(FakeGitHub forge, int? registryPort = null)
    {
        await SandboxSupport.SkipUnlessAvailableAsync();
        Assert.SkipUnless(Directory.Exists(Path.Combine(Binaries.Folder, "valkey-server")), "Valkey is missing. Run make binaries");
        var assets = RealApiServer.Assets();
        var folder = Directory.CreateTempSubdirectory("verdicts-").FullName;
        var options = new EnvironmentOptions(DemoPrograms.Beside, SandboxRun.EnvironmentFolderIn(folder), Binaries.Folder, assets)
        {
            Deploy = Checkout.Deploy,
            Grace = TimeSpan.FromMinutes(2),
            Reach = registryPort is { } port ? [forge.Api.Port, port] : [forge.Api.Port],
            RepositorySettings = await EtcdRun.ConfigureReviewsAsync(forge, folder, Token),
        };
        var sandbox = await SandboxRun.StartAsync(folder, options, Token);
        if (registryPort is not null)
        {
            await sandbox.EnableImageLookupAsync(registryPort.Value, Token);
        }

        return new(sandbox, forge);
    }

    /// <summary>Creates the namespaces, commits the initial clusters and starts the operator.</summary>
    public Task PrepareAsync(IReadOnlyList<VerdictCase> cases)
    {
        _namespaces = [.. cases.Select(item => item.Name)];
        return PrepareAsync(cases.SelectMany(item => item.ListFiles([item.Initial, item.Neighbor], item.Restrictions)));
    }

    /// <summary>Commits the files and starts the operator.</summary>
    public async Task PrepareAsync(IEnumerable<RepositoryFile> files)
    {
        var version = await Client.Version.GetCodeAsync(Token);
        Assert.SkipWhen(Version.Parse($"{version.Major}.{version.Minor}") < new Version(1, 30), "Admission policies need Kubernetes 1.30");
        RepositoryFile[] initialFiles = [new("shared.yaml", VerdictCase.SharedObjects, IsPrerequisite: true), .. files];
        await WriteAsync(initialFiles);
        await ApplyPrerequisitesAsync(initialFiles);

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

    /// <summary>Collects the review and the plans of a pull request, and merges it regardless of the verdict.</summary>
    public Task<ReviewedPull> ReviewAndMergeAsync(string folder, RepositoryFile[] files, PlanCommands commands) =>
        ProposeAsync(folder, files, commands, merges: true);

    /// <summary>Collects the review and the plan of a pull request, and leaves it open.</summary>
    public Task<ReviewedPull> ReviewAsync(string folder, RepositoryFile[] files) =>
        ProposeAsync(folder, files, PlanCommands.Revision, merges: false);

    /// <summary>Waits for a review of the open pull request that meets a condition.</summary>
    public async Task<PostedReview> WaitForReviewAsync(string head, Func<PostedReview, bool> holds)
    {
        // A comment is updated before its status. A pull request that affects no cluster gets only the status.
        bool IsComplete(PostedReview review) =>
            review is { Comment: "", Headline: "No clusters are affected" }
            || (
                review.Headline.Length > 0 && review.Mentions($"· **{review.Headline.Split(':')[0]}") && review.Mentions($"(at {head[..7]}")
            );

        return await sandbox.Watchdog.PollAsync(
            "the review",
            _ =>
            {
                var status = forge.Statuses.LastOrDefault(status => status.Commit == head);
                return Task.FromResult(
                    new PostedReview(status.State ?? "", status.Description ?? "", string.Concat(forge.OwnComments(_pullNumber)))
                );
            },
            review => IsComplete(review) && holds(review),
            Token
        );
    }

    /// <summary>Reads the bare repository, because concurrent fetches into the shared clone would conflict.</summary>
    public async Task<StatusFile> ReadStatusAsync(string path, CancellationToken cancellationToken)
    {
        string[] command = ["git", "show", $"{GitContext.StatusBranch}:status/{path}"];
        var result = await ProgramRun.RunAsync(command, sandbox.Environment.Repository, cancellationToken);
        return result.ExitCode == 0 ? StatusFile.Parse(result.Output) : new() { Summary = result.Error };
    }

    public ValueTask DisposeAsync()
    {
        Client.Dispose();
        _cloneLock.Dispose();
        return sandbox.DisposeAsync();
    }

    private async Task<ReviewedPull> ProposeAsync(string folder, RepositoryFile[] files, PlanCommands commands, bool merges)
    {
        await _cloneLock.WaitAsync(Token);
        try
        {
            var branch = $"pull-{++_branchCount}";
            await GitAsync("switch", "--create", branch, "main");
            await WriteAsync(files);
            var pull = await OpenAsync(folder, branch, commands);
            if (merges)
            {
                forge.Merge(_pullNumber++, await sandbox.Clone.MergeAsync(branch, Token));
                await ApplyPrerequisitesAsync(files);
            }

            return pull;
        }
        finally
        {
            _cloneLock.Release();
        }
    }

    private async Task<ReviewedPull> OpenAsync(string folder, string branch, PlanCommands commands)
    {
        var head = await sandbox.Clone.PushAsync($"Change {folder}", Token);
        await sandbox.Clone.PushAsAsync(forge.HeadRef(_pullNumber), Token);
        forge.Open(_pullNumber, head);
        string[][] arguments =
        [
            ["--revision", $"refs/heads/{branch}"],
            [GetPath(folder)],
        ];
        var plans = await Task.WhenAll(arguments.Take((int)commands).Select(PlanAsync));

        // An early review can include the previous merge, which belongs to another case.
        var review = await WaitForReviewAsync(head, review => !_namespaces.Any(name => name != folder && review.Mentions($"{name}/")));
        await File.WriteAllLinesAsync(
            Path.Combine(sandbox.Folder, $"{folder}-{branch}.txt"),
            [review.State, review.Comment, .. plans.Select(plan => $"{plan.Json}")],
            Token
        );
        return new(head, review, plans);
    }

    private async Task<CommandPlan> PlanAsync(string[] arguments)
    {
        var result = await sandbox.Environment.PlanAsync([.. arguments, "--output", "json"], Token);
        Assert.True(result.Output.Length > 0, result.Error);
        return new(result.ExitCode, JsonNode.Parse(result.Output)!);
    }

    /// <summary>Applies files as Flux or Argo CD would. A new quota rejects all pods until its controller has computed the usage.</summary>
    private async Task ApplyPrerequisitesAsync(RepositoryFile[] files)
    {
        var paths = files.Where(file => file.IsPrerequisite).Select(file => $"--filename={GetPath(file.Name)}").ToList();
        if (paths.Count == 0)
        {
            return;
        }

        await sandbox.KubectlAsync(["apply", "--validate=false", .. paths], Token);
        await sandbox.Watchdog.PollAsync(
            "the usage of each quota",
            token => Client.CoreV1.ListResourceQuotaForAllNamespacesAsync(cancellationToken: token),
            quotas =>
                quotas.Items.All(quota =>
                    quota.Status?.Used?.Count == quota.Spec.Hard.Count
                    && quota.Spec.Hard.All(limit => quota.Status.Hard[limit.Key].ToDecimal() == limit.Value.ToDecimal())
                ),
            Token
        );
    }

    private async Task WriteAsync(RepositoryFile[] files)
    {
        foreach (var file in files)
        {
            var path = GetPath(file.Name);
            if (file.Text is null)
            {
                File.Delete(path);
                continue;
            }

            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            await File.WriteAllTextAsync(path, file.Text, Token);
        }
    }

    private string GetPath(string name) => Path.Combine(sandbox.Clone.Folder, "clusters", name);

    private Task<string> GitAsync(params string[] arguments) => ProgramRun.OutputAsync(["git", .. arguments], sandbox.Clone.Folder, Token);
}
