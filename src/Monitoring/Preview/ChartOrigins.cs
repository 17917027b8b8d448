using GitOpsOperator.Specs.Checkouts;

namespace GitOpsOperator.Monitoring.Preview;

/// <summary>
/// Guesses from a URL whether a chart is private. A rule or a monitor needs CRDs that many clusters lack, so the public charts of
/// applications omit both by default. A team's own charts often include them.
/// </summary>
internal static partial class ChartOrigins
{
    public static bool MayBePrivate(string url, RenderedChange checkout)
    {
        var ownerNames = checkout.RemoteIdentities.SelectMany(remote => remote.Split('/')[..^1]).SelectMany(part => part.Split('.', '-'));
        return !PublicUrlRegex().IsMatch(url)
            || ownerNames.Any(name => name is { Length: > 3 } and not "github" && url.Contains(name, StringComparison.OrdinalIgnoreCase));
    }

    /// <summary>Lists the chart repositories in a file of Helmfile, Kustomize, Terraform or Fleet.</summary>
    public static IEnumerable<string> ListUrls(string text) =>
        text.Contains("chart", StringComparison.OrdinalIgnoreCase) ? UrlFieldRegex().Matches(text).Select(url => url.Groups[1].Value) : [];

    [GeneratedRegex(
        @"\Ahttps://(?!.*(?:artifactory|jfrog|nexus|harbor|chartmuseum|chartrepo|internal|/api/))"
            + @"|\A(?:oci://)?(?:ghcr\.io|(?:registry-1\.)?docker\.io|quay\.io|public\.ecr\.aws|registry\.k8s\.io)/"
    )]
    private static partial Regex PublicUrlRegex();

    /// <summary>Only Helmfile's <c>url:</c> can lack a scheme. In a script, <c>url=</c> usually assigns another variable.</summary>
    [GeneratedRegex("""\b(?:url *: *["']?|(?:url|repo|repository|chart) *[:=] *["']?(?=\w+://))([^\s"',}]+)""")]
    private static partial Regex UrlFieldRegex();
}
