using LibGit2Sharp;

namespace GitOpsOperator.Sync.Git.Status;

public sealed partial class StatusBranch
{
    /// <summary>
    /// Returns the content of the files in one folder of the branch, keyed by path. Oversized files are skipped. The result is empty if the
    /// branch does not exist.
    /// </summary>
    /// <exception cref="UnreadableTipException">The branch was fetched, but its tip is unreadable.</exception>
    /// <exception cref="IOException">The branch could not be fetched.</exception>
    public Task<IReadOnlyDictionary<string, string>> ReadAsync(string folder, CancellationToken cancellationToken) =>
        ReadAsync(folder, _ => { }, cancellationToken);

    /// <inheritdoc cref="ReadAsync(string, CancellationToken)"/>
    /// <param name="chargeBytes">
    /// A callback that receives each file's in-memory size in bytes before the file is read. The callback can throw to abort the read.
    /// </param>
    public async Task<IReadOnlyDictionary<string, string>> ReadAsync(
        string folder,
        Action<long> chargeBytes,
        CancellationToken cancellationToken
    )
    {
        using var lockScope = await _repository.LockAsync(cancellationToken);
        return await _repository.RunWithRebuildOnCorruptionAsync(
            () => FetchAndReadFolderAsync(folder, chargeBytes, cancellationToken),
            cancellationToken
        );
    }

    private async Task<IReadOnlyDictionary<string, string>> FetchAndReadFolderAsync(
        string folder,
        Action<long> chargeBytes,
        CancellationToken cancellationToken
    )
    {
        var fetchError = IsTipCached ? null : await SyncTipWithRemoteAsync(cancellationToken);
        if (fetchError is not null)
        {
            throw new IOException(fetchError.ToString());
        }

        return _repository.Read(repository => ReadTipFolder(repository, folder, chargeBytes));
    }

    private IReadOnlyDictionary<string, string> ReadTipFolder(Repository repository, string folder, Action<long> chargeBytes)
    {
        try
        {
            return new StatusFolderReader(repository, chargeBytes).Read(FindTip(repository)?[folder]);
        }
        catch (LibGit2SharpException exception) when (DetectAndRecordCorruptRemoteTip(exception, repository))
        {
            throw new UnreadableTipException($"Cannot read the tip of branch {Name}: {Redaction.Sanitize(exception.Message)}", exception);
        }
    }

    /// <summary>The remote is assumed to be corrupt if the tip is still unreadable after the local copy was rebuilt.</summary>
    private bool DetectAndRecordCorruptRemoteTip(LibGit2SharpException exception, Repository repository)
    {
        if (LibGit2.IsResourceError(exception.Message))
        {
            return false;
        }

        var tipId = repository.Refs[FetchedRef]?.TargetIdentifier;
        if (_repository.WasJustRebuilt)
        {
            _unusableTip = tipId;
        }

        return tipId is not null && tipId == _unusableTip;
    }

    private static Commit? FindTip(Repository repository)
    {
        if (repository.Refs[FetchedRef]?.TargetIdentifier is not { } tipId)
        {
            return null;
        }

        return repository.Lookup<Commit>(tipId)
            ?? throw new CorruptMirrorException($"The local Git mirror in {repository.Info.Path} is corrupt: commit {tipId} is missing.");
    }
}
