using GitOpsOperator.Operator;
using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Operator.Planning;
using GitOpsOperator.Operator.PullRequests;
using GitOpsOperator.Operator.PullRequests.Changes;
using GitOpsOperator.Operator.PullRequests.Merges;
using GitOpsOperator.Operator.Rollouts;
using GitOpsOperator.Operator.State;
using GitOpsOperator.Specs.Findings;
using GitOpsOperator.Sync.Charts;
using GitOpsOperator.Sync.Git;
using GitOpsOperator.Sync.Git.Mirror;
using GitOpsOperator.Sync.Git.Network;
using GitOpsOperator.TestKit.Git;

namespace GitOpsOperator.Forge.Tests;

/// <summary>A test repository with one three-member cluster, a fake Git provider and a pass that reviews pull requests.</summary>
internal sealed class ReviewedRepository : IAsyncDisposable
{
    private readonly string _tokenFile;
    private readonly GitMirror _mirror;
    private readonly RecordingLogger<Reviewer> _reviewerLog = new();
    private readonly RecordingLogger<PullRequestPass> _passLog = new();
    private int _proposals;

    private ReviewedRepository(IForgeTestServer forge, TimeProvider time, string[] trusted)
    {
        StandIn = forge;
        Trusted = trusted;
        if (forge.Remote is { Write: var written })
        {
            Git.Git(Git.Work, "remote", "set-url", "origin", written);
        }

        Git.Commit("Three members", (File, Document(3)));
        _tokenFile = Git.Folder("token");
        System.IO.File.WriteAllText(_tokenFile, forge.AcceptedToken + "\n");
        _mirror = GitMirror.Open(
            Git.Folder("mirror"),
            new RepositoryOptions { Url = Url, TokenFile = forge.Remote is null ? null : _tokenFile },
            new GitNetwork(TimeProvider.System)
        );
        Clusters.Live[EtcdTestStates.Orders] = EtcdTestStates.Running(3);
        Time = time;
        Pass = NewPass();
    }

    public const string File = "clusters/orders.yaml";

    public TestRepository Git { get; } = new();

    public IForgeTestServer StandIn { get; }

    private string Url => StandIn.Remote?.Read ?? Git.FileUrl;

    /// <summary>The fake GitHub server. This property is available only if the test uses GitHub, which is the default.</summary>
    public FakeGitHub Forge => (FakeGitHub)StandIn;

    public TimeProvider Time { get; }

    /// <summary>The name in the configuration. A change takes effect at the next call to <see cref="Forget"/>.</summary>
    public string Name { get; set; } = "clusters";

    /// <summary>The GitHub App to authenticate as. A change takes effect at the next call to <see cref="Forget"/>.</summary>
    public ForgeAppOptions? App { get; set; }

    /// <summary>The repository's drift mode. A change takes effect at the next call to <see cref="Forget"/>.</summary>
    public DriftMode Mode { get; set; }

    /// <summary>
    /// The memory budget for reviews, or null for no limit. A change takes effect at the next call to <see cref="Forget"/>.
    /// </summary>
    public ProposalMemory? Memory { get; set; }

    /// <summary>A change takes effect at the next call to <see cref="Forget"/>.</summary>
    public List<VerdictRule> VerdictRules { get; } = [];

    /// <summary>A change takes effect at the next call to <see cref="Forget"/>.</summary>
    public bool ReportsRollouts { get; set; }

    /// <summary>A change takes effect at the next call to <see cref="Forget"/>.</summary>
    public RepositoryConfiguration ChartSettings => field ??= new() { Url = Url };

    /// <summary>A change takes effect at the next call to <see cref="Forget"/>.</summary>
    public ImageRegistries? Registries { get; set; }

    public string? RolloutRecord { get; set; }

    /// <summary>Runs during a pass, after the comments and before the rollout statuses are updated.</summary>
    public Action? BeforeRolloutStatuses { get; set; }

    public PullReports Pulls { get; private set; } = new();

    public ModeledLiveClusters Clusters { get; } = new();

    /// <summary>The plans that the operator has published in comments.</summary>
    public ReviewedPlans ReviewedPlans { get; } = new();

