using System.Collections.Immutable;
using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Commands;

/// <summary>
/// Finds manifests that the operator ignores because their workload type (etcd, Prometheus or Alertmanager) is disabled in the
/// configuration.
/// </summary>
internal static class DisabledDomains
{
    public static readonly Rule Rule = new(
        "domain-disabled",
        "A document is of a kind that the operator leaves alone, since its domain is not enabled in the configuration."
    );

    public static IEnumerable<Finding> Find(ImmutableArray<SourceFile> files, ImmutableArray<IDomainModule> modules) =>
        from module in modules
        where !module.IsEnabled
        let state = new DocumentReader(module.Kinds).Read(files)
        from document in state.Documents.Concat(state.Parts)
        select new Finding(
            FindingSeverity.Warning,
            document.Location,
            "",
            $"{module.Options?.Section}.enabled is false or missing in the configuration: the operator leaves this document alone. "
                + "If it is missing, a component of the installation may enable the domain",
            Rule.Id,
            document.Key
        );
}
