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
        "The operator ignores the manifest because its workload type is not enabled in the configuration."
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
            $"the operator ignores this manifest, because {module.Options?.Section}.enabled is false or missing in the configuration. "
                + "This warning may not apply if a Kustomize component adds the missing setting during installation",
            Rule.Id,
            document.Key
        );
}
