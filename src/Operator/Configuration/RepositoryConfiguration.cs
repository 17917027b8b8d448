using GitOpsOperator.Operator.Admission;
using GitOpsOperator.Operator.Clusters;
using GitOpsOperator.Operator.Rollouts;
using GitOpsOperator.Specs;
using GitOpsOperator.Sync.Forges;
using GitOpsOperator.Sync.Git;
using GitOpsOperator.Sync.Rendering;

namespace GitOpsOperator.Operator.Configuration;

/// <summary>One repository with desired state.</summary>
public sealed class RepositoryConfiguration
{
    /// <summary>Short name, for logs and the mirror's folder.</summary>
    public string Name { get; set; } = "";

    /// <summary>
    /// <c>https://</c>, <c>ssh://USER@HOST/PATH</c> or <c>USER@HOST:PATH</c>, <c>http://</c> or a path. Credentials do not belong here.
    /// </summary>
    public string Url
    {
        get;
        set => field = RepositoryUrl.Normalize(value);
    } = "";

    /// <summary>
    /// Where the repository was before, or another one whose clusters this one takes over: live clusters belong to the repository that they
    /// were made from. Not needed between https and ssh where host and path stay and the port is the usual one, nor on the public forges.
    /// </summary>
    public IList<string> FormerUrls
    {
        get;
        set => field = value ?? [];
    } = [];

    /// <summary>Branch, tag or commit.</summary>
    public string Ref { get; set; } = "refs/heads/main";

    /// <summary>Folder below the repository's root that is read; empty: all of it.</summary>
    public string Path
    {
        get;
        set => field = RepositoryPath.Normalize(value);
    } = "";

    /// <summary>
    /// How the folder is read: <c>kustomize</c> builds Kustomize folders and follows Flux and Argo CD, and <c>plain</c> reads every YAML
    /// file as it is. <c>auto</c> means <c>kustomize</c>, unless that would change clusters that already run from a plain reading.
    /// </summary>
    public RenderMode Render { get; set; } = RenderMode.Auto;

    /// <summary>
    /// The name or server URL of this Kubernetes cluster in Argo CD. Only Applications with this destination are followed.
    /// Empty: the cluster that runs Argo CD (<c>in-cluster</c>).
    /// </summary>
    public string ArgoDestination { get; set; } = "";

    /// <summary>
    /// API groups of other operators whose documents are read as well, such as <c>operator.etcd.io</c>, and their clusters made by this
    /// one: docs/migrating.md. Nobody else may apply these documents. Default: they are left alone.
    /// </summary>
    public IList<string> AlsoRead
    {
        get;
        set => field = value ?? [];
    } = [];

    /// <summary>Sent with the token. Some servers expect a certain name: docs/install.md.</summary>
    public string Username { get; set; } = "git";

    /// <summary>File with the token, read again at each use, so that it may be rotated. Empty: no authentication.</summary>
    public string TokenFile { get; set; } = "";

    /// <summary>For ssh: file with the private key, without a passphrase; read again at each use.</summary>
    public string SshKeyFile { get; set; } = "";

    /// <summary>
    /// For ssh: file with the host keys of the server, as <c>ssh-keyscan</c> writes them. A server with another key is refused.
    /// </summary>
    public string KnownHostsFile { get; set; } = "";

    /// <summary>
    /// For https: file with the PEM certificates of the authorities that are trusted, instead of the system's; by its forge, beside
    /// them. Empty: the system's.
    /// </summary>
    public string CaFile { get; set; } = "";

    /// <summary>
    /// For https: the proxy on the way to the repository and to its forge, as <c>http://HOST:PORT</c>; <c>none</c>: directly. Empty: what
    /// the environment variables <c>HTTPS_PROXY</c>, <c>ALL_PROXY</c> and <c>NO_PROXY</c> say.
    /// </summary>
    public string Proxy { get; set; } = "";

    /// <summary>
    /// Whether the branch may be rewritten: a commit is followed that does not descend from the one accepted last, and may take back what
    /// was rolled out.
    /// </summary>
    public bool AllowRewrite { get; set; }

    /// <summary>What the repository may cost. Beyond a limit nothing of it changes, and the error names the limit.</summary>
    public RepositoryLimits Limits { get; set; } = new();

