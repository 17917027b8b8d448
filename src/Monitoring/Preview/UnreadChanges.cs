using GitOpsOperator.Preview.Checkouts;
using GitOpsOperator.Specs.Charts;

namespace GitOpsOperator.Monitoring.Preview;

/// <summary>Runs after the readers, and reports each change that they did not compare, unless it is proven unrelated.</summary>
public sealed class UnreadChanges
{
    private const string Fix = "Compare rendered manifests with --base-folder, or add --ignore-path if the file is unrelated";
    private const int MaxFieldLength = 120;

    private readonly CheckoutComparison _checkout;
    private readonly CheckoutReport _readerReport;
    private readonly List<CheckoutFile> _alertingFiles;
    private readonly FileMounts _mounts;
    private readonly UnrelatedValues _unrelatedValues;
    private readonly UnrelatedValues _implausibleValues;
    private readonly bool _hasUnreadRules;

    public UnreadChanges(CheckoutComparison checkout, CheckoutReport readerReport)
    {
        _checkout = checkout;
        _readerReport = readerReport;
        var files = checkout
            .Versions.SelectMany(version => version.Files.Values)
            .Where(file => !AlertingText.IsNeverDeployed(file.Path))
            .ToList();
        var unreadTextsByFile = files.Where(file => AlertingText.HasAlerting(file.Text)).ToDictionary(file => file, JoinAlertingValues);
        _alertingFiles = files.FindAll(file =>
            readerReport.HasComparedNodes(file) || unreadTextsByFile.GetValueOrDefault(file) is { Length: > 0 }
        );
        var unreadAlerting = string.Join('\n', unreadTextsByFile.Values);
        var allAlerting = string.Join('\n', unreadTextsByFile.Keys.Select(file => file.Text));
        _unrelatedValues = new(checkout, readerReport, unreadAlerting, allAlerting, new(checkout));
        _implausibleValues = new(checkout, readerReport, unreadAlerting, allAlerting, new(checkout) { RequiresEvidence = true });
        _hasUnreadRules = unreadTextsByFile.Any(unread => unread.Value.Length > 0 && AlertingText.HasRules(unread.Key.Text));

        var alertingPaths = _alertingFiles.Select(file => file.Path).Distinct().ToList();
        _mounts = new(alertingPaths.FindAll(ExistsInBothVersions), files.Select(file => file.Path).Except(alertingPaths));
    }

    public CheckoutReport CreateReport(IgnoreList ignored)
    {
        var mayDeployAlerting = _checkout.After.Files.Values.Any(file => AlertingText.MayDeployAlerting(file.Text));
        var report = new CheckoutReport { HasAlertingFiles = _alertingFiles.Count > 0 || mayDeployAlerting };
        report.IgnoredPaths.UnionWith(_checkout.ChangedPaths.Where(ignored.Contains));
        foreach (var path in _checkout.ChangedPaths.Where(path => !AlertingText.IsNeverDeployed(path) && !ignored.Contains(path)))
        {
            if (_checkout.Releases.Any(release => !release.IsRendered() && release.Reads(path)))
            {
                continue;
            }

            if ((FindNotPreviewedReason(path) ?? FindLostTarget(path)) is { } reason)
            {
                report.NotPreviewed.Add((path, reason));
                report.HasUnreadRules |= _hasUnreadRules || _checkout.After.MayBeUnbuiltInput(path);
                if (IsImplausible(path))
                {
                    report.Implausible.Add((path, reason));
                }
            }
        }

        foreach (var path in _checkout.After.Files.Keys.Where(EntersOrLeavesBuild))
        {
            report.NotPreviewed.Add((path, "a build starts or stops including this file"));
        }

        RecordUnreadRenderedFiles(report);
        return report;
    }

    /// <summary>A release can also render notification templates, Loki rules and the rules of other operators.</summary>
    private void RecordUnreadRenderedFiles(CheckoutReport report)
    {
        string JoinUnreadValues(CheckoutVersion version, string name) =>
            string.Concat(version.RenderedFiles.Where(file => file.Origin!.Name == name).Select(JoinAlertingValues));

        foreach (var file in _checkout.Versions.SelectMany(version => version.RenderedFiles).Where(file => file.Origin!.IsChanged))
        {
            var name = file.Origin!.Name;
            if (JoinUnreadValues(_checkout.Before, name) != JoinUnreadValues(_checkout.After, name))
            {
                report.NotPreviewed.Add((file.Path, $"the change to {name} can affect alerts, but the preview cannot evaluate it"));
                report.HasUnreadRules |= AlertingText.HasRules(file.Text);
            }
        }
    }

