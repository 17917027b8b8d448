using System.CommandLine;
using GitOpsOperator.Reconcile.Backups.Catalog;

namespace GitOpsOperator.Reconcile.Engine.Contract;

/// <summary>
/// Registers a type of workload, such as etcd, Prometheus or Alertmanager. To add a type, implement this interface in a new project and add
/// the implementation to the program's list of modules.
/// </summary>
public interface IDomainModule
{
    /// <summary>
    /// The manifest kinds that this module reads. A manifest of the first kind in the list always defines a cluster. Manifests of the other
    /// kinds may also define clusters.
    /// </summary>
    ImmutableArray<ManifestKind> Kinds { get; }

    /// <summary>
    /// The custom resource kinds of other operators that this module can also read. The module reads such a kind only if the repository's
    /// configuration lists the kind's API group.
    /// </summary>
    ImmutableArray<ManifestKind> ForeignKinds => [];

    /// <summary>This module's section of the operator's configuration, or null if the module has no options.</summary>
    DomainOptions? Options => null;

    /// <summary>
    /// True if the operator's configuration enables this module. The operator does not act on the manifests of a disabled module.
    /// </summary>
    bool IsEnabled => true;

    /// <summary>False if the options make the clusters depend on resources that only Git can supply.</summary>
    bool WorksWithoutGit => true;

    /// <summary>True if the operator always needs permission to read Secrets in order to observe a cluster of this type.</summary>
    bool NeedsSecrets => false;

    /// <summary>The programs that validate a rendered configuration before a server loads it.</summary>
    ImmutableArray<DomainTool> Tools => [];

    /// <summary>Makes the domain use a program from the PATH if the folder of one of its <see cref="Tools"/> is empty or missing.</summary>
    Task LoadToolsFromPathAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Builds any serializer that is slow to build. The <c>plan</c> command calls this method on another CPU.</summary>
    void PrepareSerializers() { }

    /// <summary>The names of the meters through which this module publishes metrics.</summary>
    ImmutableArray<string> Meters => [];

    IEnumerable<Command> CreateCommands() => [];

    /// <summary>The source of the commands <c>snapshot</c> and <c>backups</c>, or null if this module takes no backups.</summary>
    IBackupRecords? Backups => null;

    /// <summary>
    /// Reads one of a cluster's ConfigMaps for the command <c>check</c>, and lists what its clients lose if an earlier release wrote it.
    /// Null if an upgrade affects no client.
    /// </summary>
    Func<V1ConfigMap, IEnumerable<UpgradeWarning>>? UpgradeWarnings => null;

    /// <summary>The template for new manifests, or null if this module has no template.</summary>
    ManifestTemplate? Template => null;

    /// <summary>The component that explains manifests without a live cluster. Null if this module has no such component.</summary>
    IManifestExplainer? Explainer => null;

    /// <summary>The check that validates manifests with an external tool, such as promtool. Null if this module has no such tool.</summary>
    IManifestCheck? Check => null;

    /// <summary>
    /// Creates the object that manages all clusters of one kind. If the module is enabled, this method is called once for each manifest
    /// kind that defines clusters.
    /// </summary>
    /// <param name="clusterKind">The kind of cluster to manage, which is one of <see cref="Kinds"/>.</param>
    IClusterDomain CreateDomain(ManifestKind clusterKind, DomainServices services);
}

public sealed record UpgradeWarning(string Problem, string Fix);
