using System.Collections.Immutable;
using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Specs;

/// <summary>
/// Parses the files of one Git revision into cluster manifests, validation errors and warnings. Invalid content never causes an exception.
/// Use one instance for each repository, because the reader caches unchanged files between reads.
/// </summary>
public sealed class DocumentReader
{
    private readonly ReadingLimits _limits;
    private readonly ImmutableArray<DocumentKind> _kinds;
    private readonly DocumentPolicy _policy;
    private readonly FileReader _files;

    // The cache holds only the files of the last read, so it does not grow with the repository's history.
    private ImmutableDictionary<(string Path, string BlobId), FileContent> _lastRead = ImmutableDictionary<
        (string Path, string BlobId),
        FileContent
    >.Empty;

    /// <param name="policy">The repository's policy, or null for the default policy.</param>
    public DocumentReader(IEnumerable<DocumentKind> kinds, ReadingLimits? limits = null, DocumentPolicy? policy = null)
    {
        _limits = limits ?? new();
        _kinds = [.. kinds];
        _policy = policy ?? DocumentPolicy.Everything;
        _files = new(_kinds, _limits);
    }

    public DocumentPolicy Policy => _policy;

    /// <summary>Returns whether the policy allows the kind and the namespace of a cluster.</summary>
    public bool MayDefine(ClusterKey cluster) =>
        _kinds.FirstOrDefault(kind => kind.Domain == cluster.Domain) is { } own && _policy.Allows(own.Name, cluster.Namespace);

    /// <summary>Returns the clusters that are defined in one file, including clusters whose manifests have errors.</summary>
    public IEnumerable<ClusterKey> ListClusters(SourceFile file) =>
        _files
            .Read(file)
            .Documents.Where(document => !document.IsRequest)
            .Select(document => document.Key)
            .OfType<ClusterKey>()
            .Where(key => _kinds.Any(kind => kind.DefinesCluster && kind.Domain == key.Domain));

    public static bool IsDocumentFile(string path) =>
        path.EndsWith(".yaml", StringComparison.OrdinalIgnoreCase) || path.EndsWith(".yml", StringComparison.OrdinalIgnoreCase);

    public static bool IsJsonFile(string path) => path.EndsWith(".json", StringComparison.OrdinalIgnoreCase);

    /// <param name="files">
    /// The files to read. A file without a YAML or JSON extension is skipped, unless the user or a kustomization refers to it explicitly.
    /// </param>
    /// <param name="refused">The paths of unreadable files and folders. These paths are not in <c>files</c>.</param>
    /// <param name="skipped">The paths in <c>refused</c> that do not count as errors, such as a symbolic link to a README.</param>
    public DesiredState Read(
        IReadOnlyCollection<SourceFile> files,
        IReadOnlyCollection<string>? refused = null,
        IReadOnlyCollection<string>? skipped = null,
        IReadingMeter? meter = null
    ) => Read(files, refused ?? [], skipped ?? [], meter, isKept: true);

    /// <summary>
    /// Reads a revision that is based on the last read revision, such as a pull request. This method uses the file cache but does not
    /// update the cache.
    /// </summary>
    /// <returns>The desired state. Its memory estimate covers only the files that were not cached.</returns>
    public DesiredState ReadBeside(
        IReadOnlyCollection<SourceFile> files,
        IReadOnlyCollection<string> refused,
        IReadOnlyCollection<string> skipped,
        IReadingMeter? meter
    ) => Read(files, refused, skipped, meter, isKept: false);

    private DesiredState Read(
        IReadOnlyCollection<SourceFile> files,
        IReadOnlyCollection<string> refused,
        IReadOnlyCollection<string> skipped,
        IReadingMeter? meter,
        bool isKept
    )
    {
        var yaml = files
            .Where(file => file.IsNamed || file.Rendering is not null || IsDocumentFile(file.Path) || IsJsonFile(file.Path))
            .OrderBy(file => file.Path, StringComparer.Ordinal)
            .ToArray();
        if (TooMuch(yaml) is { } refusal)
        {
            return new([], [refusal]);
        }

        var known = _lastRead;
        Action<long>? spend = meter is null ? null : meter.Spend;
        var contents = yaml.Select(file => (Key: (file.Path, file.BlobId), File: file))
            .Select(file => KeyValuePair.Create(file.Key, known.GetValueOrDefault(file.Key) ?? Judge(_files.Read(file.File, spend))))
            .ToArray();

        // If the last manifest in a file is invalid, the file may be truncated. Keep the resources that the file previously defined.
        string[] cut = [.. contents.Where(content => EndsInInvalidManifest(content.Value)).Select(content => content.Key.Path)];
        var state = Combine(
            DeliverySemantics.RemoveOverridden(yaml, [.. contents.Select(content => content.Value)]),
            findings => Unread(findings, refused, skipped, cut, yaml),
            meter
        );
        state = state with
        {
            Bytes = isKept
                ? state.Bytes + contents.Sum(content => content.Value.Bytes)
                : contents.Where(content => !known.ContainsKey(content.Key)).Sum(content => content.Value.Bytes),
        };
        meter?.Finish(state);
        if (isKept)
        {
            _lastRead = contents.Where(content => content.Key.BlobId.Length > 0).DistinctBy(content => content.Key).ToImmutableDictionary();
        }

        return state;
    }

    private static bool EndsInInvalidManifest(FileContent content) => content.Documents is [.., { Key: not null, Valid: null }];

