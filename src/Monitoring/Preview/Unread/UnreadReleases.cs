using GitOpsOperator.Specs.Charts;
using GitOpsOperator.Specs.Checkouts;

namespace GitOpsOperator.Monitoring.Preview.Unread;

/// <summary>Reports the changes of releases that no output shows, and guesses which of them matter.</summary>
internal sealed partial class UnreadReleases(RenderedChange checkout, IgnoreList ignored)
{
    private static readonly string[] InstallerFields =
        "source sources generators template chart chartRef values valuesFrom url ref path patches postBuild".Split(' ');

    public IEnumerable<CheckoutReport> Report() =>
        checkout
            .Releases.Where(release => release.IsRendered())
            .Select(release => Skip([release], ListGaps(release).Select(gap => $"{release.Source} {gap}")))
            .Concat(ReportRenderFailures());

    /// <summary>Returns true if a reviewer gains nothing from learning that the release was not rendered.</summary>
    public bool IsOmitted(ReleaseChange release) => !release.IsRendered() && (ignored.Contains(release) || IsUnrelated(release));

    public CheckoutReport Skip(IEnumerable<ReleaseChange> releases, IEnumerable<string> reasons, bool needsReview = true)
    {
        ImmutableList<SkippedChange> changes =
        [
            .. from reason in reasons
            from release in releases
            where !ignored.Contains(release)
            from path in checkout.GitChanges.Where(release.Reads).Prepend(release.Location.Path)
            select new SkippedChange(path, reason, needsReview),
        ];
        return new() { NotPreviewed = changes, HasUnreadRules = !changes.IsEmpty };
    }

    /// <summary>
    /// Guesses from a URL whether a chart is private. A rule or a monitor needs CRDs that many clusters lack, so the public charts of
    /// applications omit both by default. A team's own charts often include them.
    /// </summary>
    public static bool MayBePrivate(string url, RenderedChange checkout)
    {
        var ownerNames = checkout.RemoteIdentities.SelectMany(remote => remote.Split('/')[..^1]).SelectMany(part => part.Split('.', '-'));
        return !PublicUrlRegex().IsMatch(url)
            || ownerNames.Any(name => name is { Length: > 3 } and not "github" && url.Contains(name, StringComparison.OrdinalIgnoreCase));
    }

    private bool IsUnrelated(ReleaseChange release)
    {
        var breaksRelease = release is { Before: not null, After: null, IsEnabled: true, IsFixable: true };
        if (breaksRelease || release.MayInstallServers || release.HidesReleases)
        {
            return false;
        }

        var edits = checkout.GitChanges.Where(release.Reads).Select(checkout.ListVersions).ToList();
        var isRepairWithoutAlerts =
            release.After is { Version: not "", Objects: var objects }
            && !objects.Any(item => Installs(item) || RenderedReleases.ListAlertingFiles(item, release, isChanged: true).Any())
            && !edits.Exists(ValueEdits.MentionMonitoring);
        return !release.MayRenderAlerts || isRepairWithoutAlerts || (edits.Count > 0 && edits.TrueForAll(ValueEdits.ChangeOnlyDeployment));
    }

    /// <summary>Failures that differ only in a URL share a line, which lists all of their URLs.</summary>
    private IEnumerable<CheckoutReport> ReportRenderFailures() =>
        from release in checkout.Releases
        where !release.IsRendered()
        orderby release.MayInstallServers descending
        group release by (UrlRegex().Replace(DescribeFailure(release), "", count: 1), NeedsReview: NeedsReview(release)) into alike
        let names = AlertingText.FormatList([.. alike.Select(release => release.Source)])
        let urls = string.Join(", ", alike.Select(release => UrlRegex().Match(DescribeFailure(release)).Value).Distinct())
        let failure = UrlRegex().Replace(DescribeFailure(alike.First()), _ => urls, count: 1)
        select Skip(alike, [$"cannot render {names}{failure}"], alike.Key.NeedsReview);

    private bool NeedsReview(ReleaseChange release) =>
        release is { IsUnreadApplication: false } or { HidesReleases: true } or { IsEnabled: true, IsFixable: true }
        || MayBePrivate(release.ChartUrl, checkout)
        || AlertingText.MentionsMonitoring($"{release.Chart} {release.Source} {release.Location.Path}");

