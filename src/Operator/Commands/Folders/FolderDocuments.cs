using System.Collections.Immutable;
using GitOpsOperator.Operator.Admission;
using GitOpsOperator.Operator.Clusters;
using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Operator.Outputs.Reports;
using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Specs;
using GitOpsOperator.Sync.Rendering;

namespace GitOpsOperator.Operator.Commands;

/// <summary>The manifests in a local folder, as the operator would read them after a commit.</summary>
/// <param name="Gone">The clusters whose manifests were removed from the folder.</param>
internal sealed record FolderDocuments(
    ImmutableArray<SourcedDocument> Documents,
    ImmutableArray<Finding> Findings,
    ImmutableArray<ClusterKey> Gone
)
{
    /// <summary>The folder's location in a configured repository, or null if the folder is not in a configured repository.</summary>
    public FolderLocation? Place { get; init; }

    /// <summary>The files that the operator would read.</summary>
    public ImmutableArray<SourceFile> Files { get; init; } = [];

    /// <param name="known">The running operator's cluster reports. Empty if the operator does not respond.</param>
    public static FolderDocuments Interpret(
        LocalFolder folder,
        OperatorConfiguration configuration,
        IReadOnlyCollection<ClusterReportDto> known
    )
    {
        var kinds = configuration
            .Repositories.SelectMany(repository => configuration.KindsOf(repository))
            .Union(configuration.Kinds)
            .ToImmutableArray();
        var defined = folder.Read(configuration, place: null).Interpret(new(kinds)).Documents;
        var place = FolderLocation.Find(folder.Path, configuration.Repositories, defined, known);
        if (place is null && configuration.Repositories.Any(repository => repository.Render == RenderMode.Plain))
        {
            // Retry without Kustomize. A Kustomize build can rename clusters, so the built names may not match running clusters that were
            // created from plain files.
            var plain = new LocalFolder(folder.Path, configuration.Modules, RenderMode.Plain).Read().Interpret(new(kinds)).Documents;
            place = FolderLocation.Find(folder.Path, configuration.Repositories, plain, known);
        }

        var (followed, outside) = Divide(folder.Read(configuration, place), place, kinds);
        var state = followed.Validate(kinds, configuration, place).State;
        var source = new DocumentSource(folder.Path, "the working folder") { Approvals = state.Approvals, IsDraft = true };
        return new(
            [.. state.Documents.Select(document => new SourcedDocument(document, SourceOf(document)))],
            [.. state.Findings, .. outside, .. IgnoredManifests.FindDisabled(followed.Files, configuration.Modules)],
            place is null ? [] : [.. FindGone(place, state, known)]
        )
        {
            Place = place,
            Files = followed.Files,
        };

        DocumentSource SourceOf(ClusterDocument document) =>
            place?.FindRepository(document.Entry.Path) is { } repository
                ? source with
                {
                    Mode = repository.Mode,
                    Note = new MaintenanceWindows(repository.Windows, TimeProvider.System).State(document.Key)?.Reason,
                }
                : source;
    }

    /// <summary>Filters out the files that the operator would not read, and returns a warning for each manifest in those files.</summary>
    /// <param name="place">The folder's location in the repository. If the location is unknown (null), no file is filtered out.</param>
    public static (LocalDocuments Followed, ImmutableArray<Finding> Outside) Divide(
        LocalDocuments read,
        FolderLocation? place,
        ImmutableArray<DocumentKind> kinds
    )
    {
        if (place is null || read.Files.All(file => place.IsFollowed(file.EntryPath)))
        {
            return (read, []);
        }

        var byPlace = read.Files.ToLookup(file => place.IsFollowed(file.EntryPath));
        return (read with { Files = [.. byPlace[true]] }, [.. IgnoredManifests.FindOutside([.. byPlace[false]], kinds, place)]);
    }

    private static IEnumerable<ClusterKey> FindGone(FolderLocation place, DesiredState state, IEnumerable<ClusterReportDto> known) =>
        from cluster in known
        where cluster.Revision is not null && cluster.Phase != nameof(ClusterPhase.Orphaned) && place.Has(cluster)
        let key = ClusterKey.TryParse(cluster.Cluster, out var parsed) ? parsed : (ClusterKey?)null
        where key is not null && state.IsWithdrawn(key.Value)
        select key.Value;
}
