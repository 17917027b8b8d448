using GitOpsOperator.Domains.Prometheus.Checking;
using GitOpsOperator.Domains.Prometheus.Spec.Validation;
using GitOpsOperator.Monitoring.Checking;
using GitOpsOperator.Specs.Checkouts;
using GitOpsOperator.Specs.Findings;

namespace GitOpsOperator.Domains.Prometheus.Preview.Checkouts;

/// <summary>Validates the changed rule files of a checkout with promtool.</summary>
/// <param name="promtool">Null if the program is not installed.</param>
/// <param name="imageFolder">The folder of promtool in the container image.</param>
internal sealed class RuleValidation(RenderedChange checkout, LoadedState server, string? promtool, string imageFolder)
{
    public const string NotInstalled =
        "promtool is not installed. Install it from a Prometheus release, and add it to PATH or set --promtool";

    private const int ToolIsOlder = -1;
    private const int ToolIsSameRelease = 0;

    public static readonly ParsingLimits Limits = new(TimeSpan.FromSeconds(20), 384L << 20);

    private bool? _isServerNewer;

    public static SourceLocation LocateStart(RuleFileText file) =>
        file.Locations!.Groups.SelectMany(group => group).FirstOrDefault(new SourceLocation($"{file.Resource}", 1, 1));

    /// <param name="previous">The file's version at the base commit, or null.</param>
    public async Task<CheckoutReport> ValidateAsync(RuleFileText file, RuleFileText? previous, CancellationToken cancellationToken)
    {
        if (promtool is null)
        {
            return new() { MissingTools = [$"templates and recording rules were not validated, because {NotInstalled}"] };
        }

        // A plain file with an old error is meant for another product.
        async Task<bool> HadErrorAsync(string error) =>
            previous is { Resource: null }
            && await RunPromtoolAsync(previous.Text, cancellationToken) is ToolResult.Invalid old
            && EditedText.RemovePositions(old.Error) == EditedText.RemovePositions(error);

        var path = LocateStart(file).Path;
        return await RunPromtoolAsync(file.Text, cancellationToken) switch
        {
            ToolResult.Invalid old when await HadErrorAsync(old.Error) => CheckoutReport.Skip(
                path,
                $"some rules were not validated, because promtool also rejects the base: {old.Error}"
            ),
            ToolResult.Invalid invalid => new() { Findings = [CreateError(file, invalid.Error)] },
            ToolResult.NotChecked skipped => CheckoutReport.Skip(path, $"some rules were not validated: {skipped.Reason}"),
            _ => CheckoutReport.Empty,
        };
    }

    private async Task<ToolResult> RunPromtoolAsync(string ruleText, CancellationToken cancellationToken)
    {
        // The server may know newer fields than promtool, and may enable experimental functions.
        var (hasToolFinished, error) = await ConfigurationTool.ValidateAsync(
            promtool!,
            [ruleText],
            PromtoolCheck.BuildRuleCheckArguments(["promql-experimental-functions"]),
            Limits,
            cancellationToken
        );
        var hasUnknownField = error?.Contains("not found in type", StringComparison.Ordinal) == true;
        var hasUnknownFunction = error?.Contains("unknown function", StringComparison.Ordinal) == true;
        var mayBeNewerThanTool =
            hasUnknownField || (hasUnknownFunction && (_isServerNewer ??= await IsServerNewerAsync(cancellationToken)));
        var versionOrder = mayBeNewerThanTool ? ToolIsOlder : ToolIsSameRelease;
        var needsFeature = error?.Contains("is not enabled", StringComparison.Ordinal) == true;
        var errorWithoutPosition = error is null ? null : PromtoolError.RemovePosition(error);
        var isConclusive = hasToolFinished && !needsFeature;
        return ToolResult.Interpret("promtool", versionOrder, isConclusive, errorWithoutPosition);
    }

    /// <summary>Returns false if the server's release is unknown, so that a misspelled function remains an error.</summary>
    private async Task<bool> IsServerNewerAsync(CancellationToken cancellationToken)
    {
        if (await StandaloneTool.FindAsync("promtool", promtool, imageFolder, cancellationToken) is not { } tool)
        {
            return false;
        }

        var toolVersion = PrometheusVersion.Parse(tool.Version);
        return checkout
            .After.Manifests.Manifests.OfType<PrometheusManifest>()
            .Select(manifest => manifest.Prometheus.Spec["version"].Text)
            .Append(await server.ReadVersionAsync(cancellationToken))
            .Any(text => PrometheusVersion.TryParse(text, out var version) && PromtoolCheck.CompareReleases(toolVersion, version) < 0);
    }

    private static Finding CreateError(RuleFileText file, string error)
    {
        var groupNames = ConfigReader
            .ListItems(ConfigReader.Read(file.Text), "groups")
            .Select(group => ConfigReader.GetText(group["name"]))
            .ToList();
        var ruleLocation = PromtoolError.ParseRulePosition(error) is { } rulePosition
            ? file.Locations!.Find(groupNames.IndexOf(rulePosition.Group), rulePosition.Index)
            : null;
        return new(
            FindingSeverity.Error,
            ruleLocation ?? LocateStart(file),
            file.RenderedName ?? "",
            $"promtool validation failed: {error}",
            PrometheusValidationRules.RefusedByPrometheus.Id,
            file.Resource
        );
    }
}