    private static string DescribeFailure(ReleaseChange release) =>
        release.After is null ? $": {release.AfterFailure}" : $" at the base commit: {release.BeforeFailure}";

    /// <summary>Lists the changes of a rendered release that its output does not show.</summary>
    private IEnumerable<string> ListGaps(ReleaseChange release)
    {
        if (release.MayRenderAlerts && release.NotChecked.Contains(ReleaseChange.UnreadValuesChange))
        {
            yield return "has changed values that are secret or not in Git. Review them yourself";
        }

        if (release.UnreadTemplates is [_, ..] templates)
        {
            yield return $"has unknown values that may enable the changed rules in {AlertingText.FormatList(templates)}. Review them";
        }

        if (ListNestedChanges(release).ToList() is [_, ..] names)
        {
            yield return $"changes {AlertingText.FormatList(names)}, whose output was not compared. Compare it with --base-folder";
        }
    }

    /// <summary>Lists the Flux and Argo CD objects in a chart's output that change, but whose own output was not compared.</summary>
    private IEnumerable<string> ListNestedChanges(ReleaseChange release)
    {
        var references = string.Concat(release.After!.Objects.Where(Installs).Select(item => $"{item.Root["spec"]}"));
        bool IsInput(ChartObject item) =>
            item.Kind is "ConfigMap" or "Secret" or "HelmChart" or "OCIRepository"
            && references.Contains($"\"{item.Name}\"", StringComparison.Ordinal);

        return from change in ObjectChange.List([release])
            where (Installs(change.Latest) || IsInput(change.Latest)) && !IsFollowed(release, change.Latest) && MayAffectAlerts(change)
            select DisplayText.EscapeAndShorten($"{change.Latest}", 100);
    }

    private static bool Installs(ChartObject item) => item.Kind is "HelmRelease" or "Kustomization" or "Application" or "ApplicationSet";

    private bool IsFollowed(ReleaseChange parent, ChartObject item) =>
        item.Kind is "Application" or "ApplicationSet"
        && checkout.AllReleases.Any(release =>
            release != parent && (item.Kind == "Application" ? release.SourceName == item.Name : release.Reads(parent.Location.Path))
        );

    private bool MayAffectAlerts(ObjectChange change)
    {
        if (change is { Before: { } before, After: { } after })
        {
            CheckoutFile[] versions = [ToFile(before), ToFile(after)];
            return versions[0].Text != versions[1].Text && !ValueEdits.ChangeOnlyDeployment(versions);
        }

        // The manifests of a new or removed application are read as files. They hide a change only if they stay in the repository.
        var file = ToFile(change.Latest);
        var paths = file.Roots.SelectMany(CheckoutFile.ListNodes).Select(node => node.FindText("path")?.Trim('.', '/'));
        var folders = paths.OfType<string>().ToList();
        var keptFiles = checkout.After.Files.Values.Where(item => !checkout.IsChanged(item.Path) && folders.Exists(item.IsIn));
        return folders.Count == 0 || keptFiles.Prepend(file).Any(item => AlertingText.MentionsMonitoring(item.Text));
    }

    /// <summary>Omits the settings that decide only how the objects are applied.</summary>
    private static CheckoutFile ToFile(ChartObject item)
    {
        var settings = item.Root["spec"].Fields.Where(field => InstallerFields.Contains(field.Key));
        var fields = settings.Concat(item.Root["data"].Fields).Concat(item.Root["stringData"].Fields);
        return new($"{item.Name}.json", $"{{{string.Join(", ", fields.Select(field => $"\"{field.Key}\": {field.Value}"))}}}");
    }

    [GeneratedRegex(@"\w+://\S*[\w/]")]
    private static partial Regex UrlRegex();

    [GeneratedRegex(
        @"\Ahttps://(?!.*(?:artifactory|jfrog|nexus|harbor|chartmuseum|chartrepo|internal|/api/))"
            + @"|\A(?:oci://)?(?:ghcr\.io|(?:registry-1\.)?docker\.io|quay\.io|public\.ecr\.aws|registry\.k8s\.io)/"
    )]
    private static partial Regex PublicUrlRegex();
}
