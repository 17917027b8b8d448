using System.Collections.Immutable;
using GitOpsOperator.Domains.Alertmanager;
using GitOpsOperator.Domains.Etcd;
using GitOpsOperator.Domains.Prometheus;
using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator;

/// <summary>Creates a new module with default options for each workload type (etcd, Prometheus and Alertmanager).</summary>
internal delegate ImmutableArray<IDomainModule> ModuleFactory();

/// <summary>
/// Lists the module for each workload type (etcd, Prometheus and Alertmanager). A new workload type must be registered only in this class.
/// </summary>
internal static class Modules
{
    /// <summary>Creates new modules with default options.</summary>
    public static ImmutableArray<IDomainModule> Create() => [new EtcdModule(), new PrometheusModule(), new AlertmanagerModule()];

    /// <summary>The manifest kinds of all workload types, including disabled types.</summary>
    public static ImmutableArray<DocumentKind> AllKinds { get; } = KindsOf(Create());

    public static ImmutableArray<DocumentKind> KindsOf(ImmutableArray<IDomainModule> modules) =>
        [.. modules.SelectMany(module => module.Kinds)];

    /// <summary>Every kind that the modules can read, including the kinds of other operators.</summary>
    public static ImmutableArray<DocumentKind> EveryKindOf(ImmutableArray<IDomainModule> modules) =>
        [.. modules.SelectMany(module => module.Kinds.Concat(module.KindsOfOthers))];

    /// <summary>Returns the kinds of other operators that belong to the given API groups.</summary>
    public static IEnumerable<DocumentKind> KindsOfOthers(IEnumerable<IDomainModule> modules, IEnumerable<string> groups) =>
        modules.SelectMany(module => module.KindsOfOthers).Where(kind => groups.Contains(kind.ApiGroup));

    /// <summary>Returns the API groups of other operators whose manifests the modules can read.</summary>
    public static ImmutableArray<string> GroupsOfOthers(IEnumerable<IDomainModule> modules) =>
        [.. modules.SelectMany(module => module.KindsOfOthers).Select(kind => kind.ApiGroup).Distinct()];
}