    private bool EntersOrLeavesBuild(string path)
    {
        if (!ExistsInBothVersions(path) || _checkout.Versions.Any(version => version.BuildError is not null))
        {
            return false;
        }

        var wasBuildInput = _checkout.Before.BuildInputs.Contains(path);
        var isBuildInput = _checkout.After.BuildInputs.Contains(path);
        return wasBuildInput != isBuildInput && CanAffectAlerts(path);
    }

    private bool CanAffectAlerts(string path) =>
        _alertingFiles.Exists(file => file.Path == path) || ListRelevantValues(_checkout.After, path, _unrelatedValues).Count > 0;

    private bool ExistsInBothVersions(string path) => _checkout.Versions.All(version => version.Files.ContainsKey(path));

    private string? FindNotPreviewedReason(string path)
    {
        var fileVersions = _checkout.ListVersions(path).ToList();
        if (fileVersions.Exists(file => !file.IsReadable))
        {
            var mayHoldRules = fileVersions[0].HasYamlName || Path.GetExtension(path) is "" or ".tgz" || MonitoringWords.AreIn(path);
            return mayHoldRules ? $"the preview cannot read submodules, symbolic links, or binary and very large files. {Fix}" : null;
        }

        if (
            fileVersions.TrueForAll(_readerReport.ComparedFiles.Contains)
            || ValueEdits.UpdateOnlyImages(fileVersions)
            || MovesWithItsBuild(fileVersions)
        )
        {
            return null;
        }

        var oldValues = ListRelevantValues(_checkout.Before, path, _unrelatedValues);
        var newValues = ListRelevantValues(_checkout.After, path, _unrelatedValues);
        if (oldValues.SequenceEqual(newValues))
        {
            return ChangesRulePlacement(fileVersions)
                ? "the object or key that holds the rules or routes changes. Check that the server still loads them"
                : null;
        }

        var changedValues = oldValues.Except(newValues).Concat(newValues.Except(oldValues));
        return $"{DescribeChange(fileVersions[0], changedValues)} can affect alerts, but {FindSkipReason(fileVersions[^1])}";
    }

    /// <summary>Returns true if a tool may read the file, but neither mentions monitoring or a private chart.</summary>
    private bool IsImplausible(string path)
    {
        var fileVersions = _checkout.ListVersions(path).ToList();
        if (MonitoringWords.AreIn(path) || path.Contains("rule", StringComparison.Ordinal) || FindLostTarget(path) is not null)
        {
            return false;
        }

        if (fileVersions.Exists(file => !file.IsReadable))
        {
            return !_checkout.Versions.Any(version => version.BuildInputs.Contains(path) || version.IsInChart(path));
        }

        // A new version of a chart can change the rules that the values next to it enable.
        var folder = path[..(path.LastIndexOf('/') + 1)];
        var valuesMentionMonitoring = _checkout.After.Files.Values.Any(file =>
            file.Path.StartsWith(folder, StringComparison.Ordinal) && AlertingText.HoldsVariables(file) && MonitoringWords.AreIn(file.Text)
        );
        var oldValues = ListRelevantValues(_checkout.Before, path, _implausibleValues);
        var newValues = ListRelevantValues(_checkout.After, path, _implausibleValues);
        var mayUsePrivateChart = fileVersions.SelectMany(ChartOrigins.ListUrls).Any(url => ChartOrigins.MayBePrivate(url, _checkout));
        return !valuesMentionMonitoring && !mayUsePrivateChart && oldValues.SequenceEqual(newValues) && !ChangesRulePlacement(fileVersions);
    }

    /// <summary>A renamed folder has the same output, if a build includes its files before and after.</summary>
    private bool MovesWithItsBuild(List<CheckoutFile> versions) =>
        versions is [var file]
        && _checkout.Versions.All(version =>
            version.Files.Values.Any(copy =>
                copy.OriginalText == file.OriginalText && version.BuildInputs.Contains(copy.Path) && !ExistsInBothVersions(copy.Path)
            )
        );