    private static UnreadFiles Unread(
        IEnumerable<Finding> findings,
        IEnumerable<string> refused,
        IEnumerable<string> skipped,
        string[] cut,
        IEnumerable<SourceFile> files
    )
    {
        ImmutableSortedSet<string> unread =
        [
            .. findings.Where(finding => finding.IsOfUnknownDocument).Select(finding => finding.Location.Path),
            .. refused,
        ];
        return unread.IsEmpty && cut.Length == 0
            ? UnreadFiles.None
            : new(unread.Union(cut), [.. files.Select(file => file.Path)], [.. skipped, .. cut.Except(unread)]);
    }

    /// <summary>Adds policy violations to a file's findings. The result is cached until the file changes.</summary>
    private FileContent Judge(FileContent content) =>
        content with
        {
            Findings =
            [
                .. content.Findings,
                .. content
                    .Documents.Select(document => document.Valid)
                    .OfType<ClusterDocument>()
                    .SelectMany(document =>
                        _policy.Findings(document, Kind(document).Name).Concat(DeliverySemantics.WarnOfSkipAnnotations(document))
                    ),
            ],
        };

    private DesiredState Combine(FileContent[] contents, Func<IEnumerable<Finding>, UnreadFiles> unreadBy, IReadingMeter? meter)
    {
        var documents = contents.SelectMany(content => content.Documents).ToArray();
        var findings = contents.SelectMany(content => content.Findings).ToList();
        var defining = documents.Where(document => document is { Key: not null, IsRequest: false });
        foreach (var same in defining.GroupBy(document => document.Key!.Value))
        {
            // An invalid manifest also counts as a duplicate, because the author may have intended it to replace the valid manifest.
            var places = same.Select(document => document.Location).ToArray();
            var described = same.Select(Describe).ToArray();
            for (var i = 0; places.Length > 1 && i < places.Length; i++)
            {
                var others = string.Join(", ", described.Where((_, index) => index != i).Take(3));
                others += places.Length > 4 ? ", …" : "";
                findings.Add(
                    new(
                        FindingSeverity.Error,
                        places[i],
                        "metadata.name",
                        $"{same.Key} is also defined at {others}. All definitions are rejected until you remove the duplicates",
                        DocumentRules.DefinedTwice.Id,
                        same.Key
                    )
                );
            }
        }

        var held = findings.Where(finding => finding.Severity == FindingSeverity.Error).Select(finding => finding.Subject).ToHashSet();
        var valid = documents
            .Select(document => document.Valid)
            .OfType<ClusterDocument>()
            .Where(document => !held.Contains(document.Key))
            .OrderBy(document => document.Key)
            .ToArray();
        var bytes = 0L;
        var beside = valid.SelectMany(FindBeside).Concat(SharedNames.Find(valid)).ToArray();
        findings.AddRange(beside);
        held.UnionWith(beside.Where(finding => finding.Severity == FindingSeverity.Error).Select(finding => finding.Subject));
        valid = [.. valid.Where(document => !held.Contains(document.Key))];
        var broken = held.OfType<ClusterKey>().ToHashSet();
        var unread = unreadBy(findings);
        var parts = _kinds.Where(kind => !kind.DefinesCluster).Select(kind => kind.Domain).ToHashSet();
        return new(
            [.. valid.Where(document => !parts.Contains(document.Key.Domain)).Select(Assemble)],
            [
                .. WarningGroups
                    .Combine(findings)
                    .OrderBy(finding => finding.Location.Path, StringComparer.Ordinal)
                    .ThenBy(finding => finding.Location.Line)
                    .ThenBy(finding => finding.Location.Column)
                    .ThenBy(finding => finding.Rule, StringComparer.Ordinal),
            ]
        )
        {
            Parts = [.. valid.Where(document => parts.Contains(document.Key.Domain))],
            Bytes = bytes,
        };

        // FindBeside and Assemble compare each manifest with every other manifest, so they can use much more memory than parsing does.
        Finding[] FindBeside(ClusterDocument document)
        {
            Finding[] found = [.. Kind(document).FindingsBeside(document, valid)];
            Spend(found.Sum(MemoryEstimate.ForFinding));
            return found;
        }

        ClusterDocument Assemble(ClusterDocument document)
        {
            var whole = Kind(document).Assemble(document, valid, broken, unread) with { Policy = _policy, Origin = document.Origin };
            if (meter is not null && whole.PartFiles.Count() is > 0 and var candidates)
            {
                Spend((candidates * (long)IntPtr.Size) + MemoryEstimate.ForPaths(whole.Fields.Keys));
            }

            return whole;
        }

        void Spend(long more)
        {
            meter?.Spend(more);
            bytes += more;
        }
    }

    /// <summary>
    /// Describes where a duplicate manifest is defined and which file includes the manifest. Both facts are needed, because two Kustomize
    /// overlays can include the same base.
    /// </summary>
    private static string Describe(ReadDocument document) =>
        document.Valid?.Origin is { } origin ? $"{document.Location} (included by {origin.Entry.Path})" : $"{document.Location}";

    private DocumentKind Kind(ClusterDocument document) => _kinds.First(kind => kind.Domain == document.Key.Domain);

    private Finding? TooMuch(SourceFile[] files)
    {
        if (files.Length > _limits.Files)
        {
            return Error(
                $"too many YAML files: found {files.Length}, but the limit is {_limits.Files}. Point the operator to a smaller folder",
                DocumentRules.TooManyFiles
            );
        }

        var bytes = files.Sum(file => (long)file.Content.Length);
        return bytes > _limits.TotalBytes
            ? Error(
                $"the YAML files add up to {bytes} bytes, but the limit is {_limits.TotalBytes}. Point the operator to a smaller folder",
                DocumentRules.TooManyBytes
            )
            : null;

        static Finding Error(string message, Rule rule) => new(FindingSeverity.Error, new(".", 1, 1), "", message, rule.Id);
    }
}
