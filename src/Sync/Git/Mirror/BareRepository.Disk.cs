using GitOpsOperator.Sync.Budgets;
using GitOpsOperator.Sync.Git.Network;

namespace GitOpsOperator.Sync.Git.Mirror;

/// <summary>
/// Keeps the mirror within the repository's part of the shared disk budget. Space is reserved before any data is written.
/// </summary>
internal sealed partial class BareRepository
{
    /// <summary>
    /// The number of bytes that a fetch initially reserves. This is enough for a typical fetch. The reservation is small, so that a slow
    /// server cannot tie up much of the shared disk budget.
    /// </summary>
    private const long FirstReservation = 4L * 1024 * 1024;

    private const long LeastReservation = 16 * 1024;

    /// <summary>If a fetch exceeds its disk reservation, the reservation is multiplied by this factor and the fetch restarts.</summary>
    private const int Growth = 8;

    /// <summary>
    /// The fraction of the disk budget that pull request fetches may use. The limit prevents untrusted authors from exhausting the space
    /// that the configured branches need.
    /// </summary>
    private const double ProposalBudgetShare = 0.5;

    private readonly PackInspection _packs = new();
    private BudgetClaim? _stored;

    /// <summary>The number of bytes that were available the last time that a fetch exceeded the disk budget.</summary>
    private long _refusedRoom;

    /// <summary>The number of bytes that this process has fetched for pull requests and has not yet removed.</summary>
    private long _proposalBytes;

    /// <summary>The size of the mirror in bytes when this operator process first measured the mirror. Null until then.</summary>
    private long? _inheritedBytes;

    /// <summary>
    /// True if clearing the mirror could free enough disk space for a failed fetch to succeed. If temporary reservations caused the
    /// shortage, clearing is unnecessary, because those reservations will be released.
    /// </summary>
    private bool IsWorthEmptying => _options.Share!.Disk.LastingRoom <= _refusedRoom && EstimateDispensableBytes() > _refusedRoom / 4;

    /// <summary>
    /// Estimates the number of bytes that clearing the mirror would save. The estimate excludes the history of the configured ref, because
    /// that history would be fetched again.
    /// </summary>
    private long EstimateDispensableBytes()
    {
        if (_followed.IsShallow)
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

        if (_stored is null)
        {
            Count();
        }

        // The operator keeps two local copies of a repository: one for the manifests and one for the status branch. Leave some space for
        // the other copy, which may be fetching concurrently.
        var first = Math.Max(disk.RoomInShare / 2, Math.Clamp(disk.Room / 4, LeastReservation, FirstReservation));
        for (var wanted = first; ; wanted *= Growth)
        {
            var (reply, room) = await FetchReservedAsync(disk, request, Math.Min(wanted, request.MaxBytes), cancellationToken);
            if (!reply.HasPassedMaxBytes || room == request.MaxBytes)
            {
                return reply;
            }

            if (room < wanted)
            {
                _refusedRoom = room;
                return new() { Error = SyncErrorKind.Full, Message = disk.Describe(room) };
            }
        }
    }

    private async Task<(GitNetworkReply Reply, long Room)> FetchReservedAsync(
        BudgetAccount disk,
        GitNetworkRequest request,
        long wanted,
        CancellationToken cancellationToken
    )
    {
        using var reserved = disk.Reserve();
        var room = reserved.GrowUpTo(wanted, request.IsProposal ? ProposalBudgetShare : 1);
        var reply = await _network.RunAsync(_options, request with { MaxBytes = room }, cancellationToken);
        if (reply.Error is not null && Directory.Exists(request.Directory))
        {
            BareFolder.RemoveLeftovers(request.Directory);
        }

        // Inspect the packs even after a failure, because Git may have stored a pack without updating the ref.
        if (_packs.RemoveOversized(request.Directory) is { } oversized)
        {
            reply = new() { Error = SyncErrorKind.TooLarge, Message = oversized };
        }

        var before = _stored!.Bytes;
        Count();
        _proposalBytes += request.IsProposal ? _stored.Bytes - before : 0;
        return (reply, room);
    }

    /// <summary>Writes a single new pack without removing the old packs, and returns the new pack's name.</summary>
    private async Task<string> PackWithinBudgetAsync(BudgetClaim? reserved, CancellationToken cancellationToken)
    {
        var wanted = Size + FirstReservation;
        if (reserved?.GrowUpTo(wanted) is not { } room || room == wanted)
        {
            return await _network.PackAsync(_directory, _options, long.MaxValue, PackTimeout, cancellationToken);
        }

        try
        {
            // The budget granted less space than requested. Try to repack anyway, because the reachable objects may be much smaller than
            // the whole mirror.
            return await _network.PackAsync(_directory, _options, room, PackTimeout, cancellationToken);
        }
        catch (IOException e) when (e is not CorruptMirrorException)
        {
            throw new IOException($"{_options.Share!.Disk.Describe(room)}. {e.Message}".Trim(), e);
        }
    }

    /// <summary>Records the mirror's current size in the disk budget.</summary>
    private void Count()
    {
        _stored ??= _options.Share?.Disk.Claim();
        _stored?.Set(Size);
        _inheritedBytes ??= _stored?.Bytes;
    }
}
