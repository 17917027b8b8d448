using System.Collections.Immutable;
using GitOpsOperator.Operator.Admission;
using GitOpsOperator.Operator.Clusters;
using GitOpsOperator.Operator.Rollouts;
using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Specs;
using GitOpsOperator.Sync.Forges;
using GitOpsOperator.Sync.Git;
using YamlDotNet.Serialization;

namespace GitOpsOperator.Operator.Configuration;

/// <summary>
/// All that an operator is configured outside git. Read once at the start; what it names as files is read again at each use.
/// </summary>
public sealed class OperatorConfiguration
{
    /// <summary>Creates a configuration with the domains of this program.</summary>
    public OperatorConfiguration()
        : this(Operator.Modules.Create()) { }

    internal OperatorConfiguration(ImmutableArray<IDomainModule> modules) => Modules = modules;

    /// <summary>Names this operator to the objects it owns and its status branch, <c>gitops-status/ID</c>.</summary>
    public string OperatorId { get; set; } = "default";

    /// <summary>Which part of the clusters it manages. Default: all.</summary>
    public ShardConfiguration Shard
    {
        get;
        set => field = value ?? new();
    } = new();

    /// <summary>
    /// A kubeconfig file. Empty: what <c>KUBECONFIG</c> lists, or <c>~/.kube/config</c>, or else the service account of the pod.
    /// </summary>
    public string Kubeconfig { get; set; } = "";

    /// <summary>Folder for the mirrors of repositories. Losing it costs one clone.</summary>
    public string StateDirectory { get; set; } = "/var/lib/gitops-operator";

    /// <summary>
    /// File to which each pass over a cluster is appended, with what was decided, as lines of JSON, up to 64 MiB: for a report of an error.
    /// It holds no secret. Empty: none.
    /// </summary>
    public string Recording { get; set; } = "";

    /// <summary>
    /// The namespaces that this operator sees; a document in another is a finding. Each is listed and watched by itself, and nothing is
    /// asked at the scope of the cluster, so that Roles in them are enough (<c>deploy/namespaced</c>). Empty: all namespaces.
    /// </summary>
    public IList<string> Namespaces
    {
        get;
        set => field = value ?? [];
    } = [];

    public IList<RepositoryConfiguration> Repositories { get; set; } = [];

    public TimingConfiguration Timing { get; set; } = new();

    public LeaderElectionConfiguration LeaderElection { get; set; } = new();

    public HttpConfiguration Http { get; set; } = new();

    public LoggingConfiguration Logging
    {
        get;
        set => field = value ?? new();
    } = new();

    public LimitsConfiguration Limits
    {
        get;
        set => field = value ?? new();
    } = new();

    /// <summary>The file that this was read from; null where there was none.</summary>
    [YamlIgnore]
    internal string? File { get; set; }

    /// <summary>The content of <see cref="File"/>. That may be a pipe, which can be read only once.</summary>
    [YamlIgnore]
    internal string FileText { get; set; } = "";

    /// <summary>Context of the kubeconfig; null for its current one. A command's flag alone says it.</summary>
    [YamlIgnore]
    internal string? Context { get; set; }

    /// <summary>
    /// Namespace of the operator's pods; null where it runs in none, and for commands: these may run in a pod of anybody's.
    /// </summary>
    [YamlIgnore]
    internal string? PodNamespace { get; set; }

    /// <summary>
    /// Namespace from which clusters are reached. Empty for any: each shard may have one of its own, and the first asks the clusters of
    /// all. Null where it is not known.
    /// </summary>
    [YamlIgnore]
    internal string? OperatorNamespace => Shard.Of > 1 ? "" : PodNamespace;

    /// <summary>
    /// Why a command may read no Secret, as a sentence without a full stop; null where it may. Clusters that need none are looked at all
    /// the same.
    /// </summary>
    [YamlIgnore]
    internal string? SecretsDenied { get; set; }

    /// <summary>The domains, each with its section of this file.</summary>
    [YamlIgnore]
    public ImmutableArray<IDomainModule> Modules { get; }

