using System.Collections.Immutable;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Sync.Files;

/// <summary>The documents' files at one revision. Only <see cref="Read"/> says anything about what is desired.</summary>
public abstract record RevisionFiles
{
    private RevisionFiles() { }

    /// <summary>
    /// Returns a failure instead of these files if they lack manifests because a source is skipped that was followed before.
    /// </summary>
    public RevisionFiles RejectLostSource(SourceSummary before) =>
        this is Read read && read.Sources.FindLostSource(before) is { } error ? new BuildFailed(error) : this;

    /// <param name="Findings">An error at a path says that nothing was read from it.</param>
    /// <param name="Refused">Paths of files and folders that were not read. What was last known of them still counts.</param>
    public sealed record Read(ImmutableArray<SourceFile> Files, ImmutableArray<Finding> Findings, ImmutableArray<string> Refused)
        : RevisionFiles
    {
        /// <summary>The paths in <see cref="Refused"/> that are links and submodules without the name of a manifest file.</summary>
        public ImmutableArray<string> Skipped => [.. Findings.Where(IsSkipped).Select(finding => finding.Location.Path)];

        public SourceSummary Sources { get; init; } = SourceSummary.Empty;

        /// <summary>The files and folders that builds, Flux Kustomizations and Applications have used.</summary>
        public ImmutableHashSet<string> Inputs { get; init; } = [];

        /// <summary>The files of the followed folder that include other files, such as a kustomization or a Flux Kustomization.</summary>
        public ImmutableHashSet<string> Entries { get; init; } = [];

        /// <summary>Returns whether a finding is of such a link or submodule.</summary>
        public static bool IsSkipped(Finding finding) =>
            finding is { Severity: FindingSeverity.Warning, Rule: "entry-symlink" or "entry-submodule" };
    }

    /// <summary>The desired state is unknown, so no cluster is changed.</summary>
    /// <param name="Message">The cause, the effect and the fix, as complete sentences.</param>
    public abstract record Unusable(string Message) : RevisionFiles;

    /// <summary>The configured path is not in this revision. It does not mean that everything is to be deleted: change nothing.</summary>
    public sealed record PathMissing(string Message) : Unusable(Message);

    /// <summary>The path is there and holds no YAML file. It does not mean that everything is to be deleted: change nothing.</summary>
    public sealed record Empty(string Message, ImmutableArray<Finding> Findings) : Unusable(Message);

    /// <summary>A Kustomize build failed, or a referenced folder is missing.</summary>
    public sealed record BuildFailed(Finding Error)
        : Unusable($"{Error.Location}: {Error.Message.TrimEnd('.')}. No cluster is changed until the build succeeds.");

    /// <summary>Beyond the limits; a part of the files would look like the deletion of the others: change nothing.</summary>
    public sealed record TooLarge(string Message) : Unusable(Message)
    {
        /// <param name="name">The revision's name.</param>
        /// <param name="excess">The rest of the sentence, such as "holds more than 10 files".</param>
        internal static TooLarge Create(string name, string excess) =>
            new(
                $"{char.ToUpperInvariant(name[0])}{name[1..]} {excess}. Nothing is changed; make the repository smaller, or "
                    + "raise the limit."
            );
    }
}
