using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Operator.Commands.Checking;

internal enum CheckSeverity
{
    Ok,

    /// <summary>The operator can run, but a feature is unavailable.</summary>
    Warning,

    /// <summary>The operator cannot work correctly.</summary>
    Error,
}

/// <summary>The result of one prerequisite check.</summary>
/// <param name="Check">The subject of the check, such as <c>api-server</c> or <c>repository platform</c>.</param>
/// <param name="Remediation">The suggested fix, or null if no action is needed.</param>
internal sealed record CheckResult(CheckSeverity Severity, string Check, string Message, string? Remediation = null)
{
    public static CheckResult Ok(string check, string message) => new(CheckSeverity.Ok, check, message);

    public static CheckResult Warning(string check, string message, string remediation) =>
        new(CheckSeverity.Warning, check, message, remediation);

    public static CheckResult Error(string check, string message, string remediation) =>
        new(CheckSeverity.Error, check, message, remediation);

    public string Word =>
        Severity switch
        {
            CheckSeverity.Ok => "ok",
            CheckSeverity.Warning => "warning",
            _ => "error",
        };

    public override string ToString() =>
        MarkdownText.Printable($"{Word, -8} {Check}: {Message.TrimEnd('.')}{(Remediation is null ? "" : $". {Remediation}")}");
}
