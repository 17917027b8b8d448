using System.Collections.Immutable;
using GitOpsOperator.Domains.Alertmanager;
using GitOpsOperator.Domains.Etcd;
using GitOpsOperator.Domains.Prometheus;
using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator;

/// <summary>Makes the modules of a program anew, with the defaults of their options.</summary>
internal delegate ImmutableArray<IDomainModule> ModuleFactory();

/// <summary>The domains of this program. A further one joins here, and nowhere else.</summary>
internal static class Modules
{
    /// <summary>New modules, with the defaults of their options.</summary>
    public static ImmutableArray<IDomainModule> Create() => [new EtcdModule(), new PrometheusModule(), new AlertmanagerModule()];

    /// <summary>Every kind of document that some domain reads, enabled or not.</summary>
    public static ImmutableArray<DocumentKind> AllKinds { get; } = KindsOf(Create());

    public static ImmutableArray<DocumentKind> KindsOf(ImmutableArray<IDomainModule> modules) =>
        [.. modules.SelectMany(module => module.Kinds)];

    /// <summary>Every kind that the modules can read, including the kinds of other operators.</summary>
    public static ImmutableArray<DocumentKind> EveryKindOf(ImmutableArray<IDomainModule> modules) =>
        [.. modules.SelectMany(module => module.Kinds.Concat(module.KindsOfOthers))];

    /// <summary>The kinds of other operators in some API groups.</summary>
    public static IEnumerable<DocumentKind> KindsOfOthers(IEnumerable<IDomainModule> modules, IEnumerable<string> groups) =>
        modules.SelectMany(module => module.KindsOfOthers).Where(kind => groups.Contains(kind.ApiGroup));

    /// <summary>API groups of other operators whose documents can be read.</summary>
    public static ImmutableArray<string> GroupsOfOthers(IEnumerable<IDomainModule> modules) =>
        [.. modules.SelectMany(module => module.KindsOfOthers).Select(kind => kind.ApiGroup).Distinct()];
}
