namespace GitOpsOperator.Specs.Reading;

/// <summary>The manifests and findings of one file. The result depends only on the file's path and content.</summary>
public sealed record FileContent(ImmutableArray<ParsedManifest> Manifests, ImmutableArray<Finding> Findings)
{
    /// <summary>The estimated memory use of the manifests and findings.</summary>
    public long Bytes { get; init; }
}

/// <param name="Key">The cluster that the manifest refers to, or null if the cluster could not be identified.</param>
/// <param name="Manifest">The parsed manifest, or null if it has an error.</param>
public sealed record ParsedManifest(ClusterKey? Key, SourceLocation Location, ClusterManifest? Manifest)
{
    /// <summary>
    /// True if the manifest only requests an action for a cluster that another manifest defines (see <see cref="ManifestKind.IsRequest"/>).
    /// The two manifests can have the same <c>Key</c>.
    /// </summary>
    public bool IsRequest { get; init; }
}

public sealed class FileReader(ImmutableArray<ManifestKind> kinds, ReadingLimits limits, ImmutableArray<string> disabledKinds)
{
    /// <summary>The start of a Git LFS pointer file (https://github.com/git-lfs/git-lfs/blob/main/docs/spec.md).</summary>
    private const string LargeFilePointer = "version https://git-lfs.github.com/spec/";

    /// <summary>The start of a file that git-crypt has encrypted.</summary>
    private static ReadOnlySpan<byte> GitCryptHeader => "\0GITCRYPT\0"u8;

    /// <summary>Violations of these rules are not reported for the documents of other tools.</summary>
    private static readonly string[] LimitRuleIds = [ManifestRules.TooDeep.Id, ManifestRules.TooManyNodes.Id];

    private readonly ManifestRecognizer _recognizer = new(kinds) { DisabledKinds = disabledKinds };
    private readonly ManifestFilter _filter = new(kinds);

    /// <param name="trackMemory">
    /// A callback that receives the estimated memory use of each parsed document in bytes. The callback can throw an exception to abort the
    /// read.
    /// </param>
    public FileContent Read(SourceFile file, Action<long>? trackMemory = null) =>
        file.Root is { } root
            ? InterpretDocument(YamlDocument.FromRoot(root), file, new("", root.Location.Line), new(kinds, _recognizer, documentLimit: 1))
            : FindRejectionBeforeDecoding(file) ?? DecodeAndRead(file, trackMemory);

    /// <summary>Returns the rejection, or null if the file may be decoded.</summary>
    private FileContent? FindRejectionBeforeDecoding(SourceFile file)
    {
        if (file.Path.EnumerateRunes().Any(rune => !DisplayText.IsVisible(rune)))
        {
            return CreateRejection(
                new(DisplayText.EscapeAndShorten(file.Path), Line: 1, Column: 1),
                "the file path contains invisible characters. Rename the file",
                ManifestRules.FileName
            );
        }

        var fileStart = new SourceLocation(file.Path, Line: 1, Column: 1);
        if (file.Content.Length > limits.FileBytes)
        {
            return CreateRejection(
                fileStart,
                $"the file size is {file.Content.Length} bytes, but the limit is {limits.FileBytes}. Split the file, "
                    + "or move it out of the watched folder",
                ManifestRules.FileSize
            );
        }

        if (file.Content.Span.StartsWith(GitCryptHeader))
        {
            return CreateRejection(
                fileStart,
                "the file is encrypted with git-crypt, and the operator cannot decrypt it. Store manifests unencrypted, "
                    + "or add the file to .gitopsignore",
                ManifestRules.Encrypted
            );
        }

        return null;
    }

    private FileContent DecodeAndRead(SourceFile file, Action<long>? trackMemory)
    {
        var fileStart = new SourceLocation(file.Path, Line: 1, Column: 1);
        if (YamlText.DecodeUtf8(file.Content.Span, out var badOffset) is not { } text)
        {
            var position = badOffset < file.Content.Length ? $"byte 0x{file.Content.Span[badOffset]:X2}" : "the end of the file";
            return CreateRejection(
                YamlText.GetLocation(file.Path, file.Content.Span, badOffset),
                $"invalid UTF-8 at {position}. Save the file as UTF-8",
                ManifestRules.NotUtf8
            );
        }

        if (text.StartsWith(LargeFilePointer, StringComparison.Ordinal))
        {
            return CreateRejection(
                fileStart,
                "the file is a Git LFS pointer, and the operator does not download LFS objects. "
                    + "Store manifests directly in Git (run git lfs untrack, then commit the file again)",
                ManifestRules.LargeFilePointer
            );
        }

        if (_filter.IsForeignHelmTemplate(file.Path, text))
        {
            return CreateEmptyContent();
        }

        var documentCount = DocumentSplitter.Count(text);
        if (documentCount > limits.DocumentsPerFile)
        {
            var message = $"the file contains {documentCount} manifests, but the limit is {limits.DocumentsPerFile}. Split the file";
            return _filter.ContainsOwnManifest(text)
                ? CreateRejection(fileStart, message, ManifestRules.TooManyDocuments)
                : CreateEmptyContent();
        }

        return ReadManifests(file, text, trackMemory);
    }

