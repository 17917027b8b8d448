using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Specs;
using k8s.Models;

namespace GitOpsOperator.Reconcile.References;

/// <summary>
/// Watches selectable objects while a domain needs them. If Kubernetes cannot be reached, the last known objects stay selected, and nothing
/// new is rendered.
/// </summary>
public sealed class ClusterObjects : ISelectableObjects
{
    /// <summary>
    /// No limits for all objects together, since the API server has its own. An object that exceeds the limits for one document is left
    /// out.
    /// </summary>
    private static readonly ReadingLimits Limits = new() { Files = int.MaxValue, TotalBytes = long.MaxValue };

    private readonly Lock _lock = new();
    private readonly ChangeSignal _changes = new();
    private readonly DocumentReader _reader;

    /// <summary>The text of each object, shared by all instances that watch the same kind.</summary>
    private static readonly ConditionalWeakTable<CustomObject, SourceFile> Files = [];

    /// <summary>Objects that arrived with a changed status only.</summary>
    private static readonly ConditionalWeakTable<CustomObject, SourceFile> Unchanged = [];

    private readonly CachedKind<V1Namespace>? _namespaces;
    private readonly ImmutableArray<CachedKind<CustomObject>> _kinds;
    private readonly CachedKinds _all;
    private readonly CachedKinds _onlyNamespaces;
    private (long Count, SelectableObjects Objects)? _known;

    /// <param name="kinds">The watched kinds with their plural names in URLs. If there are none, only namespaces are watched.</param>
    /// <param name="changed">Called from any thread when something has changed.</param>
    public ClusterObjects(KubernetesCache cache, ImmutableArray<(DocumentKind Kind, string Plural)> kinds, Action changed)
    {
        WatchesObjects = !kinds.IsEmpty;
        _reader = new(kinds.Select(kind => kind.Kind), Limits);
        _namespaces = cache.IsNamespaced
            ? null
            : cache.RequestOnDemand<V1Namespace>(
                ApiResources.Namespaces,
                item =>
                    new()
                    {
                        Metadata = new()
                        {
                            Name = item.Metadata.Name,
                            Labels = item.Metadata.Labels,
                            ResourceVersion = item.Metadata.ResourceVersion,
                        },
                    },
                _ => Changed(),
                metadataOnly: true
            );
        _kinds =
        [
            .. kinds.Select(kind =>
                cache.RequestOnDemand<CustomObject>(
                    ApiResources.Custom(kind.Kind.Name, kind.Kind.ApiGroup, kind.Kind.Version, kind.Plural),
                    item => Keep(kind.Kind, item),
                    item =>
                    {
                        // A deleted object counts as changed, whatever was new in its last version.
                        if (!Unchanged.TryGetValue(item, out _) || Find(kind.Kind.Name, item) != item)
                        {
                            Changed();
                        }
                    }
                )
            ),
        ];
        ICachedKind[] namespaces = _namespaces is null ? [] : [_namespaces];
        _all = cache.Together([.. namespaces, .. _kinds]);
        _onlyNamespaces = cache.Together(namespaces);

        void Changed()
        {
            _changes.Notify();
            changed();
        }
    }

    public bool WatchesObjects { get; }

    public bool KnowsNamespaces => _namespaces is not null;

    /// <summary>The part of the objects that is too old to decide on. Null if all of them are fresh.</summary>
    public ViewAge? Stale => _all.Stale;

    /// <summary>Watches what a document may select from, until the result is disposed of.</summary>
    /// <param name="takesFromCluster">The document's setting. Null if it has none.</param>
    public IDisposable Watch(bool? takesFromCluster) =>
        new Holds([
            .. _namespaces is null ? (IDisposable[])[] : [_namespaces.Watch()],
            .. TakesObjects(takesFromCluster) ? _kinds.Select(kind => kind.Watch()) : [],
        ]);

    /// <summary>Waits until the objects for a document are known.</summary>
    /// <exception cref="StaleViewException">The objects are unknown or too old to decide on.</exception>
    public Task WaitFreshAsync(bool? takesFromCluster, CancellationToken cancellationToken) =>
        (TakesObjects(takesFromCluster) ? _all : _onlyNamespaces).WaitFreshAsync(cancellationToken);

    public SelectableObjects Now
    {
        get
        {
            lock (_lock)
            {
                // The count is taken before reading, so that later changes are read again.
                var count = _changes.Count;
                if (_known?.Count != count)
                {
                    _known = (count, Read());
                }

                return _known.Value.Objects;
            }
        }
    }

    /// <summary>All watched objects with the name of their kind, with metadata and status only.</summary>
    public IEnumerable<(string Kind, CustomObject Item)> Items =>
        _kinds.SelectMany(kind => kind.Objects.Values.Select(item => (kind.Kind, item)));

    private CustomObject? Find(string kind, CustomObject item) =>
        _kinds.FirstOrDefault(known => known.Kind == kind)?.Find(item.Metadata.NamespaceProperty, item.Metadata.Name);

    private bool TakesObjects(bool? takesFromCluster) => WatchesObjects && takesFromCluster != false;

    private SelectableObjects Read()
    {
        var read = _reader.Read([
            .. _kinds
                .SelectMany(kind => kind.Objects.Values)
                .Select(item =>
                    Files.TryGetValue(item, out var file)
                        ? file
                        : throw new InvalidOperationException("An object was kept without its text")
                ),
        ]);
        return new(
            read.Parts,
            read.Findings,
            (_namespaces?.Objects.Values ?? []).ToImmutableDictionary(
                item => item.Metadata.Name,
                IReadOnlyDictionary<string, string> (item) =>
                    new Dictionary<string, string>(item.Labels() ?? new Dictionary<string, string>())
            )
        );
    }

    /// <summary>Keeps the object's text, which is all that is used. A change of the status reuses the text.</summary>
    private CustomObject Keep(DocumentKind kind, CustomObject item)
    {
        var metadata = item.Metadata;
        var kept = new CustomObject
        {
            Metadata = new()
            {
                Name = metadata.Name,
                NamespaceProperty = metadata.NamespaceProperty,
                ResourceVersion = metadata.ResourceVersion,
                Uid = metadata.Uid,
                Generation = metadata.Generation,
            },
            Status = item.Status,
        };
        var text = CustomObjectYaml.Write(kind, item);
        if (Find(kind.Name, item) is { } shown && Files.TryGetValue(shown, out var known) && known.Content.Span.SequenceEqual(text.Span))
        {
            Files.Add(kept, known);
            Unchanged.Add(kept, known);
            return kept;
        }

        Files.Add(
            kept,
            new(
                SelectableObjects.PathOf(kind.Name, metadata.NamespaceProperty, metadata.Name),
                $"{metadata.Uid} {metadata.ResourceVersion}",
                text
            )
        );
        return kept;
    }

    private sealed class Holds(ImmutableArray<IDisposable> holds) : IDisposable
    {
        public void Dispose()
        {
            foreach (var hold in holds)
            {
                hold.Dispose();
            }
        }
    }
}
