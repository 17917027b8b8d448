namespace GitOpsOperator.Cli.Checking;

internal enum CheckSeverity
{
    Ok,

    /// <summary>The operator can run, but a feature is unavailable.</summary>
    Warning,

    /// <summary>The operator cannot work correctly.</summary>
    Error,
}

/// <param name="Check">The subject of the check, such as <c>api-server</c> or <c>repository platform</c>.</param>
/// <param name="Remediation">The suggested fix, or null if no action is needed.</param>
internal sealed record CheckResult(CheckSeverity Severity, string Check, string Message, string? Remediation = null)
{
    public static CheckResult Ok(string check, string message) => new(CheckSeverity.Ok, check, message);

    public static CheckResult Warning(string check, string message, string remediation) =>
        new(CheckSeverity.Warning, check, message, remediation);

    public static CheckResult Error(string check, string message, string remediation) =>
        new(CheckSeverity.Error, check, message, remediation);

    public string ToText(TerminalColors colors)
    {
        const int LabelWidth = 9;
        var coloredLabel = colors.Colorize(Label.Word, Label.Color);
        var padding = new string(' ', LabelWidth - Label.Word.Length);
        var remediationSuffix = Remediation is null ? "" : $". {Remediation}";
        return $"{coloredLabel}{padding}{Check}: {Message.TrimEnd('.')}{remediationSuffix}";
    }

    public JsonObject ToJson() =>
        new()
        {
            ["check"] = Check,
            ["severity"] = Label.Word,
            ["message"] = Message,
            ["remediation"] = Remediation,
        };

    private (string Word, TextColor Color) Label =>
        Severity switch
        {
            CheckSeverity.Ok => ("ok", TextColor.Green),
            CheckSeverity.Warning => ("warning", TextColor.Yellow),
            _ => ("error", TextColor.Red),
        };
}
