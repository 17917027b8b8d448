using System.IO.Enumeration;
using GitOpsOperator.Monitoring.Preview;
using GitOpsOperator.Specs.Checkouts;

namespace GitOpsOperator.Domains.Alertmanager.Preview;

/// <summary>Finds the template files of a checkout. Their folders differ from those on the server, so only their names count.</summary>
/// <param name="amtoolPath">Null if the program is not installed.</param>
internal sealed class CheckoutTemplates(RenderedChange checkout, string? amtoolPath)
{
    private const string Reason = "a notification template changes. Test it with amtool template render";

    /// <summary>Reports each changed template file that no renderer uses.</summary>
    public CheckoutReport CreateReport(IEnumerable<string> patterns, List<CheckoutFile> renderedFiles)
    {
        var paths = checkout
            .Versions.SelectMany(version => ListFiles(version, patterns))
            .Select(file => file.Path)
            .Where(checkout.IsChanged);
        var unusedPaths = paths.Except(renderedFiles.Select(file => file.Path));
        return new()
        {
            ComparedFiles = [.. renderedFiles],
            NotPreviewed = [.. unusedPaths.Select(path => new SkippedChange(path, Reason))],
        };
    }

    public IEnumerable<CheckoutFile> ListChangedFiles(IEnumerable<string> patterns) =>
        ListFiles(checkout.After, patterns).Where(file => checkout.IsChanged(file.Path));

    /// <param name="rootBefore">The root of the base configuration, or null if it is unknown.</param>
    public (TemplateRenderer Before, TemplateRenderer After, List<CheckoutFile> Files) CreateRenderers(
        RouteNode? rootBefore,
        RouteNode? rootAfter
    )
    {
        var oldFiles = ListFiles(checkout.Before, rootBefore?.TemplatePatterns ?? []);
        var newFiles = ListFiles(checkout.After, rootAfter?.TemplatePatterns ?? []);
        return CanRender(oldFiles) && CanRender(newFiles)
            ? (CreateRenderer(oldFiles, rootBefore), CreateRenderer(newFiles, rootAfter), [.. oldFiles, .. newFiles])
            : (CreateRenderer([], root: null), CreateRenderer([], root: null), []);
    }

    /// <summary>Files with the same name belong to different environments, and Helm or Jinja must expand some files first.</summary>
    private static bool CanRender(List<CheckoutFile> files) =>
        files.DistinctBy(file => file.Name).Count() == files.Count && !files.Exists(file => AlertingText.IsTemplate(file.Text));

    private TemplateRenderer CreateRenderer(List<CheckoutFile> files, RouteNode? root) =>
        new(amtoolPath, files.ConvertAll(file => new TemplateFile(file.Name, file.Text)), TimeProvider.System)
        {
            HasAllFiles = root?.TemplatePatterns.All(pattern => files.Exists(file => Matches(pattern, file))) == true,
        };

    private static List<CheckoutFile> ListFiles(CheckoutVersion version, IEnumerable<string> patterns) =>
        [
            .. patterns
                .SelectMany(pattern => version.Files.Values.Where(file => Matches(pattern, file)))
                .Where(file => file.Text.Contains("define \"", StringComparison.Ordinal))
                .Distinct(),
        ];

    private static bool Matches(string pattern, CheckoutFile file) =>
        FileSystemName.MatchesSimpleExpression(Path.GetFileName(pattern), file.Name);
}
