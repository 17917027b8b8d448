using System.CommandLine;
using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Reconcile.Modules;

namespace GitOpsOperator.Domains.Alertmanager.Checking;

/// <summary>
/// The Alertmanager checks of the <c>validate</c> command. The command also checks base configurations in Git, and reports invalid
/// templates as errors (see <see cref="TemplateValidator"/>).
/// </summary>
internal sealed class NotificationCheck : IDocumentCheck
{
    public ImmutableArray<Option> Options => [];

    public Task<DocumentCheckResult> CheckAsync(
        DesiredState state,
        IReadOnlyCollection<SourceFile> files,
        ParseResult parsed,
        CancellationToken cancellationToken
    )
    {
        var findings = state
            .Findings.Where(IsInvalidTemplate)
            .Concat(BaseSecretValidator.Check([.. state.Documents.OfType<AlertmanagerDocument>()], files))
            .Select(finding => IsInvalidTemplate(finding) ? finding with { Severity = FindingSeverity.Error } : finding);
        return Task.FromResult(new DocumentCheckResult([.. findings], null));
    }

    private static bool IsInvalidTemplate(Finding finding) => finding.Rule == AlertmanagerValidationRules.TemplateSyntax.Id;
}
