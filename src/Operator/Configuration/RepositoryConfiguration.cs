using GitOpsOperator.Operator.ChangeControl;
using GitOpsOperator.Operator.Configuration.Reading;
using GitOpsOperator.Operator.Planning;
using GitOpsOperator.Operator.Planning.Charts;
using GitOpsOperator.Operator.Rollouts;
using GitOpsOperator.Sync.Budgets;
using GitOpsOperator.Sync.Charts;
using GitOpsOperator.Sync.Forges;
using GitOpsOperator.Sync.Git;
using GitOpsOperator.Sync.Rendering;
using GitOpsOperator.Sync.Rendering.Helm;
using GitOpsOperator.Sync.Rendering.Inputs;

namespace GitOpsOperator.Operator.Configuration;

/// <summary>Configures a Git repository that contains manifests.</summary>
public sealed class RepositoryConfiguration
{
    /// <summary>Short name of the repository. It appears in logs and names the directory of the local mirror.</summary>
    public string Name { get; set; } = "";

    /// <summary>
    /// URL of the repository. Supported forms are <c>https://</c>, <c>http://</c>, <c>ssh://USER@HOST/PATH</c>, <c>USER@HOST:PATH</c> and a
    /// local path. Do not put credentials in the URL.
    /// </summary>
    public string Url
    {
        get;
        set => field = RepositoryUrl.Normalize(value);
    } = "";

    /// <summary>
    /// Previous URLs of this repository, or URLs of other repositories whose clusters it takes over. A live cluster belongs to the
    /// repository from which it was created. You do not need an entry to switch between HTTPS and SSH on a public Git provider such as
    /// github.com. The same applies to other servers if the host and path are unchanged and the port is the default.
    /// </summary>
    public IList<string> FormerUrls { get; set; } = [];

    /// <summary>The branch, tag or commit to track.</summary>
    public string Ref { get; set; } = "refs/heads/main";

    /// <summary>
    /// Folder that contains the manifests, relative to the repository's root. If empty, the operator reads the whole repository.
    /// </summary>
    public string Path
    {
        get;
        set => field = RepositoryPath.Normalize(value);
    } = "";

    /// <summary>
    /// How the operator reads the folder. <c>kustomize</c> builds Kustomize folders and follows Flux Kustomizations and Argo CD
    /// Applications. <c>plain</c> reads every YAML file unmodified. <c>auto</c> selects <c>kustomize</c>, unless the operator last read
    /// the repository as <c>plain</c>. <c>kustomizeV2</c> equals <c>kustomize</c>, and also confirms the switch from the removed mode
    /// <c>kustomizeV1</c>.
    /// </summary>
    public RenderMode Render { get; set; } = RenderMode.Auto;

    /// <summary>
    /// The names and server URLs of this Kubernetes cluster in Argo CD. The operator follows only Applications with these destinations. If
    /// empty, the destination is the cluster that runs Argo CD (<c>in-cluster</c>).
    /// </summary>
    public IList<string> ArgoDestinations { get; set; } = [];

    /// <summary>
    /// API groups of other operators whose manifests this operator also reads, such as <c>operator.etcd.io</c>. This operator then creates
    /// the clusters that these manifests define, so no other tool may apply the manifests. By default, manifests of other operators are
    /// ignored.
    /// </summary>
    public IList<string> AlsoRead { get; set; } = [];

    /// <summary>
    /// Username that is sent with the token. Some Git providers require a specific name, such as <c>x-token-auth</c> for a Bitbucket Cloud
    /// access token.
    /// </summary>
    public string Username { get; set; } = "git";

    /// <summary>
    /// Path to a file that contains the access token. The file is read again on each use, so you can rotate the token without a restart. If
    /// empty, no token is sent.
    /// </summary>
    public string TokenFile { get; set; } = "";

    /// <summary>Path to the SSH private key. The key must not have a passphrase. The file is read again on each use.</summary>
    public string SshKeyFile { get; set; } = "";

