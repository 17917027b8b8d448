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
        var hadSameErrorBefore = EditedText.RemovePositions(previousError) == EditedText.RemovePositions(error);
        if (source.IsPartial && mayLackChartDefaults)
        {
            report.NotPreviewed.Add((source.Location.Path, "amtool cannot validate these values without their chart or role"));
        }
        else if (!hasFinished)
        {
            ReportNotValidated(source, "amtool cannot decide", error);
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
            ReportInvalid(source, previousSource, error);
        }
    }

    /// <summary>amtool parses the template files that a configuration lists, and resolves their paths from its folder.</summary>
    public async Task ValidateTemplateAsync(CheckoutFile file, CancellationToken cancellationToken)
    {
        const string Configuration = "{route: {receiver: a}, receivers: [{name: a}], templates: [1.yaml]}";
        Task<ToolRun> RunAsync(string text) =>
            ConfigurationTool.RunAsync(
                amtoolPath!,
                [Configuration, text],
                paths => ["check-config", paths[0]],
                AmtoolCheck.Limits,
                cancellationToken
            );

        var run = amtoolPath is null || AlertingText.IsTemplate(file.Text) ? null : await RunAsync(file.Text);
        if (run is not { IsDone: true, Error: { } error })
        {
            return;
        }

        var previousError = checkout.Before.Files.TryGetValue(file.Path, out var previous) ? (await RunAsync(previous.Text)).Error : null;
        if (EditedText.RemovePositions(previousError) != EditedText.RemovePositions(error))
        {
            AddError(
                new(file.Path, EditedText.FindErrorLineIndex(error, file.Text, previous?.Text) + 1, 1),
                EditedText.RemovePositions(error)
            );
        }
    }

    private static int CountUnknownValues(RoutingSource? source) => (source?.Text).AsSpan().Count(ChartRendering.UnknownValue);

    private void ReportNotValidated(RoutingSource source, string cause, string error) =>
        report.NotPreviewed.Add((source.Location.Path, $"the change was not validated, because {cause}: {FormatSafely(error, source)}"));

    private void ReportInvalid(RoutingSource source, RoutingSource? previousSource, string error)
    {
        var lineOffset = source is { IsBase: true, Origin: null }
            ? EditedText.FindErrorLineIndex(error, source.Text, previousSource?.Text)
            : 0;
        AddError(source.Location with { Line = source.Location.Line + lineOffset }, FormatSafely(error, source));
    }

    private void AddError(SourceLocation location, string error) =>
        report.Findings.Add(
            new(
                FindingSeverity.Error,
                location,
                "",
                $"amtool validation failed: {error}",
                AlertmanagerValidationRules.RefusedByAlertmanager.Id
            )
        );

    private string FormatSafely(string error, RoutingSource source)
    {
        if (source.Origin is { } origin)
        {
            return $"the error can quote {origin.Name}, so it is not shown. Render the file, and run amtool check-config";
        }

        var message = SensitiveConfigValues.MaskInMessage(EditedText.RemovePositions(error), source.Text);
        return checkout.IsRendered(source.Location) ? $"AlertmanagerConfig {source.Id}: {message}" : message;
    }

    private Task<(bool IsDone, string? Error)> RunCheckConfigAsync(string yaml, CancellationToken cancellationToken) =>
        EditedText.ValidateAsync(PlaceholderRegex().Replace(yaml, SubstituteSampleValue), text =>
            ConfigurationTool.ValidateAsync(
                amtoolPath!,
                [CheckableText.RemoveTemplates(text) ?? text],
                ["check-config"],
                AmtoolCheck.Limits,
                cancellationToken
            )
        );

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
