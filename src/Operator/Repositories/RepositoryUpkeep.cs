using GitOpsOperator.Sync.Git.Mirror;
using GitOpsOperator.Sync.Git.Status;

namespace GitOpsOperator.Operator.Repositories;

/// <summary>Limits a repository's disk usage by pruning Git data that is no longer needed.</summary>
/// <param name="statusBranch">The status branch, or null if the operator does not write one.</param>
internal sealed partial class RepositoryUpkeep(
    RepositoryScope scope,
    GitMirror mirror,
    StatusBranch? statusBranch,
    ILogger<RepositoryUpkeep> logger
)
{
    public async Task PruneGitDataAsync(CancellationToken cancellationToken)
    {
        await PruneAsync("local Git mirror", mirror.PruneAsync, cancellationToken);
        if (statusBranch is not null)
        {
            await PruneAsync("local copy of the status branch", statusBranch.PruneAsync, cancellationToken);
        }
    }

    private async Task PruneAsync(
        string subject,
        Func<CancellationToken, Task<(long Before, long After)?>> prune,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var sizes = await prune(cancellationToken);
            if (sizes is { Before: var bytesBefore, After: var bytesAfter })
            {
                LogPruned(scope.Name, subject, bytesBefore, bytesAfter);
            }
        }
        catch (IOException error)
        {
            // Only log the error. If the local Git mirror is damaged, the next poll reports the damage. If the disk is full, space may be
            // available on the next run.
            LogNotPruned(scope.Name, subject, error.Message);
        }
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "repository {Repository}: pruned the {What} from {Before} to {After} bytes")]
    private partial void LogPruned(string repository, string what, long before, long after);

    [LoggerMessage(Level = LogLevel.Warning, Message = "repository {Repository}: cannot prune the {What}: {Error}")]
    private partial void LogNotPruned(string repository, string what, string error);
}