    /// <summary>
    /// Path to a file with the server's SSH host keys, in the output format of <c>ssh-keyscan</c>. The operator rejects a server that
    /// presents a different key.
    /// </summary>
    public string KnownHostsFile { get; set; } = "";

    /// <summary>
    /// Path to a PEM file with the root or intermediate CA certificates to trust for HTTPS. For Git connections, these CAs replace the
    /// system CAs. For the Git provider's API, they are trusted in addition to the system CAs. If empty, only the system CAs are trusted.
    /// </summary>
    public string CaFile { get; set; } = "";

    /// <summary>
    /// Proxy for HTTPS connections to the repository and the Git provider's API, as <c>http://HOST:PORT</c>. Use <c>none</c> to connect
    /// directly. If empty, the environment variables <c>HTTPS_PROXY</c>, <c>ALL_PROXY</c> and <c>NO_PROXY</c> apply.
    /// </summary>
    public string Proxy { get; set; } = "";

    /// <summary>
    /// Whether the operator accepts rewritten history, such as a force push. If true, it applies a commit that does not descend from the
    /// last accepted commit. This can revert changes that were already rolled out.
    /// </summary>
    public bool AllowRewrite { get; set; }

    /// <summary>
    /// Resource limits for the repository. If the repository exceeds a limit, the operator stops applying its changes and reports an error
    /// that names the limit.
    /// </summary>
    public RepositoryLimits Limits { get; set; } = new();