    private FileContent ReadManifests(SourceFile file, string text, Action<long>? trackMemory)
    {
        var manifests = ImmutableArray.CreateBuilder<ParsedManifest>();
        var findings = ImmutableArray.CreateBuilder<Finding>();
        var interpreter = new ManifestInterpreter(kinds, _recognizer, limits.DocumentsPerFile, file.Rendering);
        var totalBytes = 0L;
        foreach (var part in DocumentSplitter.Split(text))
        {
            var documentContent = ReadDocument(file, part, interpreter);
            manifests.AddRange(documentContent.Manifests);
            findings.AddRange(documentContent.Findings);
            trackMemory?.Invoke(documentContent.Bytes);
            totalBytes += documentContent.Bytes;
        }

        return new(manifests.ToImmutable(), findings.ToImmutable()) { Bytes = totalBytes };
    }

    private bool IsSelectedKind(string name) => kinds.Any(kind => kind.Name == name && !kind.DefinesCluster);

    private FileContent ReadDocument(SourceFile file, DocumentSplitter.Part part, ManifestInterpreter interpreter)
    {
        var needsKind = _recognizer.NeedsKind(part.Text);
        var document = YamlDocument.Read(file.Path, part, limits, root => _recognizer.IsForeign(root, needsKind), IsSelectedKind);
        file.Rendering?.ApplyTo(document);

        var documentBytes = MemoryEstimate.MeasureDocument(document.Root);
        var content = FindContentIfSkipped(document, part.Text, documentBytes) ?? InterpretDocument(document, file, part, interpreter);

        // An invalid manifest is discarded, so only its findings use memory.
        var hasValidManifest = content.Manifests.Any(parsedManifest => parsedManifest.Manifest is not null);
        var manifestBytes = hasValidManifest ? documentBytes : 0;
        return content with { Bytes = manifestBytes + content.Findings.Sum(MemoryEstimate.MeasureFinding) };
    }

    /// <summary>Returns the findings of a document that is foreign, too large or empty. Returns null for any other document.</summary>
    private FileContent? FindContentIfSkipped(YamlDocument document, string text, long documentBytes)
    {
        if (document.IsForeign)
        {
            return new(Manifests: [], [.. ListForeignManifestWarnings(document)]);
        }

        if (!document.IsComplete && _recognizer.IsForeign(text))
        {
            return new(Manifests: [], [.. ListSyntaxErrorsAsWarnings(document)]);
        }

        if (documentBytes > limits.MemoryPerDocument)
        {
            return new(Manifests: [], [CreateSizeError(document.Root!.Location, documentBytes)]);
        }

        var isEmpty = document.Root is null or YamlScalar { Type: ScalarType.Null };
        return isEmpty && !document.Findings.HasErrors ? CreateEmptyContent() : null;
    }

    private FileContent InterpretDocument(
        YamlDocument document,
        SourceFile file,
        DocumentSplitter.Part part,
        ManifestInterpreter interpreter
    )
    {
        var manifests = new List<ParsedManifest>();
        var findings = new List<Finding>();
        var documentStart = new SourceLocation(file.Path, part.FirstLine, Column: 1);
        foreach (var (manifest, manifestFindings) in interpreter.Read(document, documentStart, file.BlobId))
        {
            manifests.Add(manifest);
            findings.AddRange(manifestFindings.ListFindings(manifest.Key, limits.FindingsPerDocument));
        }

        return new([.. manifests], [.. findings]);
    }

    private static FileContent CreateEmptyContent() => new(Manifests: [], Findings: []);

    private Finding CreateSizeError(SourceLocation location, long documentBytes)
    {
        const int BytesPerMebibyte = 1024 * 1024;
        var message =
            $"the manifest needs {documentBytes / BytesPerMebibyte} MiB after its YAML aliases are expanded, "
            + $"but the limit is {limits.MemoryPerDocument / BytesPerMebibyte} MiB. Split the manifest";
        return new(FindingSeverity.Error, location, Field: "", message, ManifestRules.TooManyNodes.Id);
    }

    private static IEnumerable<Finding> ListSyntaxErrorsAsWarnings(YamlDocument document) =>
        document.Findings.ListFindings(subject: null, limit: 1).Where(finding => !LimitRuleIds.Contains(finding.Rule)).Select(ToWarning);

    private IEnumerable<Finding> ListForeignManifestWarnings(YamlDocument document)
    {
        if (document.Root is YamlMapping root && _recognizer.FindIgnoredManifestWarning(root) is { } warning)
        {
            var kindNode = root["kind"] ?? root;
            return [new(FindingSeverity.Warning, kindNode.Location, "kind", warning.Message, warning.Rule.Id)];
        }

        return [];
    }

    /// <summary>Downgrades a syntax error in another tool's document to a warning, so that it does not block any cluster.</summary>
    private static Finding ToWarning(Finding error) =>
        error with
        {
            Severity = FindingSeverity.Warning,
            Message = $"{error.Message}. This is only a warning, because the operator ignores manifests of this kind",
        };

    private static FileContent CreateRejection(SourceLocation location, string message, Rule rule) =>
        new([], [new(FindingSeverity.Error, location, "", message, rule.Id)]);
}
