using System.Collections.Immutable;
using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Specs;
using GitOpsOperator.Sync.Git;
using GitOpsOperator.Sync.Git.Mirror;
using GitOpsOperator.Sync.Git.Network;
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

    /// <summary>Opens a mirror that renders a repository's folder as configured.</summary>
    internal GitMirror OpenMirror(
        RepositoryConfiguration repository,
        string directory,
        RepositoryOptions remote,
        GitNetwork network,
        TimeProvider time
    ) => GitMirror.Open(directory, remote, network, new(Operator.Modules.EveryKindOf(Modules), time), repository.Render);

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
