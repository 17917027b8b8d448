using System.Text;
using GitOpsOperator.Specs.Checkouts;
using GitOpsOperator.Specs.Findings;

namespace GitOpsOperator.Monitoring.Preview;

/// <summary>Accounts for the rendered manifests of a kind whose specs a reader compares.</summary>
public sealed class ManifestChanges(RenderedChange checkout, ManifestKind kind)
{
    /// <summary>These labels change with each release, so no selector can rely on them.</summary>
    private static readonly string[] VersionLabels = ["app.kubernetes.io/version", "helm.sh/chart", "chart"];

    /// <param name="knowsSelectors">True if the reader applies the server's selectors to the labels of the manifests.</param>
    public CheckoutReport CreateReport(bool knowsSelectors) =>
        new()
        {
            HasAlertingFiles = checkout.Versions.SelectMany(ListManifests).Any() || checkout.After.BuildError is not null,
            Findings = [.. checkout.After.Manifests.Findings.Where(IsRelevantFinding).Where(IsCausedByChange)],
            NotPreviewed = [.. ListSelectionChanges(knowsSelectors)],
            ComparedKinds =
            [
                .. from version in checkout.Versions
                from path in ListManifests(version).SelectMany(ListFiles)
                where version.Files.ContainsKey(path)
                select (version.Files[path], kind.Name),
            ],
        };

    public static IEnumerable<string> ListFiles(ClusterManifest manifest) =>
        (manifest.Origin?.Inputs.Paths ?? []).Add(manifest.Location.Path);

    private bool IsRelevantFinding(Finding finding)
    {
        var isError = finding.Severity == FindingSeverity.Error;
        if (finding.Subject is { } subject)
        {
            var isErrorOrUnknownField = isError || finding.Rule == ManifestRules.UnknownField.Id;
            return subject.Domain == kind.Domain && isErrorOrUnknownField;
        }

        if (!isError)
        {
            return false;
        }

        var fileText = checkout.After.Files.GetValueOrDefault(finding.Location.Path)?.Text ?? "";
        var mayDefineKind = fileText.Contains(kind.Name, StringComparison.Ordinal) && !AlertingText.IsTemplate(fileText);
        return mayDefineKind || finding == checkout.After.BuildError;
    }

    /// <summary>An old error matters if the manifest has changed, which a patch or a variable can also cause.</summary>
    private bool IsCausedByChange(Finding finding) =>
        !checkout.Before.Manifests.Findings.Any(oldFinding => IsSameProblem(oldFinding, finding))
        || !ListRelatedFileTexts(checkout.Before, finding).SequenceEqual(ListRelatedFileTexts(checkout.After, finding));

    private static bool IsSameProblem(Finding first, Finding second) =>
        first.Location.Path == second.Location.Path && first.Rule == second.Rule && first.Subject == second.Subject;

    private IEnumerable<string> ListRelatedFileTexts(CheckoutVersion version, Finding finding) =>
        from file in version.Rendered
        let text = Encoding.UTF8.GetString(file.Content.Span)
        where file.Path == finding.Location.Path || MayDefineSubject(text, finding.Subject)
        select text;

    private bool MayDefineSubject(string text, ClusterKey? subject) =>
        subject is { } key
        && text.Contains(kind.Name, StringComparison.Ordinal)
        && text.Contains($"name: {key.Name}\n", StringComparison.Ordinal);

    private IEnumerable<(string Path, string Reason)> ListSelectionChanges(bool knowsSelectors)
    {
        var oldManifests = ListManifests(checkout.Before).ToLookup(manifest => manifest.Key);
        var newManifests = ListManifests(checkout.After).ToList();
        var removedManifests = ListManifests(checkout.Before).ExceptBy(newManifests.Select(item => item.Key), item => item.Key).ToList();
        foreach (var manifest in newManifests)
        {
            var predecessor = oldManifests[manifest.Key].FirstOrDefault();
            predecessor ??= removedManifests.Find(removedManifest => IsSuccessor(manifest, removedManifest));
            var isChecked = knowsSelectors && predecessor?.Key == manifest.Key;
            if (predecessor is not null && !isChecked && !HaveSameNamespaceAndLabels(predecessor, manifest))
            {
                yield return (
                    manifest.Location.Path,
                    $"the labels or the namespace of {manifest.Key} change. Check that the server selects it"
                );
            }
        }
    }

    private static bool IsSuccessor(ClusterManifest manifest, ClusterManifest removed) =>
        manifest.Key.Name == removed.Key.Name || manifest.DesiredFields.SequenceEqual(removed.DesiredFields);

    public static bool HaveSameNamespaceAndLabels(ClusterManifest before, ClusterManifest after) =>
        before.Key.Namespace == after.Key.Namespace && ListSelectableLabels(before).SequenceEqual(ListSelectableLabels(after));

    internal static ImmutableSortedDictionary<string, string> ListSelectableLabels(ClusterManifest manifest) =>
        manifest.Labels.RemoveRange(VersionLabels);

    private IEnumerable<ClusterManifest> ListManifests(CheckoutVersion version) =>
        version.Manifests.Resources.Where(resource => resource.Key.Domain == kind.Domain);
}
