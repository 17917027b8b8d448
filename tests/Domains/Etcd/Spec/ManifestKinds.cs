using System.Collections.Immutable;
using GitOpsOperator.Domains.Etcd.Spec;

namespace GitOpsOperator.Specs.Tests;

/// <summary>The manifest kinds that these tests use.</summary>
internal static class ManifestKinds
{
    public static readonly ImmutableArray<ManifestKind> All = [new EtcdClusterKind()];
}
