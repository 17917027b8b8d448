using GitOpsOperator.Specs.Checkouts;

namespace GitOpsOperator.Monitoring.Preview.Unread;

/// <summary>Recognizes the ordinary commit that cannot affect alerts from its texts alone, without a build, a chart or a query.</summary>
public static class QuickCheck
{
    private static readonly string[] PlainKinds = (
        "Deployment StatefulSet DaemonSet Job CronJob Ingress HTTPRoute Certificate PersistentVolume PersistentVolumeClaim "
        + "HorizontalPodAutoscaler VerticalPodAutoscaler GrafanaDashboard"
    ).Split(' ');

    /// <param name="texts">The whole working copy, and the changed files at the base commit.</param>
    /// <param name="path">The previewed path. The full comparison reports a path that has nothing to do with alerting.</param>
    /// <returns>The changed files, or null if the checkout has to be rendered.</returns>
    public static RenderedChange? FindUnrelatedChange(RenderedChange texts, string path)
    {
        var unchangedFiles = texts.After.Files.RemoveRange(texts.GitChanges);
        var before = texts.Before with { Files = unchangedFiles.SetItems(texts.Before.Files) };
        var guess = new RelevanceGuess(texts with { Before = before }, new());
        var files = texts.After.Files.Values.Where(file => path is "" || file.Path == path || file.IsIn($"{path}/"));
        var isUnrelated = texts.GitChanges.All(changed => IsUnrelated(texts, guess, changed)) && files.Any(AlertingText.MayHoldAlerting);
        var after = texts.After with { Files = texts.After.Files.RemoveRange(unchangedFiles.Keys) };
        return isUnrelated && texts.GitChanges.Count > 0 ? texts with { After = after } : null;
    }

    private static bool IsUnrelated(RenderedChange texts, RelevanceGuess guess, string path)
    {
        var (versions, files) = (texts.ListVersions(path).ToList(), texts.After.Files.Values);
        return versions switch
        {
            _ when path.EndsWith(".html", StringComparison.Ordinal) && versions.Exists(IsEmailTemplate) => false,
            _ when AlertingText.IsNeverDeployed(path) => !path.EndsWith("ignore", StringComparison.Ordinal),
            _ when versions.Count == 0 || versions.Exists(file => !file.IsReadable) => false,
            _ when texts.After.Files.ContainsKey(path) && ValueEdits.ChangeOnlyDashboards(versions) => true,
            _ when ValueEdits.UpdateOnlyImages(versions) => !files.Any(file =>
                file.Text.Contains(".Values.image", StringComparison.Ordinal) && AlertingText.HasRules(file.Text)
            ),
            _ => !texts.After.IsInChart(path)
                && IsNoBuildInput(versions, string.Concat(files.Where(file => file.IsKustomization).Select(file => file.Text)))
                && guess.ListRelevantValues(texts.Before, path).SequenceEqual(guess.ListRelevantValues(texts.After, path)),
        };
    }

    /// <summary>Kustomize can copy a field of any manifest into a rule, and generate a ConfigMap from any file.</summary>
    private static bool IsNoBuildInput(List<CheckoutFile> versions, string kustomizations) =>
        versions[0].HasYamlName
            ? versions.Count == 2
                && versions.TrueForAll(IsPlainManifest)
                && ValueEdits.ListLostDiscoveryFields(versions) is []
                && !((string[])["replacements:", "vars:"]).Any(kustomizations.Contains)
            : (OpaqueText.IsTerraform(versions[0]) || versions.TrueForAll(OpaqueText.IsCode))
                && !kustomizations.Contains(versions[0].Name, StringComparison.Ordinal);

    private static bool IsEmailTemplate(CheckoutFile file) =>
        file.Text.Contains("define \"", StringComparison.Ordinal) && AlertingText.HasAlerting(file.Text);

    private static bool IsPlainManifest(CheckoutFile file) =>
        !file.SyntaxErrors.Any() && file.Roots.Any() && file.Roots.All(root => PlainKinds.Contains(root.FindText("kind")));
}
