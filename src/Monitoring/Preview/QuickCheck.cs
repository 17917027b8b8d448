using GitOpsOperator.Preview.Checkouts;

namespace GitOpsOperator.Monitoring.Preview;

/// <summary>Recognizes the ordinary commit that cannot affect alerts from its texts alone, without a build, a chart or a query.</summary>
public static partial class QuickCheck
{
    /// <param name="texts">The whole working copy, and the changed files at the base commit.</param>
    /// <param name="path">The previewed path. The full comparison reports a path that has nothing to do with alerting.</param>
    /// <returns>The changed files, or null if the checkout has to be rendered.</returns>
    public static CheckoutComparison? FindUnrelatedChange(CheckoutComparison texts, string path)
    {
        var folder = path is "" ? "" : $"{path}/";
        var files = texts.After.Files.Values.Where(file => $"{file.Path}/".StartsWith(folder, StringComparison.Ordinal));
        var isUnrelated =
            texts.GitChanges.Count > 0
            && texts.GitChanges.All(changed => IsUnrelated(texts, changed))
            && files.Any(file =>
                !AlertingText.IsNeverDeployed(file.Path)
                && (
                    AlertingText.MayDeployAlerting(file.Text)
                    || file.Text.Contains(".fluxcd.io/", StringComparison.Ordinal)
                    || AlertingText.HasRules(file.Text)
                )
            );
        var changedFiles = texts.After.Files.RemoveRange(texts.After.Files.Keys.Except(texts.GitChanges));
        return isUnrelated ? texts with { After = texts.After with { Files = changedFiles } } : null;
    }

    private static bool IsUnrelated(CheckoutComparison texts, string path)
    {
        if (AlertingText.IsNeverDeployed(path))
        {
            return !path.EndsWith("ignore", StringComparison.Ordinal);
        }

        var versions = texts.ListVersions(path).ToList();
        if (versions.Count == 0 || versions.Exists(file => !file.IsReadable))
        {
            return false;
        }

        var files = texts.After.Files.Values;
        if (ValueEdits.UpdateOnlyImages(versions))
        {
            return !files.Any(file => file.Text.Contains(".Values.image", StringComparison.Ordinal) && AlertingText.HasRules(file.Text));
        }

        if (texts.After.IsInChart(path) || versions.Exists(file => AlertingText.HasAlerting(file.Text)))
        {
            return false;
        }

        // Kustomize can copy a field of any manifest into a rule, and generate a ConfigMap from any file.
        var kustomizations = files.Where(file => file.Name.StartsWith("kustomization", StringComparison.OrdinalIgnoreCase));
        if (versions[0].HasYamlName)
        {
            var editsWorkloads = versions.Count == 2 && versions.TrueForAll(IsPlainManifest);
            return editsWorkloads
                && ValueEdits.ListLostDiscoveryFields(versions) is []
                && !kustomizations.Any(file => CopiesFieldsRegex().IsMatch(file.Text));
        }

        var installers = new Installers(texts);
        if (Installers.IsTerraform(versions[0]))
        {
            var usedValues = versions.ConvertAll(file => ValueEdits.ListValues(file).FindAll(installers.CreateUseTest(file)));
            return usedValues[0].SequenceEqual(usedValues.ElementAtOrDefault(1) ?? []);
        }

        return versions.TrueForAll(file => UnrelatedValues.IsSourceCode(file) && !installers.ReadData(file))
            && !kustomizations.Any(file => file.Text.Contains(versions[0].Name, StringComparison.Ordinal));
    }

    private static bool IsPlainManifest(CheckoutFile file) =>
        !file.SyntaxErrors.Any()
        && file.Roots.Any()
        && file.Roots.All(root =>
            PlainKindRegex().IsMatch(root.FindText("kind") ?? "")
            && !MonitoringWords.AreIn(root.FindField("metadata").FindText("name") ?? "")
        )
        && !file.Text.Contains("alertmanager", StringComparison.Ordinal);

    [GeneratedRegex(
        @"\A(?:Deployment|(?:Stateful|Daemon)Set|(?:Cron)?Job|Ingress|HTTPRoute|Certificate|PersistentVolume\w*|\w+Autoscaler)\z"
    )]
    private static partial Regex PlainKindRegex();

    [GeneratedRegex("^(?:replacements|vars):", RegexOptions.Multiline)]
    private static partial Regex CopiesFieldsRegex();
}
