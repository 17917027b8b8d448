using GitOpsOperator.Domains.Alertmanager.Checking;
using GitOpsOperator.Monitoring.Checking;
using GitOpsOperator.Monitoring.Preview;
using GitOpsOperator.Specs.Charts;
using GitOpsOperator.Specs.Checkouts;
using GitOpsOperator.Specs.Findings;

namespace GitOpsOperator.Domains.Alertmanager.Preview;

/// <summary>Validates a changed routing configuration of a checkout.</summary>
/// <param name="amtoolPath">The path of the program, or null if it is not installed.</param>
internal sealed partial class RoutingValidation(RenderedChange checkout, string? amtoolPath)
{
    private const string InstallAdvice = "Install it from an Alertmanager release, and add it to PATH or set --amtool";

    public async Task<CheckoutReport> ValidateAsync(
        RoutingSource source,
        RoutingSource? previousSource,
        CancellationToken cancellationToken
    )
    {
        if (amtoolPath is null)
        {
            return new()
            {
                MissingTools = [$"the routing configuration was not validated, because amtool is not installed. {InstallAdvice}"],
            };
        }

        var (hasFinished, error) = await RunCheckConfigAsync(source.Text, cancellationToken);
        if (error is null)
        {
            return CheckoutReport.Empty;
        }

        // The previous version is deployed, so its error comes from a placeholder, chart defaults, or a field unknown to this amtool.
        var previousError = previousSource is null ? null : (await RunCheckConfigAsync(previousSource.Text, cancellationToken)).Error;

        var wasValidBefore = previousSource is not null && previousError is null;
        var mayLackChartDefaults = !wasValidBefore || AlertingText.IsTemplate(source.Text);
        var hadSameErrorBefore = EditedText.RemovePositions(previousError) == EditedText.RemovePositions(error);
        var (location, message) = (source.Location, FormatSafely(error, source));
        CheckoutReport Skip(string cause) =>
            CheckoutReport.Skip(location.Path, $"the change was not validated, because {cause}: {message}");
        var offset = source is { IsBase: true, Origin: null } ? EditedText.FindErrorLineIndex(error, source.Text, previousSource?.Text) : 0;
        return source switch
        {
            { IsPartial: true } when mayLackChartDefaults => CheckoutReport.Skip(
                location.Path,
                "amtool cannot validate these values without their chart or role"
            ),
            _ when !hasFinished => Skip("amtool cannot decide"),
            _ when hadSameErrorBefore => Skip("amtool also rejects the base"),
            _ when CountUnknownValues(source) > CountUnknownValues(previousSource) => Skip("some values are not in Git"),
            _ => ReportError(location with { Line = location.Line + offset }, message),
        };
    }

    /// <summary>amtool parses the template files that a configuration lists, and resolves their paths from its folder.</summary>
    public async Task<CheckoutReport> ValidateTemplateAsync(CheckoutFile file, CancellationToken cancellationToken)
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

        // Only the name of the file matches the configuration, so it can also be a Go template of an application.
        var isForAlertmanager = AlertingText.MentionsMonitoring(file.Path) || AlertingText.HasAlerting(file.Text);
        if (amtoolPath is null)
        {
            var note = $"a notification template was not validated, because amtool is not installed. {InstallAdvice}";
            return new() { MissingTools = isForAlertmanager ? [note] : [] };
        }

        var run = AlertingText.IsTemplate(file.Text) ? null : await RunAsync(file.Text);
        if (run is not { Error: { } error })
        {
            return CheckoutReport.Empty;
        }

        var previousError = checkout.Before.Files.TryGetValue(file.Path, out var previous) ? (await RunAsync(previous.Text)).Error : null;
        var message = EditedText.RemovePositions(error);
        CheckoutReport Skip(string cause) => CheckoutReport.Skip(file.Path, $"the change was not validated, because {cause}: {message}");
        return run switch
        {
            { IsDone: false } => Skip("amtool cannot decide"),
            _ when !isForAlertmanager => Skip("the template may be for another program"),
            _ when EditedText.RemovePositions(previousError) == message => Skip("amtool also rejects the base"),
            _ => ReportError(new(file.Path, EditedText.FindErrorLineIndex(error, file.Text, previous?.Text) + 1, Column: 1), message),
        };
    }

    private static int CountUnknownValues(RoutingSource? source) => (source?.Text).AsSpan().Count(ChartRendering.UnknownValue);

    private static CheckoutReport ReportError(SourceLocation location, string error)
    {
        var rule = AlertmanagerValidationRules.RefusedByAlertmanager.Id;
        return new() { Findings = [new(FindingSeverity.Error, location, "", $"amtool validation failed: {error}", rule)] };
    }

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
