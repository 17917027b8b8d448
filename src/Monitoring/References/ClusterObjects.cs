using System.Runtime.CompilerServices;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Reconcile.References;
using k8s.Models;

namespace GitOpsOperator.Monitoring.References;

/// <summary>
/// Watches the Kubernetes objects that manifests can select, such as ServiceMonitors. The watch runs as long as any cluster needs the
/// objects. If the API server is unreachable, the last known objects remain selected, and the operator does not render a new configuration.
/// </summary>
public sealed class ClusterObjects : ISelectableObjects
{
    /// <summary>
    /// Disables the limits on the total number and size of objects, because the API server enforces its own limits. The operator still
    /// skips any object that exceeds the limits for a single manifest.
    /// </summary>
    private static readonly ReadingLimits Limits = new() { Files = int.MaxValue, TotalBytes = long.MaxValue };

    private readonly Lock _lock = new();
    private readonly ChangeSignal _changes = new();
    private readonly ManifestReader _reader;
    private readonly Dictionary<string, string> _domains;

    /// <summary>The YAML text of each object. All instances of this class that watch the same kind share the text.</summary>
    private static readonly ConditionalWeakTable<CustomObject, SourceFile> Files = [];

    /// <summary>The cached objects whose last update changed only their status.</summary>
    private static readonly ConditionalWeakTable<CustomObject, SourceFile> Unchanged = [];

    private readonly CachedKind<V1Namespace>? _namespaces;
    private readonly ImmutableArray<CachedKind<CustomObject>> _kinds;
    private readonly ImmutableArray<(string Kind, CustomObject Item)> _proposedItems;
    private readonly CachedKinds _allKinds;
    private readonly CachedKinds _onlyNamespaces;
    private (long Count, SelectableObjects Objects)? _snapshot;

    /// <param name="kinds">
    /// The kinds to watch, with the plural names that API URLs use. If the list is empty, only namespaces are watched.
    /// </param>
    /// <param name="onChanged">Called from any thread when a watched object changes.</param>
    public ClusterObjects(
        KubernetesCache cache,
        ImmutableArray<(ManifestKind Kind, string Plural)> kinds,
        Action onChanged,
        ProposedObjects? proposed = null
    )
    {
        WatchesObjects = !kinds.IsEmpty;
        _reader = new(kinds.Select(kind => kind.Kind), Limits);
        _domains = kinds.ToDictionary(kind => kind.Kind.Name, kind => kind.Kind.Domain);
        _namespaces = cache.IsNamespaced
            ? null
            : cache.RequestOnDemand<V1Namespace>(ApiResources.Namespaces, TrimNamespace, _ => NotifyChanged(), metadataOnly: true);
        _kinds =
        [
            .. kinds.Select(kind =>
                cache.RequestOnDemand<CustomObject>(
                    ApiResources.CreateCustom(kind.Kind.Name, kind.Kind.ApiGroup, kind.Kind.Version, kind.Plural),
                    item => CacheObject(kind.Kind, item),
                    item => NotifyUnlessStatusOnly(kind.Kind.Name, item)
                )
            ),
        ];
        _proposedItems =
        [
            .. from item in proposed?.Resources ?? []
            join kind in kinds.Select(entry => entry.Kind) on item.Kind equals kind.Name
            select (kind.Name, CacheObject(kind, item)),
        ];
        ICachedKind[] namespaces = _namespaces is null ? [] : [_namespaces];
        _allKinds = cache.GroupKinds([.. namespaces, .. _kinds]);
        _onlyNamespaces = cache.GroupKinds(namespaces);

        void NotifyUnlessStatusOnly(string kindName, CustomObject item)
        {
            // A deletion always counts as a change, even if the object's last update changed only its status.
            var isStatusOnly = Unchanged.TryGetValue(item, out _) && Find(kindName, item) == item;
            if (!isStatusOnly)
            {
                NotifyChanged();
            }
        }

        void NotifyChanged()
        {
            _changes.Notify();
            onChanged();
        }
    }

    public bool WatchesObjects { get; }

    public bool KnowsNamespaces => _namespaces is not null;

    /// <summary>Identifies the cached objects that are too stale for making decisions. Null if all objects are fresh.</summary>
    public ViewAge? Stale => _allKinds.Stale;

    /// <summary>Starts watching the objects that a manifest can select. Dispose of the result to stop watching.</summary>
    /// <param name="selectsFromCluster">
    /// True if the manifest selects objects from Kubernetes. Null if the manifest does not configure this behavior.
    /// </param>
    public IDisposable Watch(bool? selectsFromCluster)
    {
        IDisposable[] namespaceWatches = _namespaces is null ? [] : [_namespaces.Watch()];
        var objectWatches = SelectsObjects(selectsFromCluster) ? _kinds.Select(kind => kind.Watch()) : [];
        return new WatchHandles([.. namespaceWatches, .. objectWatches]);
    }

