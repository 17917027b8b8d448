using GitOpsOperator.Specs.Checkouts;

namespace GitOpsOperator.Monitoring.Preview;

/// <summary>Hides the documents that Helm has consumed, so that the preview neither reads their rules twice nor guesses at them.</summary>
/// <remarks>An omitted release counts as rendered without output.</remarks>
internal sealed partial class ReleaseInputs(RenderedChange change)
{
    public CheckoutVersion RemoveFrom(CheckoutVersion version)
    {
        var consumers = change.Releases.Where(release => release.IsRendered()).Concat(change.OmittedReleases);
        var consumedFiles = version.Files.Values.Where(file => consumers.Any(release => release.Reads(file.Path)));
        var remainingFiles = consumedFiles.Select(file =>
            file.IsKustomization ? RemoveCharts(file) : file.Without(root => IsTemplate(file) || IsConsumed(file, root))
        );
        return version with { Files = version.Files.SetItems(remainingFiles.ToDictionary(file => file.Path)) };
    }

    /// <summary>The remaining fields keep their line numbers.</summary>
    private static CheckoutFile RemoveCharts(CheckoutFile file) =>
        new(file.Path, ChartsRegex().Replace(file.Text, charts => new('\n', charts.ValueSpan.Count('\n')))) { IsInScope = file.IsInScope };

    private bool IsTemplate(CheckoutFile file) =>
        file.Path.Split("templates/") is [var chart, _, ..] && change.AllReleases.Any(release => release.Reads($"{chart}Chart.yaml"));

    /// <summary>The inputs can include a kustomization and all of its files, so a document must also look like an input of Helm.</summary>
    private bool IsConsumed(CheckoutFile file, YamlNode? root) =>
        root.FindText("kind") switch
        {
            _ when root.FindField("sops") is not null => false,
            "HelmRelease" or "Application" => !IsUnrenderedRelease(file, root),
            "ConfigMap" or "Secret" => HoldsOnlyValues(file, root!),
            null => AlertingText.HoldsVariables(file) || !IsServerFile(root),
            var kind => kind is "HelmRepository" or "OCIRepository" or "GitRepository" or "HelmChart",
        };

    private bool IsUnrenderedRelease(CheckoutFile file, YamlNode? root)
    {
        var nameSuffix = $"/{root.FindField("metadata").FindText("name")}";
        return change.Releases.Any(release =>
            !release.IsRendered() && release.Reads(file.Path) && release.Source.EndsWith(nameSuffix, StringComparison.Ordinal)
        );
    }

    /// <summary>Flux variables are not consumed, because other files can use them too.</summary>
    private static bool HoldsOnlyValues(CheckoutFile file, YamlNode root)
    {
        var files = CheckoutFile.ListNodes(root).OfType<YamlScalar>().Select(file.GetOrParseEmbeddedFile).OfType<CheckoutFile>().ToList();
        return files.Count > 0 && !files.SelectMany(item => item.Roots).Any(IsServerFile);
    }

    private static bool IsServerFile(YamlNode? root) =>
        ((string[])["groups", "rule_files", "scrape_configs"]).Any(key => root.FindField(key) is not null)
        || (root as YamlSequence)?.Items.Exists(job => job.FindField("job_name") is not null) == true
        || root.FindField("route").FindField("receiver") is not null;

    [GeneratedRegex(@"^helm(?:Charts|Globals):.*(?:\n(?:(?:[ #]|- ).*|\r?$))*", RegexOptions.Multiline)]
    private static partial Regex ChartsRegex();
}
