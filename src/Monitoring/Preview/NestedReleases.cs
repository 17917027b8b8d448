using GitOpsOperator.Specs.Charts;
using GitOpsOperator.Specs.Checkouts;

namespace GitOpsOperator.Monitoring.Preview;

/// <summary>Finds the Flux and Argo CD objects in a chart's output that change, but whose own output was not compared.</summary>
internal sealed class NestedReleases(RenderedChange checkout, IReadOnlyList<ReleaseChange> allReleases)
{
    private static readonly string[] Fields =
        "source sources generators template chart chartRef values valuesFrom url ref path patches postBuild".Split(' ');

    public static bool Installs(ChartObject item) => item.Kind is "HelmRelease" or "Kustomization" or "Application" or "ApplicationSet";

    public IEnumerable<ChartObject> ListUnread(ReleaseChange release)
    {
        var references = string.Concat(release.After!.Objects.Where(Installs).Select(item => $"{item.Root["spec"]}"));
        bool IsInput(ChartObject item) =>
            item.Kind is "ConfigMap" or "Secret" or "HelmChart" or "OCIRepository"
            && references.Contains($"\"{item.Name}\"", StringComparison.Ordinal);

        return from change in ObjectChange.List([release])
            where (Installs(change.Latest) || IsInput(change.Latest)) && !IsFollowed(release, change.Latest) && MayAffectAlerts(change)
            select change.Latest;
    }

    private bool IsFollowed(ReleaseChange parent, ChartObject item) =>
        item.Kind is "Application" or "ApplicationSet"
        && allReleases.Any(release =>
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
        var folders = file
            .Roots.SelectMany(CheckoutFile.ListNodes)
            .Select(node => node.FindText("path")?.Trim('.', '/'))
            .OfType<string>()
            .ToList();
        var keptFiles = checkout.After.Files.Values.Where(item =>
            !checkout.IsChanged(item.Path) && folders.Exists(folder => item.Path.StartsWith(folder, StringComparison.Ordinal))
        );
        return folders.Count == 0
            || AlertingText.MentionsMonitoring(file.Text)
            || keptFiles.Any(item => AlertingText.MentionsMonitoring(item.Text));
    }

    /// <summary>Omits the settings that decide only how the objects are applied.</summary>
    private static CheckoutFile ToFile(ChartObject item)
    {
        var fields = item.Root["spec"]
            .Fields.Where(field => Fields.Contains(field.Key))
            .Concat(item.Root["data"].Fields)
            .Concat(item.Root["stringData"].Fields);
        return new($"{item.Name}.json", $"{{{string.Join(", ", fields.Select(field => $"\"{field.Key}\": {field.Value}"))}}}");
    }
}