    /// <summary>Waits until the objects that a manifest can select are cached.</summary>
    /// <exception cref="StaleViewException">The objects have not been listed or are too stale for making decisions.</exception>
    public Task WaitFreshAsync(bool? selectsFromCluster, CancellationToken cancellationToken) =>
        (SelectsObjects(selectsFromCluster) ? _allKinds : _onlyNamespaces).WaitFreshAsync(cancellationToken);

    public SelectableObjects Current
    {
        get
        {
            lock (_lock)
            {
                // Read the change count before the objects, so that a concurrent change causes another read.
                var count = _changes.Count;
                if (_snapshot?.Count != count)
                {
                    _snapshot = (count, ReadSnapshot());
                }

                return _snapshot.Value.Objects;
            }
        }
    }

    /// <summary>All watched objects with their kind. Each object contains only its metadata and status.</summary>
    public IEnumerable<(string Kind, CustomObject Item)> Items =>
        _kinds.SelectMany(kind => kind.Objects.Values.Select(item => (kind.Kind, item)));

    private CustomObject? Find(string kind, CustomObject item) =>
        _kinds.FirstOrDefault(cachedKind => cachedKind.Kind == kind)?.Find(item.Metadata.NamespaceProperty, item.Metadata.Name);

    private bool SelectsObjects(bool? selectsFromCluster) => WatchesObjects && selectsFromCluster != false;

    private SelectableObjects ReadSnapshot()
    {
        var objects = _proposedItems.UnionBy(Items, GetKey).ToDictionary(entry => GetFile(entry.Item).Path);
        var state = _reader.Read([.. objects.Values.Select(entry => GetFile(entry.Item))]);

        // The reader cannot identify an object that exceeds a limit, so the subject of each finding is derived from its path.
        var findings = state
            .Findings.Select(finding => (Finding: finding, Object: objects.GetValueOrDefault(finding.Location.Path)))
            .Where(entry => entry.Object.Item is not null)
            .ToList();
        var namespaceLabels = (_namespaces?.Objects.Values ?? []).ToImmutableDictionary(
            item => item.Metadata.Name,
            IReadOnlyDictionary<string, string> (item) => CopyLabels(item.Metadata)
        );
        var invalidObjects = findings.Where(entry => entry.Finding.Severity == FindingSeverity.Error).Select(entry => entry.Object);
        return new(state.Resources, [.. findings.Select(entry => entry.Finding with { Subject = GetKey(entry.Object) })], namespaceLabels)
        {
            LabelsOfInvalid = invalidObjects
                .Distinct()
                .ToImmutableDictionary(GetKey, IReadOnlyDictionary<string, string> (entry) => CopyLabels(entry.Item.Metadata)),
        };
    }

    private ClusterKey GetKey((string Kind, CustomObject Item) entry) =>
        new(_domains[entry.Kind], entry.Item.Metadata.NamespaceProperty, entry.Item.Metadata.Name);

    private static V1Namespace TrimNamespace(V1Namespace item) =>
        new()
        {
            Metadata = new()
            {
                Name = item.Metadata.Name,
                Labels = item.Metadata.Labels,
                ResourceVersion = item.Metadata.ResourceVersion,
            },
        };

    private static SourceFile GetFile(CustomObject item) =>
        Files.TryGetValue(item, out var file) ? file : throw new InvalidOperationException("A cached object is missing its YAML text");

    private static ImmutableDictionary<string, string> CopyLabels(V1ObjectMeta metadata) =>
        metadata.Labels?.ToImmutableDictionary() ?? ImmutableDictionary<string, string>.Empty;

    /// <summary>
    /// Caches the object as YAML text and discards the parsed spec. If an update changed only the object's status, the previously cached
    /// text is reused.
    /// </summary>
    private CustomObject CacheObject(ManifestKind kind, CustomObject item)
    {
        var metadata = item.Metadata;
        var trimmedItem = new CustomObject
        {
            Metadata = new()
            {
                Name = metadata.Name,
                NamespaceProperty = metadata.NamespaceProperty,
                ResourceVersion = metadata.ResourceVersion,
                Uid = metadata.Uid,
                Generation = metadata.Generation,
                Labels = metadata.Labels,
            },
            Status = item.Status,
        };
        var text = CustomObjectYaml.Write(kind, item);
        if (
            Find(kind.Name, item) is { } cachedItem
            && Files.TryGetValue(cachedItem, out var cachedFile)
            && cachedFile.Content.Span.SequenceEqual(text.Span)
        )
        {
            Files.Add(trimmedItem, cachedFile);
            Unchanged.Add(trimmedItem, cachedFile);
            return trimmedItem;
        }

        var path = $"{kind.Name} {metadata.NamespaceProperty}/{metadata.Name}.yaml";
        Files.Add(trimmedItem, new(path, $"{metadata.Uid} {metadata.ResourceVersion}", text));
        return trimmedItem;
    }

    private sealed class WatchHandles(ImmutableArray<IDisposable> watches) : IDisposable
    {
        public void Dispose()
        {
            foreach (var watch in watches)
            {
                watch.Dispose();
            }
        }
    }
}
