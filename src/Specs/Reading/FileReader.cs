using System.Collections.Immutable;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Specs.Reading;

/// <summary>The manifests and findings of one file. The result depends only on the file's path and content.</summary>
public sealed record FileContent(ImmutableArray<ReadDocument> Documents, ImmutableArray<Finding> Findings)
{
    /// <summary>The estimated memory use of the manifests and findings.</summary>
    public long Bytes { get; init; }
}

/// <param name="Key">The cluster that the manifest refers to, or null if the cluster could not be identified.</param>
/// <param name="Valid">The parsed manifest, or null if it has an error.</param>
public sealed record ReadDocument(ClusterKey? Key, SourceLocation Location, ClusterDocument? Valid)
{
    /// <summary>
    /// True if the manifest only requests an action for a cluster that another manifest defines (see <see cref="DocumentKind.IsRequest"/>).
    /// The two manifests can have the same <c>Key</c>.
    /// </summary>
    public bool IsRequest { get; init; }
}

public sealed class FileReader(ImmutableArray<DocumentKind> kinds, ReadingLimits limits)
{
    /// <summary>The start of a Git LFS pointer file (https://github.com/git-lfs/git-lfs/blob/main/docs/spec.md).</summary>
    private const string LargeFilePointer = "version https://git-lfs.github.com/spec/";

    /// <summary>The start of a file that git-crypt has encrypted.</summary>
    private static ReadOnlySpan<byte> Encrypted => "\0GITCRYPT\0"u8;

    /// <summary>
    /// The IDs of the rules that limit a document's size. Violations of these rules are not reported for the documents of other tools.
    /// </summary>
    private static readonly string[] Limits = [DocumentRules.TooDeep.Id, DocumentRules.TooManyNodes.Id];

    private readonly DocumentRecognizer _recognizer = new(kinds);
    private readonly ManifestFilter _filter = new(kinds);

    /// <param name="spend">
    /// A callback that receives the estimated memory use of each parsed document in bytes. The callback can throw an exception to abort the
    /// read.
    /// </param>
    public FileContent Read(SourceFile file, Action<long>? spend = null)
    {
        if (file.Path.EnumerateRunes().Any(rune => !DisplayText.IsVisible(rune)))
        {
            return Refused(
                new(DisplayText.Shorten(file.Path), 1, 1),
                "the file path contains invisible characters. Rename the file",
                DocumentRules.FileName
            );
        }

        var start = new SourceLocation(file.Path, 1, 1);
        if (file.Content.Length > limits.FileBytes)
        {
            return Refused(
                start,
                $"the file size is {file.Content.Length} bytes, but the limit is {limits.FileBytes}. Split the file, "
                    + "or move it out of the watched folder",
                DocumentRules.FileSize
            );
        }

        if (file.Content.Span.StartsWith(Encrypted))
        {
            return Refused(
                start,
                "the file is encrypted with git-crypt, and the operator cannot decrypt it. Store manifests unencrypted, "
                    + "or add the file to .gitopsignore",
                DocumentRules.Encrypted
            );
        }

        if (YamlText.Decode(file.Content.Span, out var badOffset) is not { } text)
        {
            var byteShown = badOffset < file.Content.Length ? $"byte 0x{file.Content.Span[badOffset]:X2}" : "the end of the file";
            return Refused(
                YamlText.LocationOf(file.Path, file.Content.Span, badOffset),
                $"invalid UTF-8 at {byteShown}. Save the file as UTF-8",
                DocumentRules.NotUtf8
            );
        }

        if (text.StartsWith(LargeFilePointer, StringComparison.Ordinal))
        {
            return Refused(
                start,
                "the file is a Git LFS pointer, and the operator does not download LFS objects. "
                    + "Store manifests directly in Git (run git lfs untrack, then commit the file again)",
                DocumentRules.LargeFilePointer
            );
        }

        var count = DocumentSplitter.Count(text);
        if (_filter.IsForeignHelmTemplate(file.Path, text) || (count > limits.DocumentsPerFile && !_filter.ContainsOwnManifest(text)))
        {
            return new([], []);
        }

        if (count > limits.DocumentsPerFile)
        {
            return Refused(
                start,
                $"the file contains {count} manifests, but the limit is {limits.DocumentsPerFile}. Split the file",
                DocumentRules.TooManyDocuments
            );
        }

        var documents = ImmutableArray.CreateBuilder<ReadDocument>();
        var findings = ImmutableArray.CreateBuilder<Finding>();
        var interpreter = new DocumentInterpreter(kinds, _recognizer, limits.DocumentsPerFile, file.Rendering);
        var bytes = 0L;
        foreach (var part in DocumentSplitter.Split(text))
        {
            var firstDocument = documents.Count;
            var firstFinding = findings.Count;
            var needsKind = _recognizer.NeedsKind(part.Text);
            var yaml = YamlDocument.Read(file.Path, part, limits, root => _recognizer.IsForeign(root, needsKind));
            file.Rendering?.Complete(yaml);
            var size = MemoryEstimate.ForDocument(yaml.Root);
            if (yaml.IsForeign)
            {
                findings.AddRange(Notice(yaml));
            }
            else if (!yaml.IsWhole && _recognizer.IsForeign(part.Text))
            {
                findings.AddRange(yaml.Findings.Take(null, 1).Where(finding => !Limits.Contains(finding.Rule)).Select(NotOurs));
            }
            else if (size > limits.MemoryPerDocument)
            {
                findings.Add(TooLarge(yaml.Root!.Location, size));
            }
            else if (yaml.Root is not (null or YamlScalar { Type: ScalarType.Null }) || yaml.Findings.HasErrors)
            {
                foreach (var (document, found) in interpreter.Read(yaml, new(file.Path, part.FirstLine, 1), file.BlobId))
                {
                    documents.Add(document);
                    findings.AddRange(found.Take(document.Key, limits.FindingsPerDocument));
                }
            }

            // An invalid manifest is discarded, so only its findings use memory.
            var isKept = documents.Skip(firstDocument).Any(document => document.Valid is not null);
            var kept = (isKept ? size : 0) + findings.Skip(firstFinding).Sum(MemoryEstimate.ForFinding);
            spend?.Invoke(kept);
            bytes += kept;
        }

        return new(documents.ToImmutable(), findings.ToImmutable()) { Bytes = bytes };
    }

    private Finding TooLarge(SourceLocation location, long size) =>
        new(
            FindingSeverity.Error,
            location,
            "",
            $"the manifest needs {size >> 20} MiB after its YAML aliases are expanded, "
                + $"but the limit is {limits.MemoryPerDocument >> 20} MiB. Split the manifest",
            DocumentRules.TooManyNodes.Id
        );

    private IEnumerable<Finding> Notice(YamlDocument foreign) =>
        foreign.Root is YamlMapping root && _recognizer.Notice(root) is { } notice
            ? [new(FindingSeverity.Warning, (root["kind"] ?? root).Location, "kind", notice.Message, notice.Rule.Id)]
            : [];

    /// <summary>Downgrades a syntax error in another tool's document to a warning, so that it does not block any cluster.</summary>
    private static Finding NotOurs(Finding first) =>
        first with
        {
            Severity = FindingSeverity.Warning,
            Message = $"{first.Message}. This is only a warning, because the operator ignores manifests of this kind",
        };

    private static FileContent Refused(SourceLocation location, string message, Rule rule) =>
        new([], [new(FindingSeverity.Error, location, "", message, rule.Id)]);
}