    /// <summary>The kinds of documents that the enabled domains manage; others are left alone.</summary>
    [YamlIgnore]
    public ImmutableArray<DocumentKind> Kinds => [.. Modules.Where(module => module.IsEnabled).SelectMany(module => module.Kinds)];

    /// <summary>The kinds of documents that are read of a repository.</summary>
    internal ImmutableArray<DocumentKind> KindsOf(RepositoryConfiguration repository) =>
        [.. Kinds, .. Operator.Modules.KindsOfOthers(Modules.Where(module => module.IsEnabled), repository.AlsoRead)];

    /// <summary>What the documents of a repository may decide on: what it is allowed, within what the operator sees.</summary>
    internal DocumentPolicy PolicyOf(RepositoryConfiguration repository) =>
        repository.Allow.Policy with
        {
            VisibleNamespaces = [.. Namespaces],
        };

    /// <summary>
    /// Names this operator among those that share its clusters: to its Lease, its status branch, and whoever asks it. Their objects bear
    /// <see cref="OperatorId"/> alone, so that a cluster can go from one to another.
    /// </summary>
    internal string InstanceId => Shard.Shard.InstanceOf(OperatorId);

    /// <summary>Namespace and name of the Lease that the replicas of this operator share, and of what is named after it.</summary>
    internal (string Namespace, string Name) SharedObject => LeaderElection.SharedObject(OperatorId, Kubeconfig, Shard.Shard);

    /// <summary>How this operator reviews pull requests; null where it does not. Of several shards the first one speaks for all.</summary>
    internal PullRequestConfiguration? ReviewsOf(RepositoryConfiguration repository) => Shard.Index == 0 ? repository.PullRequests : null;

    /// <summary>Returns the id that tells this operator's branch, comments and commit statuses apart from those of others.</summary>
    internal string StatusIdOf(RepositoryConfiguration repository) =>
        repository.StatusBranch.Length > 0 ? repository.StatusBranch[(repository.StatusBranch.IndexOf('/') + 1)..] : InstanceId;

    /// <summary>A folder of the state directory that is the repository's own.</summary>
    internal string FolderOf(RepositoryConfiguration repository, string folder) =>
        Path.Combine(StateDirectory, "repositories", repository.Name, folder);
}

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

/// <summary>How much is done at once, and what all repositories together may cost.</summary>
public sealed class LimitsConfiguration
{
    /// <summary>Clusters that are in the middle of a disruptive change at the same time, of all repositories.</summary>
    public int ClustersDisruptedAtOnce { get; set; } = 5;

    /// <summary>
    /// Clusters that one commit may change without an approval in git; when it changes more, none of them follows. 0: any number.
    /// </summary>
    public int ClustersChangedAtOnce { get; set; } = 20;

    /// <summary>
    /// Disk for the copies of all repositories together, shared out among them (docs/security.md). 0: the <c>sizeLimit</c> of the volume
    /// that holds <c>stateDirectory</c>, or else the size of its file system.
    /// </summary>
    public long DiskBytes { get; set; }

    /// <summary>
    /// Memory of the operator and its processes of <c>git</c> together, shared out among the repositories (docs/security.md). 0: the limit
    /// of its container, or else the memory of the machine.
    /// </summary>
    public long MemoryBytes { get; set; }
}

/// <summary>How long is waited before a fact counts.</summary>
public sealed class TimingConfiguration
{
    /// <summary>Changes of status within this time are one commit.</summary>
    public TimeSpan StatusWindow { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// A member silent for longer is lost, and may be replaced. It counts from when the container runs on a node that is ready, and only
    /// while both hold.
    /// </summary>
    public TimeSpan Grace { get; set; } = TimeSpan.FromSeconds(60);

    /// <summary>
    /// Nothing may have changed in a cluster for this long before its members change, before the first one is restarted, and after that one
    /// is back. The next are restarted as soon as all voters are healthy and level. etcd itself looks back 5 seconds.
    /// </summary>
    public TimeSpan Settle { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>Nothing is decided on a view of the live state that is older, as when the API server does not answer.</summary>
    public TimeSpan Staleness { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>Clusters are observed at least this often, besides at each change that Kubernetes reports.</summary>
    public TimeSpan Resync { get; set; } = TimeSpan.FromSeconds(30);
}
