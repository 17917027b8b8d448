using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Sync.Files;

/// <summary>Only a <see cref="Read"/> result describes the desired state.</summary>
public closed record RevisionFiles
{
    public const string LinkRule = "entry-symlink";

    /// <param name="exists">Returns true if this revision has a file at the path.</param>
    public RevisionFiles RejectLostSource(SourceSummary previousSources, Func<string, bool> exists)
    {
        if (this is not Read files)
        {
            return this;
        }

        bool IsOmitted(string path) => exists(path) && !files.Refused.Contains(path) && !files.Files.Any(file => file.Path == path);

        var error = files.Sources.FindLostSourceError(previousSources, IsOmitted);
        return error is null ? this : new BuildFailed(error);
    }

    /// <param name="Findings">The errors and warnings. A file or folder with an error was not read.</param>
    /// <param name="Refused">The files and folders that were not read. Their last known good content remains in effect.</param>
    public sealed record Read(ImmutableArray<SourceFile> Files, ImmutableArray<Finding> Findings, ImmutableArray<string> Refused)
        : RevisionFiles
    {
        /// <summary>The symbolic links and submodules in <see cref="Refused"/> whose names have no YAML extension.</summary>
        public ImmutableArray<string> Skipped => [.. Findings.Where(IsSkipped).Select(finding => finding.Location.Path)];

        public SourceSummary Sources { get; init; } = SourceSummary.Empty;

        /// <summary>The errors of the omitted sources. Only a preview continues after such an error.</summary>
        public ImmutableArray<Finding> Failures { get; init; } = [];

        /// <summary>The files and folders that Kustomize builds, Flux Kustomizations and Argo CD Applications used as input.</summary>
        public ImmutableHashSet<string> Inputs { get; init; } = [];

        /// <summary>
        /// The files in the configured folder that include other files. Examples are <c>kustomization.yaml</c> and a file with a Flux
        /// Kustomization.
        /// </summary>
        public ImmutableHashSet<string> Entries { get; init; } = [];

        /// <summary>Parses the objects for other tools on demand, because only plans need them.</summary>
        public IEnumerable<Prerequisite> ListPrerequisites() =>
            Files.Where(file => file.Rendering is null).SelectMany(ReadPrerequisites).Concat(RenderedPrerequisites);

        internal IEnumerable<Prerequisite> RenderedPrerequisites { get; init; } = [];

        internal static IEnumerable<Prerequisite> ReadPrerequisites(SourceFile file) =>
            Prerequisite.Read(Encoding.UTF8.GetString(file.Content.Span));

        public static bool IsSkipped(Finding finding) =>
            finding is { Severity: FindingSeverity.Warning, Rule: LinkRule or "entry-submodule" };
    }

    /// <summary>The operator cannot determine the desired state from this revision, so it does not change any cluster.</summary>
    /// <param name="Message">The cause, the effect and the fix, as complete sentences.</param>
    public abstract record Unusable(string Message) : RevisionFiles;

    /// <summary>The operator does not treat the clusters as removed from Git.</summary>
    public sealed record PathMissing(string Message) : Unusable(Message);

    /// <summary>
    /// The configured path contains no YAML files. The operator makes no changes and does not treat the clusters as removed from Git.
    /// </summary>
    public sealed record Empty(string Message, ImmutableArray<Finding> Findings) : Unusable(Message);

    /// <summary>A Kustomize build failed, or a manifest refers to a folder that does not exist.</summary>
    public sealed record BuildFailed(Finding Error)
        : Unusable($"{Error.Location}: {Error.Message.TrimEnd('.')}. No changes are applied until the build succeeds.");

    /// <summary>
    /// The revision exceeds a repository limit. The operator makes no changes, because a partial read would make the unread files appear to
    /// be deleted.
    /// </summary>
    public sealed record TooLarge(string Message) : Unusable(Message)
    {
        /// <param name="treeName">The revision's name, which starts the error message.</param>
        /// <param name="limitViolation">The text that follows the name in the message, such as "holds more than 10 files".</param>
        internal static TooLarge Create(string treeName, string limitViolation) =>
            new(
                $"{char.ToUpperInvariant(treeName[0])}{treeName[1..]} {limitViolation}. No changes are applied. "
                    + "Reduce the size of the repository, or raise the limit."
            );
    }
}
