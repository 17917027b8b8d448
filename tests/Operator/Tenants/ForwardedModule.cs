using System.Collections.Immutable;
using GitOpsOperator.Reconcile.Connecting;
using GitOpsOperator.Reconcile.Engine.Contract;

namespace GitOpsOperator.Operator.Tests.Tenants;

/// <summary>
/// Wraps a module so that its domain reaches pods through the given connections, without resolving pod names in the host's DNS.
/// </summary>
internal sealed class ForwardedModule(IDomainModule module, PodConnections connections) : IDomainModule
{
    public ImmutableArray<ManifestKind> Kinds => module.Kinds;

    public ImmutableArray<ManifestKind> ForeignKinds => module.ForeignKinds;

    public DomainOptions? Options => module.Options;

    public bool IsEnabled => module.IsEnabled;

    public bool NeedsSecrets => module.NeedsSecrets;

    public ImmutableArray<DomainTool> Tools => module.Tools;

    public IManifestCheck? Check => module.Check;

    public IClusterDomain CreateDomain(ManifestKind clusterKind, DomainServices services) =>
        module.CreateDomain(clusterKind, services with { Connections = connections });
}