    /// <summary>How often the operator polls the repository.</summary>
    public TimeSpan Interval { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// How long the Git server may be unresponsive before the operator cancels the request. A request that keeps receiving data may run for
    /// up to 20 times this value.
    /// </summary>
    public TimeSpan Timeout { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>How the operator handles drift, either <c>correct</c> or <c>report</c>. A manifest can override this setting.</summary>
    public DriftMode Mode { get; set; } = DriftMode.Correct;

    /// <summary>
    /// Service account that the operator impersonates to manage the repository's clusters, as <c>NAMESPACE/NAME</c>. The account's
    /// permissions then limit the changes that the repository's manifests can make. If empty, the operator uses its own service account.
    /// </summary>
    public string Impersonate { get; set; } = "";

    /// <summary>Restrictions on the repository's manifests.</summary>
    public AllowConfiguration Allow { get; set; } = new();

    /// <summary>
    /// Periods in which the operator may restart, move or remove members and replicas. If empty, these changes are allowed at any time.
    /// Repairs never wait for a maintenance window.
    /// </summary>
    public IList<MaintenanceWindowConfiguration> MaintenanceWindows { get; set; } = [];

    /// <summary>
    /// The order in which a commit is rolled out to existing clusters. A wave starts after the previous wave has converged and has been
    /// healthy for its soak time. Repairs never wait for a wave. If empty, all clusters are updated together.
    /// </summary>
    public IList<WaveConfiguration> Waves { get; set; } = [];

    /// <summary>
    /// Number of failed clusters that stops a rollout in waves. When this many clusters fail after a change, the remaining clusters do not
    /// start that change.
    /// </summary>
    public int StopAfterFailures { get; set; } = 1;

    /// <summary>Whether the operator commits the status of the clusters to the status branch.</summary>
    public bool WriteBack { get; set; } = true;

    /// <summary>
    /// Custom name for the status branch, such as <c>gitops-status/staging</c>. Set it if operators in several Kubernetes clusters follow
    /// the same repository. The part after the slash also identifies the operator in pull request comments and commit statuses. If empty,
    /// the name is <c>gitops-status/ID</c>, where ID is the <c>operatorId</c>.
    /// </summary>
    public string StatusBranch { get; set; } = "";

    /// <summary>The author and signing key for commits on the status branch.</summary>
    public StatusAuthor StatusAuthor { get; set; } = new();

    /// <summary>
    /// Trusted keys for commit signatures. The operator applies a commit only if one of these keys signed it. If omitted, commits do not
    /// need a signature.
    /// </summary>
    [PresentWhenEmpty]
    public VerifyConfiguration? Verify { get; set; }

    /// <summary>A webhook through which the Git provider triggers an immediate poll. If omitted, the webhook is disabled.</summary>
    public WebhookConfiguration? Webhook { get; set; }

    /// <summary>Settings for comments on pull requests. If omitted, the operator does not comment on pull requests.</summary>
    public PullRequestConfiguration? PullRequests { get; set; }

    /// <summary>Settings for planning changes to Helm releases. If omitted, no chart is downloaded or rendered.</summary>
    [PresentWhenEmpty]
    public HelmConfiguration? Helm { get; set; }

    internal RepositoryIdentity Identity => new([Url, .. FormerUrls], Ref) { ArgoDestinations = [.. ArgoDestinations] };

    internal RepositoryScope Scope =>
        new(Name, Url, Path, [.. FormerUrls]) { ServiceAccount = Impersonate.Length > 0 ? Impersonate : null, Policy = Allow.Policy };

    internal TimeSpan MaxReadTime => TimeSpan.FromSeconds(Limits.MaxReadSeconds);

    internal Waves RolloutWaves => new(Waves.Select(wave => wave.Wave), StopAfterFailures);

    internal IEnumerable<VerdictRule> VerdictRules =>
        PullRequests?.PassingVerdicts.Select(rule => new VerdictRule(rule.Authors, rule.Verdicts)) ?? [];

    internal IEnumerable<MaintenanceWindow> Windows => MaintenanceWindows.Select(window => window.Window);

    /// <param name="capabilities">Null if the live state must not be read.</param>
    /// <param name="share">The repository's part of the shared budgets, or null in a CLI command.</param>
    internal RepositoryCharts OpenCharts(
        string cacheFolder,
        CapabilityReader? capabilities,
        TimeProvider time,
        RepositoryShare? share = null
    )
    {
        var helmPath = Helm?.Path ?? "";
        var options = new HelmOptions(helmPath.Length > 0 ? helmPath : Path, Identity)
        {
            IsPathComplete = helmPath.Length > 0,
            RootValues = [.. Helm?.RootValues ?? []],
            Limits = Limits,
            Share = share,
        };
        var store = Helm is null
            ? null
            : new ChartStore([.. Helm.Locations.Select(item => item.Location)], cacheFolder, time) { Proxy = Proxy };
        return new(new(Modules.AllKinds, options, time), store, capabilities);
    }

    /// <summary>
    /// Returns the connection options from <see cref="Remote"/>. If <c>useForGit</c> is set, the returned options authenticate with a token
    /// from the GitHub App.
    /// </summary>
    internal RepositoryOptions CreateAuthenticatedRemoteOptions(TimeProvider time)
    {
        if (PullRequests is { App.UseForGit: true } && PullRequestValidation.CreateForgeOptions(this, PullRequests) is { } forgeOptions)
        {
            return Remote with { Tokens = ForgeFactory.OpenAppTokens(forgeOptions, time) };
        }

        return Remote;
    }

    /// <summary>The options for connecting to the repository and selecting the content to read.</summary>
    internal RepositoryOptions Remote =>
        new()
        {
            Url = Url,
            FormerUrls = [.. FormerUrls],
            ArgoDestinations = [.. ArgoDestinations],
            Ref = Ref,
            Path = Path,
            Username = Username,
            TokenFile = TokenFile.Length > 0 ? TokenFile : null,
            SshKeyFile = SshKeyFile.Length > 0 ? SshKeyFile : null,
            KnownHostsFile = KnownHostsFile.Length > 0 ? KnownHostsFile : null,
            CaFile = CaFile.Length > 0 ? CaFile : null,

            // If neither verify.keys nor verify.openPgpKeys is set, KeysFile is an empty string. Validation rejects that value.
            KeysFile = Verify is { Keys.Length: 0, OpenPgpKeys.Length: > 0 } ? null : Verify?.Keys,
            OpenPgpKeysFile = Verify is { OpenPgpKeys: { Length: > 0 } keys } ? keys : null,
            Proxy = Proxy,
            AllowRewrite = AllowRewrite,
            Limits = Limits,
            NetworkTimeout = Timeout,
            StatusAuthor = StatusAuthor,
        };
}
