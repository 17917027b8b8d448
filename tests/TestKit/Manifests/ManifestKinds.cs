using System.Collections.Immutable;
using GitOpsOperator.Domains.Etcd;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Specs.Findings;
using GitOpsOperator.Specs.Manifests;

namespace GitOpsOperator.TestKit.Manifests;

/// <summary>The manifest kinds of all domains, for tests of shared behavior.</summary>
internal static class ManifestKinds
{
    public static readonly ImmutableArray<ManifestKind> Etcd = [new EtcdClusterKind()];

    public static readonly ImmutableArray<ManifestKind> All = [.. Etcd, .. MonitoringKind.All];

    /// <summary>All kinds, including the kinds of other operators that a repository's configuration can enable.</summary>
    public static readonly ImmutableArray<ManifestKind> AllAndOthers = [.. All, .. new EtcdModule().ForeignKinds];

    /// <summary>All validation rules for manifests.</summary>
    public static IEnumerable<Rule> Rules => ManifestRules.All.Concat(All.SelectMany(kind => kind.Rules));
}
