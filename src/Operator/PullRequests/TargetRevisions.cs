using GitOpsOperator.Operator.Repositories;
using GitOpsOperator.Sync.Files;
using GitOpsOperator.Sync.Git.Mirror;

namespace GitOpsOperator.Operator.PullRequests;

internal sealed record TargetRevision(
    string Revision,
    DesiredState State,
    ExistingFindings Existing,
    RevisionPaths Paths,
    SourceSummary Sources
);

/// <summary>Reads revisions of the target branch, and caches the last revision for the next pull request.</summary>
/// <param name="memory">The memory budget for reviews. Null in a CLI command, where no other repository shares the memory.</param>
internal sealed class TargetRevisions(GitMirror mirror, ManifestReader reader, ProposalMemory? memory)
{
    private const int MaxFailedCommits = 20;

    private TargetRevision? _last;

    /// <summary>Reads a revision. An unreadable revision is treated as empty, so every cluster in a pull request is shown as new.</summary>
    /// <exception cref="IOException">The revision is missing, or the local Git mirror is damaged.</exception>
    public TargetRevision Read(string revision)
    {
        if (_last?.Revision == revision)
        {
            return _last;
        }

        using var meter = memory?.CreateTargetMeter(revision);
        var files = ReadLastBuildable(revision, meter is null ? null : meter.TrackMemory) as RevisionFiles.Read ?? new([], [], []);
        var state = reader.Read(files.Files, files.Refused, meter: meter);
        state = state with { Findings = files.Findings.AddRange(state.Findings) };
        _last = new(revision, state, new(state.Findings, files.Files), new(files), files.Sources);
        return _last;
    }

    /// <summary>
    /// Reads the newest commit whose Kustomize build succeeds. While later commits fail to build, the clusters keep running that commit. A
    /// pull request that fixes the build must therefore be compared with that commit.
    /// </summary>
    private RevisionFiles ReadLastBuildable(string revision, Action<long>? chargeBytes)
    {
        for (var skipCount = 0; ; skipCount++)
        {
            var files = mirror.ReadFiles(revision, chargeBytes);
            if (files is not RevisionFiles.BuildFailed || skipCount == MaxFailedCommits || mirror.FindParent(revision) is not { } parent)
            {
                return files;
            }

            revision = parent;
        }
    }
}
