using GitOpsOperator.Domains.Alertmanager.Checking;
using GitOpsOperator.Monitoring.Checking;
using GitOpsOperator.Monitoring.Preview;
using GitOpsOperator.Preview.Checkouts;
using GitOpsOperator.Specs.Charts;
using GitOpsOperator.Specs.Findings;

namespace GitOpsOperator.Domains.Alertmanager.Preview;

/// <summary>Validates a changed routing configuration of a checkout.</summary>
/// <param name="amtoolPath">The path of the program, or null if it is not installed.</param>
internal sealed partial class RoutingValidation(CheckoutComparison checkout, CheckoutReport report, string? amtoolPath)
{
    private const string InstallAdvice = "Install it from an Alertmanager release, and add it to PATH or set --amtool";

    public async Task ValidateAsync(RoutingSource source, RoutingSource? previousSource, CancellationToken cancellationToken)
    {
        if (amtoolPath is null)
        {
            report.MissingTools.Add($"the routing configuration was not validated, because amtool is not installed. {InstallAdvice}");
            return;
        }

        var (hasFinished, error) = await RunCheckConfigAsync(source.Text, cancellationToken);
        if (error is null)
        {
            return;
        }

        // The previous version is deployed, so its error comes from a placeholder, chart defaults, or a field unknown to this amtool.
        var previousError = previousSource is null ? null : (await RunCheckConfigAsync(previousSource.Text, cancellationToken)).Error;

        var wasValidBefore = previousSource is not null && previousError is null;
        var mayLackChartDefaults = !wasValidBefore || AlertingText.IsTemplate(source.Text);
        var hadSameErrorBefore = RemovePositions(previousError ?? "") == RemovePositions(error);
        if (source.IsPartial && mayLackChartDefaults)
        {
            report.NotPreviewed.Add((source.Location.Path, "amtool cannot validate these values without their chart or role"));
        }
        else if (!hasFinished)
        {
            ReportNotValidated(source, "amtool did not finish", error);
        }
        else if (hadSameErrorBefore)
        {
            ReportNotValidated(source, "amtool also rejects the base", error);
        }
        else if (CountUnknownValues(source) > CountUnknownValues(previousSource))
        {
            ReportNotValidated(source, "some values are not in Git", error);
        }
        else
        {
            ReportInvalid(source, error);
        }
    }

    private static int CountUnknownValues(RoutingSource? source) => (source?.Text).AsSpan().Count(ChartRendering.UnknownValue);

    private void ReportNotValidated(RoutingSource source, string cause, string error) =>
        report.NotPreviewed.Add((source.Location.Path, $"the change was not validated, because {cause}: {FormatSafely(error, source)}"));

    private void ReportInvalid(RoutingSource source, string error)
    {
        var message = $"amtool validation failed: {FormatSafely(error, source)}";
        var lineOffset = source is { IsBase: true, Origin: null } ? FindErrorLineIndex(error, source.Text) : 0;
        var location = source.Location with { Line = source.Location.Line + lineOffset };
        report.Findings.Add(new(FindingSeverity.Error, location, "", message, AlertmanagerValidationRules.RefusedByAlertmanager.Id));
    }

    private string FormatSafely(string error, RoutingSource source)
    {
        if (source.Origin is { } origin)
        {
            return $"the error can quote {origin.Name}, so it is not shown. Render the file, and run amtool check-config";
        }

        var message = SensitiveConfigValues.MaskInMessage(RemovePositions(error), source.Text);
        return checkout.IsRendered(source.Location) ? $"AlertmanagerConfig {source.Id}: {message}" : message;
    }

    private Task<(bool IsDone, string? Error)> RunCheckConfigAsync(string yaml, CancellationToken cancellationToken)
    {
        var yamlWithSampleValues = PlaceholderRegex().Replace(yaml, SubstituteSampleValue);
        var checkableYaml = CheckableText.RemoveTemplates(yamlWithSampleValues) ?? yamlWithSampleValues;
        return ConfigurationTool.ValidateAsync(amtoolPath!, [checkableYaml], ["check-config"], AmtoolCheck.Limits, cancellationToken);
    }

    private static string SubstituteSampleValue(Match placeholder)
    {
        var sampleValue = placeholder.Groups["key"].Value switch
        {
            "url" => "'https://placeholder.invalid/'",
            "smarthost" => "'placeholder.invalid:25'",
            _ => "1",
        };
        return placeholder.Groups["prefix"].Value + sampleValue;
    }

    /// <summary>Only YAML errors have a line number. Other errors quote the invalid value.</summary>
    private static int FindErrorLineIndex(string error, string yaml)
    {
        if (LineRegex().Match(error) is { Success: true } position)
        {
            return int.Parse(position.Groups[1].Value, CultureInfo.InvariantCulture) - 1;
        }

        var firstQuotedValue = error.Split('"').ElementAtOrDefault(1) ?? "";
        var lineIndex = Array.FindIndex(yaml.Split('\n'), line => line.Contains(firstQuotedValue, StringComparison.Ordinal));
        return Math.Max(0, lineIndex);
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
              | ["']?value-not-in-git["']? | <[^>\n]*> | (?=\$|[A-Z_]{4})(?:\$\{[^}\n]*\}|[^\s,}\]])+ )
            """,
        RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex PlaceholderRegex();
}
