using LibGit2Sharp;

namespace GitOpsOperator.Sync.Git.Status;

/// <summary>What is read back of the branch.</summary>
public sealed partial class StatusBranch
{
    /// <summary>The files of one folder of the branch, content by path; none where there is no branch yet. Too large ones are left
    /// out.</summary>
    /// <exception cref="UnreadableTipException">The branch was fetched, and cannot be read.</exception>
    /// <exception cref="IOException">The branch cannot be asked for; the message says why.</exception>
    public Task<IReadOnlyDictionary<string, string>> ReadAsync(string folder, CancellationToken cancellationToken) =>
        ReadAsync(folder, _ => { }, cancellationToken);

    /// <inheritdoc cref="ReadAsync(string, CancellationToken)"/>
    /// <param name="spend">Gets the bytes that each file takes as text before it is read, and throws to end the reading.</param>
    public async Task<IReadOnlyDictionary<string, string>> ReadAsync(string folder, Action<long> spend, CancellationToken cancellationToken)
    {
        using var held = await _repository.LockAsync(cancellationToken);
        return await _repository.RunAsync(
            async () =>
            {
                if (!IsCached && await FetchAsync(cancellationToken) is { } unread)
                {
                    throw new IOException(unread.ToString());
                }

                return _repository.Read(repository =>
                {
                    try
                    {
                        return new StatusFolderReader(repository, spend).Read(Tip(repository)?[folder]);
                    }
                    catch (LibGit2SharpException e) when (IsOfRemote(e, repository))
                    {
                        throw new UnreadableTipException($"The tip of branch {Name} cannot be read: {Redaction.Printable(e.Message)}", e);
                    }
                });
            },
            cancellationToken
        );
    }

    /// <summary>Whether the branch itself is so: a copy that was fetched for just this tip has had the same error.</summary>
    private bool IsOfRemote(LibGit2SharpException e, Repository repository)
    {
        if (LibGit2.IsOfTheDisk(e.Message))
        {
            return false;
        }

        var tip = repository.Refs[FetchedRef]?.TargetIdentifier;
        if (_repository.IsFresh)
        {
            _unusableTip = tip;
        }

        return tip is not null && tip == _unusableTip;
    }

    private static Commit? Tip(Repository repository) =>
        repository.Refs[FetchedRef]?.TargetIdentifier is not { } tip
            ? null
            : repository.Lookup<Commit>(tip)
                ?? throw new DamagedCopyException($"The copy in {repository.Info.Path} is damaged: commit {tip} is missing.");
}
