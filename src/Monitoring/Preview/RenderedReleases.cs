using GitOpsOperator.Specs.Charts;
using GitOpsOperator.Specs.Checkouts;
using GitOpsOperator.Specs.Findings;

namespace GitOpsOperator.Monitoring.Preview;

/// <summary>Adds the output of the rendered releases to both versions of a checkout, in place of the inputs of those releases.</summary>
public sealed partial class RenderedReleases(
    ImmutableArray<ManifestKind> kinds,
    IReadOnlyList<ReleaseChange> allReleases,
    IgnoreList ignored
)
{
    public (RenderedChange Checkout, CheckoutReport Report) AddTo(RenderedChange checkout)
    {
        // A release that is not reported counts as rendered without output, so its inputs are removed too.
        var silenced = allReleases.Where(item => !item.IsRendered() && (ignored.Contains(item) || IsUnrelated(checkout, item))).ToList();
        var releases = allReleases.Except(silenced).ToList();
        var emptyReleases = silenced.Select(release => release with { Before = ChartRendering.Empty, After = ChartRendering.Empty });
        var inputs = new ReleaseInputs([.. releases, .. emptyReleases]);
        checkout = checkout with
        {
            Before = inputs.RemoveFrom(checkout.Before),
            After = inputs.RemoveFrom(checkout.After),
            Releases = releases,
        };

        var ignoredPaths = checkout.GitChanges.Where(path => silenced.Exists(release => ignored.Contains(release) && release.Reads(path)));
        var report = new CheckoutReport
        {
            HasAlertingFiles = allReleases.Count > 0,
            IgnoredPaths = [.. ignoredPaths],
            Notes = [.. checkout.After.Assumptions.Union(checkout.Before.Assumptions)],
        };
        foreach (var release in releases.Where(release => release.IsRendered()).OrderBy(release => release.IsOutsidePath))
        {
            (checkout, var releaseReport) = AddRelease(checkout, release);
            report = CheckoutReport.Sum(report, releaseReport);
        }

        return (checkout, CheckoutReport.Sum(ReportRenderFailures(checkout).Prepend(report)));
    }

    /// <summary>Returns true if a reviewer gains nothing from learning that the release was not rendered.</summary>
    private static bool IsUnrelated(RenderedChange checkout, ReleaseChange release)
    {
        var breaksRelease = release is { Before: not null, After: null, IsEnabled: true, IsFixable: true };
        if (breaksRelease || release.MayInstallServers || release.HidesReleases)
        {
            return false;
        }

        var edits = checkout.GitChanges.Where(release.Reads).Select(checkout.ListVersions).ToList();
        var isRepairWithoutAlerts =
            release.After?.Objects.Any(item => NestedReleases.Installs(item) || ListAlertingFiles(item, release, isChanged: true).Any())
                == false
            && release.After.Version is not ""
            && !edits.Exists(ValueEdits.MentionMonitoring);
        return !release.MayRenderAlerts || isRepairWithoutAlerts || (edits.Count > 0 && edits.TrueForAll(ValueEdits.ChangeOnlyDeployment));
    }

    /// <summary>Adds both renders of a release, unless one of their objects is already defined.</summary>
    private (RenderedChange, CheckoutReport) AddRelease(RenderedChange checkout, ReleaseChange release)
    {
        var oldOutput = ReadOutput(release, release.Before!, otherRendering: release.After!);
        var newOutput = ReadOutput(release, release.After!, otherRendering: release.Before!);
        var extended = checkout with { Before = oldOutput.AddTo(checkout.Before), After = newOutput.AddTo(checkout.After) };
        ReleaseChange[] reported = ignored.Contains(release) ? [] : [release];
        if ((FindDuplicate(extended.Before) ?? FindDuplicate(extended.After)) is { } duplicate)
        {
            var reason = $"{release.Source} renders {duplicate}, which is defined twice. Select one environment or --argo-destination";
            return (checkout, ReportNotPreviewed(checkout, reported, [reason]));
        }

        // prometheus-operator accepts some servers that this operator would refuse to run.
        var errors = oldOutput
            .ServerErrors.Concat(newOutput.ServerErrors)
            .Select(error => $"cannot compare {error.Field}: {error.Message}");
        var gaps = ListGaps(checkout, release).Select(gap => $"{release.Source} {gap}");
        var report = ReportNotPreviewed(checkout, reported, [.. errors.Take(1), .. gaps]);
        return (
            extended,
            report with
            {
                HasUnreadRules = report.HasUnreadRules || release.HasGuessedValues,
                Findings = [.. newOutput.Errors],
            }
        );
    }

    /// <summary>Lists the changes of a rendered release that its output does not show.</summary>
    private IEnumerable<string> ListGaps(RenderedChange checkout, ReleaseChange release)
    {
        if (release.MayRenderAlerts && release.NotChecked.Contains(ReleaseChange.UnreadValuesChange))
        {
            yield return "has changed values that are secret or not in Git. Review them yourself";
        }

        if (release.UnreadTemplates is [_, ..] templates)
        {
            yield return $"has unknown values that may enable the changed rules in {AlertingText.FormatList(templates)}. Review them";
        }

        var names = new NestedReleases(checkout, allReleases)
            .ListUnread(release)
            .Select(item => DisplayText.EscapeAndShorten($"{item}", 100))
            .ToList();
        if (names.Count > 0)
        {
            yield return $"changes {AlertingText.FormatList(names)}, whose output was not compared. Compare it with --base-folder";
        }
    }

    /// <summary>Failures that differ only in a URL share a line, which lists all of their URLs.</summary>
    private static IEnumerable<CheckoutReport> ReportRenderFailures(RenderedChange checkout) =>
        from release in checkout.Releases
        where !release.IsRendered()
        orderby release.MayInstallServers descending
        group release by (UrlRegex().Replace(DescribeFailure(release), "", count: 1), IsQuiet: IsImplausible(checkout, release)) into alike
        let names = AlertingText.FormatList([.. alike.Select(release => release.Source)])
        let urls = string.Join(", ", alike.Select(release => UrlRegex().Match(DescribeFailure(release)).Value).Distinct())
        let failure = UrlRegex().Replace(DescribeFailure(alike.First()), _ => urls, count: 1)
        let report = ReportNotPreviewed(checkout, alike, [$"cannot render {names}{failure}"])
        select report with
        {
            Implausible = alike.Key.IsQuiet ? [.. report.NotPreviewed] : [],
        };

    private static bool IsImplausible(RenderedChange checkout, ReleaseChange release) =>
        release is { IsUnreadApplication: true, HidesReleases: false } and not { IsEnabled: true, IsFixable: true }
        && !ChartOrigins.MayBePrivate(release.ChartUrl, checkout)
        && !AlertingText.MentionsMonitoring($"{release.Chart} {release.Source} {release.Location.Path}");

    private static string DescribeFailure(ReleaseChange release) =>
        release.After is null ? $": {release.AfterFailure}" : $" at the base commit: {release.BeforeFailure}";

    private static CheckoutReport ReportNotPreviewed(RenderedChange checkout, IEnumerable<ReleaseChange> releases, string[] reasons)
    {
        var paths = releases.SelectMany(release => checkout.GitChanges.Where(release.Reads).Prepend(release.Location.Path));
        var changes = reasons.SelectMany(_ => paths, (reason, path) => (path, reason)).ToList();
        return new() { NotPreviewed = [.. changes], HasUnreadRules = changes.Count > 0 };
    }

    private static string? FindDuplicate(CheckoutVersion version)
    {
        var resourceNames = version.Manifests.Resources.Select(resource =>
            (Name: $"{resource.Key}", Environment: DeploymentEnvironment.Of(resource))
        );
        var names = resourceNames.Concat(
            version.RenderedFiles.Select(file => (file.Origin!.Name, Environment: DeploymentEnvironment.Unnamed))
        );
        var environmentsByName = names.ToLookup(name => name.Name, name => name.Environment);
        return environmentsByName
            .FirstOrDefault(group => group.Count() > Math.Max(1, group.Except([DeploymentEnvironment.Unnamed]).Count()))
            ?.Key;
    }

    private Output ReadOutput(ReleaseChange release, ChartRendering rendering, ChartRendering otherRendering)
    {
        var location = release.Location;
        var origin = new ManifestOrigin(location, new(release.Inputs)) { Environment = release.Environment };
        var otherObjectsByKey = otherRendering.Objects.ToLookup(item => item.Key);
        var output = new Output([], [], []);
        foreach (var item in rendering.Objects.DistinctBy(item => (item.Key, item.Root)))
        {
            var isChanged = !otherObjectsByKey[item.Key].Any(otherItem => ListTexts(otherItem).SequenceEqual(ListTexts(item)));
            if (FindComparedKind(item) is not { } kind)
            {
                output.Files.AddRange(ListAlertingFiles(item, release, isChanged));
                continue;
            }

            // The user did not write this manifest, so neither its warnings nor its old errors matter.
            var state = new ManifestReader([kind]).Read([item.ToManifest(location)]);
            var errors = state.Findings.Where(finding => isChanged && finding.Severity == FindingSeverity.Error);
            errors = errors.Select(error => error with { Field = $"{item} {error.Field}".TrimEnd() });
            (item.Kind is "Prometheus" or "Alertmanager" ? output.ServerErrors : output.Errors).AddRange(errors);
            output.Servers.AddRange(state.Manifests.Select(server => server with { Origin = origin }));
            output.Resources.AddRange(state.Resources.Select(resource => resource with { Origin = origin }));
        }

        return output;
    }

    private ManifestKind? FindComparedKind(ChartObject item) =>
        item.ApiVersion.StartsWith("monitoring.coreos.com/", StringComparison.Ordinal) && item.Kind is not "PrometheusAgent"
            ? kinds.FirstOrDefault(kind => kind.Name == item.Kind && kind.ApiVersion == item.ApiVersion)
            : null;

    private static IEnumerable<CheckoutFile> ListAlertingFiles(ChartObject item, ReleaseChange release, bool isChanged)
    {
        if (item.Kind is "HelmRelease" or "Application")
        {
            // The values in a nested release belong to that release's own output.
            yield break;
        }

        foreach (var (key, text) in ListTexts(item))
        {
            if (AlertingText.HasAlerting(text) || AlertingText.HasScrapeSettings(text) || ServerFileRegex().IsMatch(key))
            {
                var name = DisplayText.EscapeInvisible($"{item} ({key})") + release.Environment.Suffix;
                yield return new(release.Location.Path, text) { Origin = new(name, release.Location, item.Kind == "Secret", isChanged) };
            }
        }
    }

    /// <summary>Lists the files in a ConfigMap or a Secret, or else the spec. The kind prevents a replay of another tool's rules.</summary>
    private static IEnumerable<(string Key, string Text)> ListTexts(ChartObject item)
    {
        if (item.Root["spec"].Exists)
        {
            return [("spec", $$"""{"kind": {{item.Root["kind"]}}, "spec": {{item.Root["spec"]}}}""")];
        }

        return ObjectChange.ReadData(item).OrderBy(entry => entry.Key, StringComparer.Ordinal).Select(entry => (entry.Key, entry.Value));
    }

    [GeneratedRegex(@"\w+://\S*[\w/]")]
    private static partial Regex UrlRegex();

    [GeneratedRegex(@"\Aalertmanager\.ya?ml\z|\Aadditional-alert")]
    private static partial Regex ServerFileRegex();

    private sealed record Output(List<ClusterManifest> Resources, List<CheckoutFile> Files, List<Finding> Errors)
    {
        public List<ClusterManifest> Servers { get; } = [];

        public List<Finding> ServerErrors { get; } = [];

        public CheckoutVersion AddTo(CheckoutVersion version)
        {
            var state = version.Manifests;
            state = state with { Manifests = state.Manifests.AddRange(Servers), Resources = state.Resources.AddRange(Resources) };
            return version with { Manifests = state, RenderedFiles = version.RenderedFiles.AddRange(Files) };
        }
    }
}
