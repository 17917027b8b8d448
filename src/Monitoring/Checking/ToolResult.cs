using System.Text.RegularExpressions;

namespace GitOpsOperator.Monitoring.Checking;

/// <summary>The result of validating a file with promtool or amtool.</summary>
public abstract partial record ToolResult
{
    private ToolResult() { }

    /// <summary>Interprets the result of <see cref="ConfigurationTool.ValidateAsync"/>.</summary>
    /// <param name="tool">The tool's name and version.</param>
    /// <param name="versionOrder">The comparison of the tool's minor release with the server's. Negative if the tool is older.</param>
    public static ToolResult Interpret(string tool, int versionOrder, bool isDone, string? error)
    {
        if (error is null)
        {
            return new Valid(tool);
        }

        if (!isDone)
        {
            return new NotChecked(error);
        }

        var isNewerThanTool = versionOrder < 0 && UnknownNameRegex().IsMatch(error);
        var isUnknownToTool = isNewerThanTool || UnknownDiscoveryRegex().IsMatch(error);
        return isUnknownToTool
            ? new NotChecked($"{tool} does not recognize a setting that the server may support: {error}")
            : new Invalid(error);
    }

    public ToolResult ChooseWorseResult(ToolResult other)
    {
        var isOtherWorse = this is NotChecked && other is Invalid;
        return this is Valid || isOtherWorse ? other : this;
    }

    public ToolResult MaskSecrets(Func<string, string> mask) =>
        this switch
        {
            Invalid invalid => new Invalid(mask(invalid.Error)),
            NotChecked skipped => new NotChecked(mask(skipped.Reason)),
            _ => this,
        };

    /// <summary>Matches the messages of the YAML library and the PromQL parser for unknown fields and functions.</summary>
    [GeneratedRegex("not found in type|unknown function", RegexOptions.CultureInvariant)]
    private static partial Regex UnknownNameRegex();

    /// <summary>Some builds of promtool omit service discoveries.</summary>
    [GeneratedRegex("field [a-z_]+_sd_configs not found in type", RegexOptions.CultureInvariant)]
    private static partial Regex UnknownDiscoveryRegex();

    public sealed record Valid(string Tool) : ToolResult;

    public sealed record Invalid(string Error) : ToolResult;

    public sealed record NotChecked(string Reason) : ToolResult;
}