    public PullRequestPass Pass { get; private set; }

    public GitMirror Mirror => _mirror;

    /// <summary>
    /// The error to report if an operator in another Kubernetes cluster uses the same operator ID, or null if there is no conflict.
    /// </summary>
    public SyncError? Conflict { get; set; }

    public string TokenFile => _tokenFile;

    /// <summary>The maximum number of clusters that one commit may change, or 0 for no limit.</summary>
    public int Limit
    {
        get;
        set
        {
            field = value;
            Forget();
        }
    }

    /// <summary>The order in which a commit is rolled out to clusters.</summary>
    public Waves Waves
    {
        get;
        set
        {
            field = value;
            Forget();
        }
    } = new([], 1);

    public string Log => $"{_reviewerLog}\n{_passLog}";

    private string[] Trusted { get; }

    /// <param name="time">
    /// The clock, or null for a stopped clock. Comments contain the current time, so a stopped clock keeps them comparable.
    /// </param>
    public static async Task<ReviewedRepository> StartAsync(TimeProvider? time = null, params string[] trusted) =>
        await StartAsync(await FakeGitHub.StartAsync(), time, trusted);

    public static async Task<ReviewedRepository> StartAsync(IForgeTestServer forge, TimeProvider? time = null, params string[] trusted)
    {
        var repository = new ReviewedRepository(forge, time ?? new FakeTimeProvider(TimeProvider.System.GetUtcNow()), trusted);
        await repository.FollowAsync();
        return repository;
    }

    /// <summary>Creates a repository that is reviewed as a GitHub App, and opens pull request 7, which adds two members.</summary>
    /// <param name="known">The App key that is registered with GitHub.</param>
    /// <param name="used">The App key that the operator uses.</param>
    public static async Task<ReviewedRepository> StartAsAppAsync(RSA known, RSA used, TimeProvider time)
    {
        var repository = await StartAsync(time);
        var file = repository.Git.Folder("app.pem");
        await System.IO.File.WriteAllTextAsync(file, used.ExportRSAPrivateKeyPem(), TestContext.Current.CancellationToken);
        repository.Forge.AppKey = known;
        repository.Forge.TokenEnds = time.GetUtcNow().AddHours(1);
        repository.App = new("4711", 1, file);
        repository.Forget();
        repository.Propose(7, files: (File, Document(5)));
        return repository;
    }

    public static string Document(int size, string name = "orders", string more = "") =>
        $"""
            apiVersion: gitops-operator.dev/v1alpha1
            kind: EtcdCluster
            metadata:
              name: {name}
            spec:
              size: {size}
              version: 3.5.16
              storage:
                size: 1Gi
              resources:
                requests:
                  memory: 512Mi
              options:
                autoCompaction:
                  mode: periodic
                  retention: 1h
            {more}
            """;

    /// <summary>Simulates an operator restart by discarding the in-memory review state.</summary>
    public void Forget()
    {
        Pulls = new();
        Pulls.SetLoading(Name, isLoading: true);
        Pass = NewPass();
    }

    public async Task FollowAsync()
    {
        Assert.IsNotType<PollResult.Failed>(await _mirror.PollAsync(TestContext.Current.CancellationToken));
    }

    public Task PassAsync() => Pass.RunPassAsync(TestContext.Current.CancellationToken);

    /// <summary>Commits the files to a new branch, and opens or updates a pull request with that commit.</summary>
    public string Propose(int number, string author = "alice", bool fork = false, params (string Path, string? Content)[] files)
    {
        Git.Git(Git.Work, "checkout", "--quiet", "-B", $"pull-{number}-{++_proposals}", "main");
        var head = Git.Commit($"Proposal {number}", files);
        Git.Git(Git.Work, "push", "--quiet", "--force", "origin", $"HEAD:{StandIn.HeadRef(number)}");
        Git.Git(Git.Work, "checkout", "--quiet", "main");
        StandIn.Open(number, head, author, fork);
        return head;
    }

