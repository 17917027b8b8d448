using GitOpsOperator.Domains.Alertmanager.Live;

namespace GitOpsOperator.Domains.Alertmanager.Rendering;

/// <summary>The functions that hash the rendered objects. Model checks replace these functions to avoid rendering.</summary>
/// <param name="Template">Hashes all settings whose change requires a pod restart.</param>
/// <param name="Desired">Hashes the manifest's spec. The result is stable across operator versions.</param>
public sealed record AlertmanagerHashes(
    Func<AlertmanagerDesired, string> Service,
    Func<AlertmanagerDesired, string> StatefulSet,
    Func<AlertmanagerDesired, string> Template,
    Func<AlertmanagerDesired, string> DisruptionBudget,
    Func<AlertmanagerDesired, string> Desired
)
{
    public static readonly AlertmanagerHashes Rendered = new(
        AlertmanagerRendering.ServiceHash,
        AlertmanagerRendering.StatefulSetHash,
        AlertmanagerRendering.TemplateHash,
        AlertmanagerRendering.DisruptionBudgetHash,
        AlertmanagerRendering.DesiredHash
    );
}
