using GitOpsOperator.Sync.Budgets;
using GitOpsOperator.Sync.Git.Network;

namespace GitOpsOperator.Sync.Git.Mirror;

/// <summary>Space in the shared disk budget is reserved before any data is written.</summary>
internal sealed partial class BareRepository
{
    /// <summary>
    /// The number of bytes that a fetch initially reserves. This is enough for a typical fetch. The reservation is small, so that a slow
    /// server cannot tie up much of the shared disk budget.
    /// </summary>
    private const long FirstReservation = 4L * 1024 * 1024;

    private const long MinReservation = 16 * 1024;

    /// <summary>If a fetch exceeds its disk reservation, the reservation is multiplied by this factor and the fetch restarts.</summary>
    private const int GrowthFactor = 8;

    /// <summary>
    /// The fraction of the disk budget that pull request fetches may use. The limit prevents untrusted authors from exhausting the space
    /// that the configured branches need.
    /// </summary>
    private const double ProposalBudgetShare = 0.5;

    private readonly PackInspection _packs = new();
    private BudgetClaim? _diskClaim;

    /// <summary>The number of bytes that were available the last time that a fetch exceeded the disk budget.</summary>
    private long _availableAtRefusal;

    /// <summary>The number of bytes that this process has fetched for pull requests and has not yet removed.</summary>
    private long _proposalBytes;

    /// <summary>The size of the mirror in bytes when this operator process first measured the mirror. Null until then.</summary>
    private long? _inheritedBytes;

    /// <summary>
    /// True if clearing the mirror could free enough disk space for a failed fetch to succeed. If temporary reservations caused the
    /// shortage, clearing is unnecessary, because those reservations will be released.
    /// </summary>
    private bool IsWorthEmptying =>
        _options.Share!.Disk.LongTermAvailableBytes <= _availableAtRefusal && EstimateDispensableBytes() > _availableAtRefusal / 4;

    /// <summary>Excludes the history of the configured ref, because it would be fetched again after the mirror is cleared.</summary>
    private long EstimateDispensableBytes()
    {
        if (_trackedFetch.IsShallow)
        {
            return Size;
        }

        var hasProposals = Read(repository => repository.Refs.FromGlob($"{GitMirror.ProposalsRef}*").Any());
        return _proposalBytes + (hasProposals ? _inheritedBytes ?? 0 : 0);
    }

    private async Task<GitNetworkReply> CallWithinBudgetAsync(GitNetworkRequest request, CancellationToken cancellationToken)
    {
        if (_options.Share?.Disk is not { } disk || request.Operation == GitNetworkOperation.Push)
        {
            return await _network.RunAsync(_options, request, cancellationToken);
        }

        if (_diskClaim is null)
        {
            UpdateDiskClaim();
        }

        // The operator keeps two local copies of a repository: one for the manifests and one for the status branch. Leave some space for
        // the other copy, which may be fetching concurrently.
        var initialBytes = Math.Max(disk.AvailableInShare / 2, Math.Clamp(disk.AvailableBytes / 4, MinReservation, FirstReservation));
        for (var desiredBytes = initialBytes; ; desiredBytes *= GrowthFactor)
        {
            var requestedBytes = Math.Min(desiredBytes, request.MaxBytes);
            var (reply, grantedBytes) = await FetchReservedAsync(disk, request, requestedBytes, cancellationToken);
            if (!reply.HasPassedMaxBytes || grantedBytes == request.MaxBytes)
            {
                return reply;
            }

            if (grantedBytes < desiredBytes)
            {
                _availableAtRefusal = grantedBytes;
                return new() { Error = SyncErrorKind.Full, Message = disk.DescribeShortage(grantedBytes) };
            }
        }
    }

    private async Task<(GitNetworkReply Reply, long GrantedBytes)> FetchReservedAsync(
        BudgetAccount disk,
        GitNetworkRequest request,
        long desiredBytes,
        CancellationToken cancellationToken
    )
    {
        using var reservation = disk.CreateTemporaryClaim();
        var grantedBytes = reservation.GrowUpTo(desiredBytes, request.IsProposal ? ProposalBudgetShare : 1);
        var reply = await _network.RunAsync(_options, request with { MaxBytes = grantedBytes }, cancellationToken);
        if (reply.Error is not null && Directory.Exists(request.Directory))
        {
            BareFolder.RemoveLeftovers(request.Directory);
        }

        // Inspect the packs even after a failure, because Git may have stored a pack without updating the ref.
        if (_packs.RemoveOversized(request.Directory) is { } sizeError)
        {
            reply = new() { Error = SyncErrorKind.TooLarge, Message = sizeError };
        }

        var bytesBefore = _diskClaim!.Bytes;
        UpdateDiskClaim();
        _proposalBytes += request.IsProposal ? _diskClaim.Bytes - bytesBefore : 0;
        return (reply, grantedBytes);
    }

    /// <summary>Writes a single new pack without removing the old packs, and returns the new pack's name.</summary>
    private async Task<string> PackWithinBudgetAsync(BudgetClaim? reservation, CancellationToken cancellationToken)
    {
        var desiredBytes = Size + FirstReservation;
        var grantedBytes = reservation?.GrowUpTo(desiredBytes) ?? desiredBytes;
        if (grantedBytes == desiredBytes)
        {
            return await _network.PackAsync(_directory, _options, long.MaxValue, PackTimeout, cancellationToken);
        }

        try
        {
            // The budget granted less space than requested. Try to repack anyway, because the reachable objects may be much smaller than
            // the whole mirror.
            return await _network.PackAsync(_directory, _options, grantedBytes, PackTimeout, cancellationToken);
        }
        catch (IOException exception) when (exception is not CorruptMirrorException)
        {
            throw new IOException($"{_options.Share!.Disk.DescribeShortage(grantedBytes)}. {exception.Message}".Trim(), exception);
        }
    }

    private void UpdateDiskClaim()
    {
        _diskClaim ??= _options.Share?.Disk.CreateClaim();
        _diskClaim?.Set(Size);
        _inheritedBytes ??= _diskClaim?.Bytes;
    }
}