    /// <summary>A Service or a pod can leave a scrape job whose configuration stays the same.</summary>
    private string? FindLostTarget(string path)
    {
        ChartRendering ReadObjects(CheckoutVersion version) =>
            new(
                Version: "",
                [
                    .. version
                        .Files.Values.Where(file => file.HasYamlName && (file.Path == path || ServiceLinks.MayDefineMonitor(file.Text)))
                        .SelectMany(file => file.Roots)
                        .SelectMany(root => ChartObject.ListInDocument(root, "default")),
                ]
            );

        var fields = ValueEdits.ListLostDiscoveryFields([.. _checkout.ListVersions(path)]);
        return fields.Exists(name => name.Contains("prometheus.io/", StringComparison.Ordinal))
            ? "an annotation of prometheus.io changes. Check that Prometheus still finds the target"
            : (fields is [] ? [] : ServiceLinks.ListBroken(ReadObjects(_checkout.Before), ReadObjects(_checkout.After))).FirstOrDefault();
    }

    /// <summary>Files of an unknown purpose get the same text, so that they share a line.</summary>
    private static string DescribeChange(CheckoutFile file, IEnumerable<FileValue> changedValues)
    {
        var isManifest = file.Roots.Any(root => root.FindText("kind") is not null);
        var fields = changedValues.Where(value => value.Field.Length > 0 && (isManifest || value.IsAlerting)).Select(value => value.Field);
        var names = fields.Distinct().Select(field => DisplayText.EscapeAndShorten(field, MaxFieldLength)).ToList();
        return names.Count > 0 && file.HasYamlName ? $"the change to {AlertingText.FormatList(names)}" : "the change";
    }

    private bool ChangesRulePlacement(List<CheckoutFile> versions)
    {
        var placementsByVersion = versions.ConvertAll(file => new FileValues(file, _readerReport).ListComparedNodeLocations().ToHashSet());
        if (placementsByVersion is not [var oldPlacements, var newPlacements])
        {
            return false;
        }

        var losesPlacement = !oldPlacements.IsSubsetOf(newPlacements);
        var gainsPlacement = !newPlacements.IsSubsetOf(oldPlacements);
        return losesPlacement && gainsPlacement;
    }

    private string FindSkipReason(CheckoutFile file)
    {
        var skippedSource = _checkout.After.FindSkippedSource(file.Path);
        return file switch
        {
            _ when _readerReport.SkipReasons.TryGetValue(file, out var reason) => $"{reason}. {Fix}",
            _ when _checkout.After.BuildError is { } error => $"no manifest was built. Correct {error.Location}: {error.Message}",
            _ when AlertingText.IsTemplate(file.Text) => $"{AlertingText.TemplateReason} that belong to no release. {Fix}",
            _ when file is { HasYamlName: true, Name: not "Chart.yaml" } && _checkout.After.IsInChart(file.Path) =>
                "no rendered release uses these values. Set --helm and --helm-root-values, or add --ignore-path",
            _ when skippedSource is not null => $"no rendered source reads it. {Fix}. Possible cause: {skippedSource.Message}",
            _ when file.Roots.Any(root => root.FindText("kind") is "PrometheusRule" or "AlertmanagerConfig") =>
                "no rendered source includes this manifest. Add it to a kustomization, or preview its folder",
            _ => $"the preview cannot evaluate it. {Fix}",
        };
    }

    private List<FileValue> ListRelevantValues(CheckoutVersion version, string path, UnrelatedValues unrelatedValues)
    {
        if (!version.Files.TryGetValue(path, out var file))
        {
            return [];
        }

        var values =
            from document in new FileValues(file, _readerReport).ListDocuments()
            let isUnrelated = unrelatedValues.CreateTest(file, document.Key)
            from value in document
            where !isUnrelated(value) || _mounts.MountsAlertingFile(file, value)
            select value;
        return [.. values, .. _mounts.ListGeneratorSettings(file)];
    }

    private string JoinAlertingValues(CheckoutFile file) =>
        string.Join('\n', new FileValues(file, _readerReport).ListValues().Where(value => value.IsAlerting).Select(value => value.Text));
}
