using System.Buffers;
using System.Collections.Immutable;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Specs;
using k8s.Models;

namespace GitOpsOperator.Reconcile.References;

/// <summary>The objects in the cluster that selectors of documents can match, at one moment.</summary>
/// <param name="Objects">The valid objects.</param>
/// <param name="Findings">Findings in all objects, also in the invalid ones.</param>
/// <param name="NamespaceLabels">Labels of each namespace.</param>
public sealed record SelectableObjects(
    ImmutableArray<ClusterDocument> Objects,
    ImmutableArray<Finding> Findings,
    ImmutableDictionary<string, IReadOnlyDictionary<string, string>> NamespaceLabels
)
{
    /// <summary>The place of such an object, instead of a file and line.</summary>
    public const string Place = "in the cluster";

    public static readonly SelectableObjects None = new([], [], ImmutableDictionary<string, IReadOnlyDictionary<string, string>>.Empty);

    /// <summary>
    /// Returns those in namespaces that the document's repository may use. Whoever selects an object gets the Secrets that it names.
    /// </summary>
    public SelectableObjects For(ClusterDocument document) =>
        this with
        {
            Objects = [.. Objects.Where(item => document.Policy.Reaches(item.Key.Namespace))],
            Findings = [.. Findings.Where(finding => document.Policy.Reaches(NamespaceOf(finding)))],
        };

    /// <summary>The path under which an object is read. An object may be too broken to tell its namespace.</summary>
    internal static string PathOf(string kind, string @namespace, string name) => $"{kind} {@namespace}/{name}.yaml";

    private static string NamespaceOf(Finding finding) =>
        finding.Subject?.Namespace ?? finding.Location.Path.Split(' ', '/').ElementAtOrDefault(1) ?? "";
}

/// <summary>Provides <see cref="SelectableObjects"/>.</summary>
public interface ISelectableObjects
{
    /// <summary>Whether objects in the cluster are watched. If not, only documents in git can be selected.</summary>
    bool WatchesObjects { get; }

    /// <summary>Whether the labels of namespaces are known, not only their names.</summary>
    bool KnowsNamespaces => true;

    SelectableObjects Now { get; }
}

/// <summary>
/// Watches selectable objects while a domain needs them. If Kubernetes cannot be reached, the last known objects stay selected, and nothing
/// new is rendered.
/// </summary>
public sealed partial class ClusterObjects : ISelectableObjects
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
        var text = TextOf(kind, item);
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

    /// <summary>
    /// Returns the object as YAML. JSON is valid YAML, apart from escaped characters of more than 16 bits (YAML 1.2, section 5.7).
    /// </summary>
    private static ReadOnlyMemory<byte> TextOf(DocumentKind kind, CustomObject item)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(buffer, new() { Indented = true }))
        {
            json.WriteStartObject();
            json.WriteString("apiVersion", kind.ApiVersion);
            json.WriteString("kind", kind.Name);
            json.WriteStartObject("metadata");
            json.WriteString("name", item.Metadata.Name);
            json.WriteString("namespace", item.Metadata.NamespaceProperty);
            json.WriteStartObject("labels");
            foreach (var (label, value) in item.Metadata.Labels ?? new Dictionary<string, string>())
            {
                json.WriteString(label, value);
            }

            json.WriteEndObject();
            json.WriteEndObject();
            if (item.Spec is not null)
            {
                json.WritePropertyName("spec");
                item.Spec.WriteTo(json);
            }

            json.WriteEndObject();
        }

        var text = Encoding.UTF8.GetString(buffer.WrittenSpan);
        return Encoding.UTF8.GetBytes(
            Escape()
                .Replace(
                    text,
                    escape =>
                        escape.Groups["high"] is not { Success: true, Value: var high }
                            ? escape.Value
                            : string.Create(
                                CultureInfo.InvariantCulture,
                                $"\\U{char.ConvertToUtf32(Unit(high), Unit(escape.Groups["low"].Value)):X8}"
                            )
                )
        );

        static char Unit(string digits) => (char)int.Parse(digits, NumberStyles.HexNumber, CultureInfo.InvariantCulture);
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

    /// <summary>Matches every escape sequence, so that an escaped backslash is not read as the beginning of the next one.</summary>
    [GeneratedRegex(@"\\(?:u(?<high>[dD][89abAB][0-9a-fA-F]{2})\\u(?<low>[dD][c-fC-F][0-9a-fA-F]{2})|.)", RegexOptions.CultureInvariant)]
    private static partial Regex Escape();
}
