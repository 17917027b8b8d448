using System.Text.Json.Nodes;
using GitOpsOperator.Preview.Checkouts;
using GitOpsOperator.Reconcile.Applied;
using GitOpsOperator.Specs.Charts;
using GitOpsOperator.Specs.Findings;

namespace GitOpsOperator.Monitoring.Preview;

/// <summary>Adds the output of the rendered releases to both versions of a checkout, in place of the inputs of those releases.</summary>
public sealed partial class RenderedReleases(
    ImmutableArray<ManifestKind> kinds,
    IReadOnlyList<ReleaseChange> allReleases,
    IgnoreList ignored
)
{
    public (CheckoutComparison Checkout, CheckoutReport Report) AddTo(CheckoutComparison checkout)
    {
        var ignoredReleases = allReleases.Where(release => !release.IsRendered() && ignored.Contains(release)).ToList();
        var unrelatedReleases = allReleases.Where(release => !release.IsRendered() && IsUnrelated(checkout, release)).ToList();
        var releases = allReleases.Except(ignoredReleases).Except(unrelatedReleases).ToList();
        var report = new CheckoutReport { HasAlertingFiles = allReleases.Count > 0 };
        report.IgnoredPaths.UnionWith(checkout.GitChanges.Where(path => ignoredReleases.Exists(release => release.Reads(path))));

        checkout = RemoveInputs(checkout, releases, [.. ignoredReleases, .. unrelatedReleases]);
        foreach (var release in releases.Where(release => release.IsRendered()).OrderBy(release => release.IsOutsidePath))
        {
            checkout = AddRelease(checkout, release, report);
        }

        ReportRenderFailures(checkout, releases, report);
        return (checkout with { Releases = releases }, report);
    }

    /// <summary>Returns true if a reviewer gains nothing from learning that the release was not rendered.</summary>
    private static bool IsUnrelated(CheckoutComparison checkout, ReleaseChange release)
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

    /// <summary>An ignored release counts as rendered without output, so its inputs are removed too.</summary>
    private static CheckoutComparison RemoveInputs(
        CheckoutComparison checkout,
        List<ReleaseChange> releases,
        List<ReleaseChange> ignoredReleases
    )
    {
        var emptyReleases = ignoredReleases.Select(release => release with { Before = ChartRendering.Empty, After = ChartRendering.Empty });
        var inputs = new ReleaseInputs([.. releases, .. emptyReleases]);
        return checkout with { Before = inputs.RemoveFrom(checkout.Before), After = inputs.RemoveFrom(checkout.After) };
    }

    /// <summary>Adds both renders of a release, unless one of their objects is already defined.</summary>
    private CheckoutComparison AddRelease(CheckoutComparison checkout, ReleaseChange release, CheckoutReport report)
    {
        var oldOutput = ReadOutput(release, release.Before!, otherRendering: release.After!);
        var newOutput = ReadOutput(release, release.After!, otherRendering: release.Before!);
        var extended = checkout with { Before = AddOutput(checkout.Before, oldOutput), After = AddOutput(checkout.After, newOutput) };
        ReleaseChange[] reportedReleases = ignored.Contains(release) ? [] : [release];
        if ((FindDuplicate(extended.Before) ?? FindDuplicate(extended.After)) is { } duplicate)
        {
            var reason = $"{release.Source} renders {duplicate}, which is defined twice. Select one environment or --argo-destination";
            ReportNotPreviewed(checkout, report, reportedReleases, reason);
            return checkout;
        }

        report.HasUnreadRules |= release.HasGuessedValues;
        report.Findings.AddRange(newOutput.Errors);

        // prometheus-operator accepts some servers that this operator would refuse to run.
        foreach (var error in oldOutput.ServerErrors.Concat(newOutput.ServerErrors).Take(1))
        {
            ReportNotPreviewed(checkout, report, reportedReleases, $"cannot compare {error.Field}: {error.Message}");
        }

        foreach (var gap in ListGaps(checkout, release))
        {
            ReportNotPreviewed(checkout, report, reportedReleases, $"{release.Source} {gap}");
        }

        return extended;
    }

    /// <summary>Lists the changes of a rendered release that its output does not show.</summary>
    private IEnumerable<string> ListGaps(CheckoutComparison checkout, ReleaseChange release)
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
    private static void ReportRenderFailures(CheckoutComparison checkout, List<ReleaseChange> releases, CheckoutReport report)
    {
        var failedReleases = releases.Where(release => !release.IsRendered()).OrderByDescending(release => release.MayInstallServers);
        var groups = failedReleases.GroupBy(release =>
            (Failure: UrlRegex().Replace(DescribeFailure(release), "", count: 1), IsImplausible: IsImplausible(checkout, release))
        );
        foreach (var group in groups)
        {
            var names = AlertingText.FormatList([.. group.Select(release => release.Source)]);
            var urls = string.Join(", ", group.Select(release => UrlRegex().Match(DescribeFailure(release)).Value).Distinct());
            var failure = UrlRegex().Replace(DescribeFailure(group.First()), _ => urls, count: 1);
            var reason = $"cannot render {names}{failure}";
            ReportNotPreviewed(checkout, report, group, reason);
            report.Implausible.UnionWith(report.NotPreviewed.Where(change => group.Key.IsImplausible && change.Reason == reason));
        }
    }

    private static bool IsImplausible(CheckoutComparison checkout, ReleaseChange release) =>
        release is { IsUnreadApplication: true, HidesReleases: false } and not { IsEnabled: true, IsFixable: true }
        && !ChartOrigins.MayBePrivate(release.ChartUrl, checkout)
        && !AlertingText.MentionsMonitoring($"{release.Chart} {release.Source} {release.Location.Path}");

    private static string DescribeFailure(ReleaseChange release) =>
        release.After is null ? $": {release.AfterFailure}" : $" at the base commit: {release.BeforeFailure}";

    private static void ReportNotPreviewed(
        CheckoutComparison checkout,
        CheckoutReport report,
        IEnumerable<ReleaseChange> releases,
        string reason
    )
    {
        foreach (var release in releases)
        {
            var paths = checkout.GitChanges.Where(release.Reads).Prepend(release.Location.Path);
            report.NotPreviewed.UnionWith(paths.Select(path => (path, reason)));
            report.HasUnreadRules = true;
        }
    }

    private static string? FindDuplicate(CheckoutVersion version)
    {
        var resourceNames = version.Manifests.Resources.Select(resource =>
            (Name: $"{resource.Key}", Environment: EnvironmentVariants.GetName(resource))
        );
        var names = resourceNames.Concat(version.RenderedFiles.Select(file => (file.Origin!.Name, Environment: "")));
        var environmentsByName = names.ToLookup(name => name.Name, name => name.Environment);
        return environmentsByName.FirstOrDefault(group => group.Count() > Math.Max(1, group.Except([""]).Count()))?.Key;
    }

    private static CheckoutVersion AddOutput(CheckoutVersion version, Output output) =>
        version with
        {
            Manifests = version.Manifests with
            {
                Manifests = version.Manifests.Manifests.AddRange(output.Servers),
                Resources = version.Manifests.Resources.AddRange(output.Resources),
            },
            RenderedFiles = version.RenderedFiles.AddRange(output.Files),
        };

    private Output ReadOutput(ReleaseChange release, ChartRendering rendering, ChartRendering otherRendering)
    {
        var location = release.Location;
        var origin = new ManifestOrigin(location, new([])) { Environment = release.Environment };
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
            var state = ParseResource(kind, item);
            var errors = state.Findings.Where(finding => isChanged && finding.Severity == FindingSeverity.Error);
            errors = errors.Select(error => error with { Location = location, Field = $"{item} {error.Field}".TrimEnd() });
            (item.Kind is "Prometheus" or "Alertmanager" ? output.ServerErrors : output.Errors).AddRange(errors);
            output.Servers.AddRange(state.Manifests.Select(server => server with { Location = location, Origin = origin }));
            output.Resources.AddRange(state.Resources.Select(resource => resource with { Location = location, Origin = origin }));
        }

        return output;
    }

    private ManifestKind? FindComparedKind(ChartObject item) =>
        item.ApiVersion.StartsWith("monitoring.coreos.com/", StringComparison.Ordinal) && item.Kind is not "PrometheusAgent"
            ? kinds.FirstOrDefault(kind => kind.Name == item.Kind && kind.ApiVersion == item.ApiVersion)
            : null;

    private static DesiredState ParseResource(ManifestKind kind, ChartObject item)
    {
        var resource = new CustomObject
        {
            Metadata = new()
            {
                Name = item.Name,
                NamespaceProperty = item.Namespace,
                Labels = ObjectChange.ReadStrings(item.Root["metadata"]["labels"]),
            },
            Spec = item.Root["spec"].IsMapping ? JsonNode.Parse($"{item.Root["spec"]}")!.AsObject() : [],
        };
        return new ManifestReader([kind]).Read([new("object.yaml", BlobId: "", CustomObjectYaml.Write(kind, resource))]);
    }

    private static IEnumerable<CheckoutFile> ListAlertingFiles(ChartObject item, ReleaseChange release, bool isChanged)
    {
        if (ReleaseInputs.DefinesRelease(item.Kind))
        {
            // The values in a nested release belong to that release's own output.
            yield break;
        }

        foreach (var (key, text) in ListTexts(item))
        {
            if (AlertingText.HasAlerting(text) || AlertingText.HasScrapeSettings(text) || ServerFileRegex().IsMatch(key))
            {
                var name = DisplayText.EscapeInvisible($"{item} ({key})") + (release.Environment is "" ? "" : $" in {release.Environment}");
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
    }
}
