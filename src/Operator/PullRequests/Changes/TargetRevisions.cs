using GitOpsOperator.Operator.Repositories;
using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Sync.Files;
using GitOpsOperator.Sync.Git.Mirror;
using GitOpsOperator.Sync.Rendering;

namespace GitOpsOperator.Operator.PullRequests.Changes;

internal sealed record TargetRevision(
    string Revision,
    DesiredState State,
    ExistingFindings ExistingFindings,
    RevisionPaths Paths,
    SourceSummary Sources,
    HashSet<Prerequisite> PrerequisitesWithoutData
);

/// <summary>Reads revisions of the target branch, and caches the last revision for the next pull request.</summary>
/// <param name="memory">The memory budget for reviews. Null in a CLI command, where no other repository shares the memory.</param>
internal sealed class TargetRevisions(GitMirror mirror, ManifestReader reader, ProposalMemory? memory)
{
    private const int MaxFailedCommits = 20;

    private TargetRevision? _lastRevision;
    private RenderMode _lastMode;

    /// <summary>Reads a revision. An unreadable revision is treated as empty, so every cluster in a pull request is shown as new.</summary>
    /// <exception cref="IOException">The revision is missing, or the local Git mirror is damaged.</exception>
    public TargetRevision Read(string revision)
    {
        if (_lastRevision?.Revision == revision && _lastMode == mirror.Mode)
        {
            return _lastRevision;
        }

        using var meter = memory?.CreateTargetMeter(revision);
        Action<long>? trackMemory = meter is null ? null : meter.TrackMemory;
        var noFiles = new RevisionFiles.Read([], [], []);
        var files = ReadLastBuildableCommit(revision, trackMemory) as RevisionFiles.Read ?? noFiles;
        var desiredState = reader.Read(files.Files, files.Refused, meter: meter);
        desiredState = desiredState with { Findings = files.Findings.AddRange(desiredState.Findings) };
        _lastMode = mirror.Mode;
        _lastRevision = new(
            revision,
            desiredState,
            new ExistingFindings(desiredState.Findings, files.Files),
            new RevisionPaths(files),
            files.Sources,
            [.. files.ListPrerequisites().Select(item => item.WithoutData())]
        );
        return _lastRevision;
    }

    /// <summary>
    /// Reads the newest commit whose Kustomize build succeeds. While later commits fail to build, the clusters keep running that commit. A
    /// pull request that fixes the build must therefore be compared with that commit.
    /// </summary>
    private RevisionFiles ReadLastBuildableCommit(string revision, Action<long>? trackMemory)
    {
        var files = mirror.ReadFiles(revision, trackMemory);
        for (var skipCount = 0; files is RevisionFiles.BuildFailed && skipCount < MaxFailedCommits; skipCount++)
        {
            var parentCommit = mirror.FindParent(revision);
            if (parentCommit is null)
            {
                break;
            }

            revision = parentCommit;
            files = mirror.ReadFiles(revision, trackMemory);
        }

        return files;
    }
}