    /// <summary>Merges the most recent pull request commit, and fetches the merge into the mirror.</summary>
    public async Task<string> MergeAsync(int number)
    {
        var commit = MergeUnnoticed(number);
        await FollowAsync();
        return commit;
    }

    /// <summary>Merges the pull request without fetching the merge into the mirror.</summary>
    public string MergeUnnoticed(int number)
    {
        Git.Git(Git.Work, "merge", "--quiet", "--no-ff", "-m", $"Merge pull request #{number}", $"pull-{number}-{_proposals}");
        Git.Git(Git.Work, "push", "--quiet", "origin", "main");
        var commit = Git.Git(Git.Work, "rev-parse", "HEAD");
        StandIn.Merge(number, commit);
        return commit;
    }

    /// <summary>Returns the operator's only comment, without the hidden marker line.</summary>
    public string Comment(int number)
    {
        var body = Assert.Single(StandIn.OwnComments(number));
        return body[(body.IndexOf('\n') + 1)..];
    }

    /// <summary>Returns the comment's first line, without the symbol and the environment.</summary>
    public string Headline(int number) => Comment(number).Split('\n')[0].Split(" · ")[1];

    public async ValueTask DisposeAsync()
    {
        string[] comments = [.. Enumerable.Range(1, 10).SelectMany(StandIn.OwnComments)];
        _mirror.Dispose();
        await StandIn.DisposeAsync();
        Git.Dispose();
        Assert.Empty(StandIn.Faults);
        Assert.DoesNotContain(StandIn.AcceptedToken, Log, StringComparison.Ordinal);
        Assert.All(comments, comment => Assert.DoesNotContain(StandIn.AcceptedToken, comment, StringComparison.Ordinal));
    }

    /// <summary>Creates a Git provider adapter with the same options that the review pass uses.</summary>
    public IForge NewForge() =>
        ForgeFactory.Open(
            new()
            {
                Kind = StandIn.Kind,
                App = App,
                Api = StandIn.Api,
                Repository = StandIn.Repository,
                TokenFile = _tokenFile,
                MinWriteInterval = TimeSpan.Zero,
                Timeout = TimeSpan.FromSeconds(10),
                MaxResponseBytes = 4 * 1024 * 1024,
            },
            Time
        );

    private PullRequestSettings Settings =>
        new("default", Name, "main", [.. Trusted])
        {
            Links = ForgeLinks.FromUrl("https://github.com/acme/clusters.git", kindName: null),
            VerdictRules = [.. VerdictRules],
        };

    private RolloutStatuses NewRolloutStatuses() =>
        new(
            Settings,
            NewForge(),
            _mirror,
            new(_mirror, Modules.AllKinds, ManifestPolicy.Everything),
            Clusters,
            _ => Task.FromResult(RolloutRecord),
            (text, _) =>
            {
                BeforeRolloutStatuses?.Invoke();
                return Task.FromResult(RolloutRecord = text);
            },
            Time,
            new RecordingLogger<RolloutStatuses>(),
            NewChartReviewer()
        );

    private ChartReviewer NewChartReviewer() =>
        new(
            ChartSettings.OpenCharts(Git.Folder("charts"), capabilities: null, Time),
            new(_mirror, Modules.AllKinds, ManifestPolicy.Everything),
            Clusters,
            Time
        );

    private PullRequestPass NewPass() =>
        new(
            Settings,
            NewForge(),
            _mirror,
            new(_mirror, Modules.AllKinds, ManifestPolicy.Everything, Memory),
            Clusters,
            new Reviewer(
                Url,
                Mode,
                new([], Time),
                new(Limit),
                new(Waves, new Proposals(_mirror, Modules.AllKinds, ManifestPolicy.Everything).FindManifests, null),
                Clusters,
                new(_mirror, Modules.AllKinds, ManifestPolicy.Everything),
                new(previewer: null, Registries, Time),
                _reviewerLog,
                NewChartReviewer()
            ),
            Pulls,
            ReviewedPlans,
            () => Conflict,
            Time,
            _passLog
        )
        {
            Rollouts = ReportsRollouts ? NewRolloutStatuses() : null,
        };
}