    /// <summary>Time between two polls of the remote.</summary>
    public TimeSpan Interval { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// For how long a git server may send nothing before the call is ended. While something arrives, a call may take 20 times that.
    /// </summary>
    public TimeSpan Timeout { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>What is done about drift where a document does not say: <c>correct</c> or <c>report</c>.</summary>
    public DriftMode Mode { get; set; } = DriftMode.Correct;

    /// <summary>
    /// Service account, as <c>NAMESPACE/NAME</c>, in whose name the repository's clusters are managed: its documents can do no more than
    /// the account may (docs/security.md). Empty: the operator's own.
    /// </summary>
    public string Impersonate { get; set; } = "";

    /// <summary>What the repository's documents may decide on.</summary>
    public AllowConfiguration Allow
    {
        get;
        set => field = value ?? new();
    } = new();

    /// <summary>
    /// When members and replicas may be restarted, moved or removed; none: at any time. What heals a cluster waits for no window.
    /// </summary>
    public IList<MaintenanceWindowConfiguration> MaintenanceWindows
    {
        get;
        set => field = value ?? [];
    } = [];

    /// <summary>
    /// The order in which existing clusters follow a commit that changes them. None: all at once. A wave begins when the one before has
    /// converged and been healthy for its soak time. Repairs wait for no wave.
    /// </summary>
    public IList<WaveConfiguration> Waves
    {
        get;
        set => field = value ?? [];
    } = [];

    /// <summary>The number of clusters that have to fail after a change before waves stop all others from beginning it.</summary>
    public int StopAfterFailures { get; set; } = 1;

    /// <summary>Whether status is committed to the status branch.</summary>
    public bool WriteBack { get; set; } = true;

    /// <summary>
    /// Another name of the status branch, where operators of several Kubernetes clusters follow one repository:
    /// <c>gitops-status/staging</c>. Comments and commit statuses bear what stands after the slash as well. Empty:
    /// <c>gitops-status/ID</c> with the operator's id.
    /// </summary>
    public string StatusBranch { get; set; } = "";

    /// <summary>Who the commits of the status branch are by, and the key that signs them.</summary>
    public StatusAuthor StatusAuthor
    {
        get;
        set => field = value ?? new();
    } = new();

    /// <summary>The keys with which a commit has to be signed to be followed. Absent: no signature is needed.</summary>
    [ThereWhenEmpty]
    public VerifyConfiguration? Verify { get; set; }

    /// <summary>Lets the repository's forge have it polled at once; absent: nobody can.</summary>
    public WebhookConfiguration? Webhook { get; set; }

    /// <summary>The forge on which pull requests are commented. Absent: no comments.</summary>
    public PullRequestConfiguration? PullRequests { get; set; }

    internal RepositoryScope Scope =>
        new(Name, Url, Path, [.. FormerUrls]) { ServiceAccount = Impersonate.Length > 0 ? Impersonate : null, Policy = Allow.Policy };

    internal Waves InWaves => new(Waves.Select(wave => wave.Wave), StopAfterFailures);

    internal IEnumerable<MaintenanceWindow> Windows => MaintenanceWindows.Select(window => window.Window);

    /// <summary>Returns <see cref="Remote"/> for calls: with the tokens of the app, where that is used for git.</summary>
    internal RepositoryOptions OpenRemote(TimeProvider time) =>
        PullRequests is { App.UseForGit: true } pulls && PullRequestValidation.Options(this, pulls) is { } forge
            ? Remote with
            {
                Tokens = ForgeFactory.OpenAppTokens(forge, time),
            }
            : Remote;

    /// <summary>How the remote is reached, and what of it is read.</summary>
    internal RepositoryOptions Remote =>
        new()
        {
            Url = Url,
            FormerUrls = [.. FormerUrls],
            ArgoDestination = ArgoDestination,
            Ref = Ref,
            Path = Path,
            Username = Username,
            TokenFile = TokenFile.Length > 0 ? TokenFile : null,
            SshKeyFile = SshKeyFile.Length > 0 ? SshKeyFile : null,
            KnownHostsFile = KnownHostsFile.Length > 0 ? KnownHostsFile : null,
            CaFile = CaFile.Length > 0 ? CaFile : null,

            // With neither of them the first stays, empty, and is refused.
            KeysFile = Verify is { Keys.Length: 0, OpenPgpKeys.Length: > 0 } ? null : Verify?.Keys,
            OpenPgpKeysFile = Verify is { OpenPgpKeys: { Length: > 0 } keys } ? keys : null,
            Proxy = Proxy,
            AllowRewrite = AllowRewrite,
            Limits = Limits,
            NetworkTimeout = Timeout,
            StatusAuthor = StatusAuthor,
        };
}
