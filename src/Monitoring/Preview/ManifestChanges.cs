using System.Text;
using GitOpsOperator.Preview;

namespace GitOpsOperator.Monitoring.Preview;

/// <summary>Accounts for the rendered manifests of a kind whose specs a reader compares.</summary>
public sealed class ManifestChanges(CheckoutComparison checkout, ManifestKind kind)
{
    /// <summary>These labels change with each release, so no selector can rely on them.</summary>
    private static readonly string[] VersionLabels = ["app.kubernetes.io/version", "helm.sh/chart", "chart"];

    public void Report()
    {
        foreach (var version in checkout.Versions)
        {
            MarkInputs(version);
        }

        checkout.Findings.AddRange([
            .. checkout.After.Manifests.Findings.Where(IsRelevant).Where(IsCausedByChange).Except(checkout.Findings),
        ]);
        ReportOldBuildError();
        ReportSelectionChanges();
    }

    private void MarkInputs(CheckoutVersion version)
    {
        var paths = ListManifests(version).SelectMany(manifest => (manifest.Origin?.Inputs.Paths ?? []).Add(manifest.Location.Path));
        foreach (var path in paths.Distinct())
        {
            checkout.HasAlertingFiles = true;
            version.Files.GetValueOrDefault(path)?.ComparedKinds.Add(kind.Name);
        }
    }

    private bool IsRelevant(Finding finding)
    {
        var isError = finding.Severity == FindingSeverity.Error;
        if (finding.Subject is { } subject)
        {
            return subject.Domain == kind.Domain && (isError || finding.Rule == ManifestRules.UnknownField.Id);
        }

        var text = checkout.After.Files.GetValueOrDefault(finding.Location.Path)?.Text ?? "";
        var mayDefineKind = text.Contains(kind.Name, StringComparison.Ordinal) && !AlertingText.IsTemplate(text);
        return isError && (mayDefineKind || finding == checkout.After.BuildError);
    }

    /// <summary>An old error matters if the manifest has changed, which a patch or a variable can also cause.</summary>
    private bool IsCausedByChange(Finding finding)
    {
        var isOld = checkout.Before.Manifests.Findings.Any(old =>
            (old.Location.Path, old.Rule, old.Subject) == (finding.Location.Path, finding.Rule, finding.Subject)
        );
        return !isOld || !ListTexts(checkout.Before).SequenceEqual(ListTexts(checkout.After));

        IEnumerable<string> ListTexts(CheckoutVersion version) =>
            from file in version.Rendered
            let text = Encoding.UTF8.GetString(file.Content.Span)
            where file.Path == finding.Location.Path || MayDefine(text, finding.Subject)
            select text;
    }

    private bool MayDefine(string text, ClusterKey? subject) =>
        subject is { } key
        && text.Contains(kind.Name, StringComparison.Ordinal)
        && text.Contains($"name: {key.Name}\n", StringComparison.Ordinal);

    private void ReportOldBuildError()
    {
        if (checkout.After.BuildError is not { } error || checkout.Findings.Contains(error))
        {
            return;
        }

        checkout.HasAlertingFiles = true;
        if (checkout.ChangedPaths.Any(path => !AlertingText.IsNeverDeployed(path)))
        {
            checkout.HasUnreadRules = true;
            checkout.AddNotPreviewed(
                error.Location.Path,
                $"no manifest was compared, because of an error on line {error.Location.Line}: {error.Message}"
            );
        }
    }

    private void ReportSelectionChanges()
    {
        var before = ListManifests(checkout.Before).ToList();
        var after = ListManifests(checkout.After).ToList();
        var removed = before.ExceptBy(after.Select(manifest => manifest.Key), manifest => manifest.Key).ToList();
        foreach (var manifest in after)
        {
            var former = before.Find(other => other.Key == manifest.Key) ?? removed.Find(other => IsSuccessor(manifest, other));
            if (former is not null && !HaveSameSelection(former, manifest))
            {
                var reason = $"the labels or the namespace of {manifest.Key} change. Check that the server selects it";
                checkout.AddNotPreviewed(manifest.Location.Path, reason);
            }
        }
    }

    private static bool IsSuccessor(ClusterManifest manifest, ClusterManifest removed) =>
        manifest.Key.Name == removed.Key.Name || manifest.DesiredFields.SequenceEqual(removed.DesiredFields);

    public static bool HaveSameSelection(ClusterManifest before, ClusterManifest after) =>
        before.Key.Namespace == after.Key.Namespace
        && before.Labels.RemoveRange(VersionLabels).SequenceEqual(after.Labels.RemoveRange(VersionLabels));

    private IEnumerable<ClusterManifest> ListManifests(CheckoutVersion version) =>
        version.Manifests.Resources.Where(resource => resource.Key.Domain == kind.Domain);
}
