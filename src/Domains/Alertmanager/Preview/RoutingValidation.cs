using System.Text.RegularExpressions;
using GitOpsOperator.Domains.Alertmanager.Checking;
using GitOpsOperator.Domains.Alertmanager.Configuration;
using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Monitoring.Checking;
using GitOpsOperator.Monitoring.Preview;
using GitOpsOperator.Preview;

namespace GitOpsOperator.Domains.Alertmanager.Preview;

/// <summary>Validates a changed routing configuration of a checkout.</summary>
/// <param name="amtool">The path of the program, or null if it is not installed.</param>
internal sealed partial class RoutingValidation(CheckoutComparison checkout, string? amtool)
{
    public const string InstallAdvice = "Install it from an Alertmanager release, and add it to PATH or set --amtool";

    public async Task ValidateAsync(RoutingSource source, RoutingSource? former, CancellationToken cancellationToken)
    {
        var text = source.Text;
        if (amtool is null)
        {
            checkout.MissingTools.Add($"the routing configuration was not validated, because amtool is not installed. {InstallAdvice}");
            return;
        }

        var (isDone, error) = await RunAsync(text, cancellationToken);
        if (error is null)
        {
            return;
        }

        // The base is deployed, so its error comes from a placeholder, a chart's defaults, or a field that this amtool does not know.
        var baseError = former is null ? null : (await RunAsync(former.Text, cancellationToken)).Error;
        if (source.IsPartial && (former is null || baseError is not null || AlertingText.IsTemplate(text)))
        {
            checkout.AddNotPreviewed(source.Location.Path, "amtool cannot validate these values without their chart or role");
            return;
        }

        var message = SensitiveConfigValues.MaskIn(RemovePositions(error), text);
        if (!isDone || RemovePositions(baseError ?? "") == RemovePositions(error))
        {
            var cause = isDone ? "amtool also rejects the base" : "amtool did not finish";
            checkout.AddNotPreviewed(source.Location.Path, $"the change was not validated, because {cause}: {message}");
            return;
        }

        var location = source.IsBase ? source.Location with { Line = source.Location.Line + FindLineIndex(error, text) } : source.Location;
        var rule = AlertmanagerValidationRules.RefusedByAlertmanager;
        checkout.Findings.Add(new(FindingSeverity.Error, location, "", $"amtool validation failed: {message}", rule.Id));
    }

    private Task<(bool IsDone, string? Error)> RunAsync(string text, CancellationToken cancellationToken)
    {
        var completed = PlaceholderRegex().Replace(text, match => match.Groups["prefix"].Value + CreateValue(match.Groups["key"].Value));
        return ConfigurationTool.ValidateAsync(
            amtool!,
            [CheckableText.Create(completed) ?? completed],
            ["check-config"],
            AmtoolCheck.Limits,
            cancellationToken
        );

        static string CreateValue(string key) =>
            key switch
            {
                "url" => "'https://placeholder.invalid/'",
                "smarthost" => "'placeholder.invalid:25'",
                _ => "1",
            };
    }

    /// <summary>Only YAML errors have a line number. Other errors quote the invalid value.</summary>
    private static int FindLineIndex(string error, string text)
    {
        if (LineRegex().Match(error) is { Success: true } position)
        {
            return int.Parse(position.Groups[1].Value, CultureInfo.InvariantCulture) - 1;
        }

        var quoted = error.Split('"').ElementAtOrDefault(1) ?? "";
        return Math.Max(0, Array.FindIndex(text.Split('\n'), line => line.Contains(quoted, StringComparison.Ordinal)));
    }

    private static string RemovePositions(string error) => NoiseRegex().Replace(LineRegex().Replace(error, ""), "").Trim();

    [GeneratedRegex("line ([0-9]{1,9}): ")]
    private static partial Regex LineRegex();

    [GeneratedRegex(@"\A.*amtool: error: failed to validate 1 file\(s\)|yaml: unmarshal errors: ")]
    private static partial Regex NoiseRegex();

    /// <summary>Teams keep credentials out of Git, and insert them when they deploy. amtool checks the format of these fields.</summary>
    [GeneratedRegex(
        """
            (?<prefix>(?<key>url|smarthost|chat_id)["']?:[ ]+)
            (?: "(?:[$<]|\{\{|[A-Z_]{4})[^"\n]*" | '(?:[$<]|\{\{|[A-Z_]{4})[^'\n]*'
              | <[^>\n]*> | (?=\$|[A-Z_]{4})(?:\$\{[^}\n]*\}|[^\s,}\]])+ )
            """,
        RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex PlaceholderRegex();
}
