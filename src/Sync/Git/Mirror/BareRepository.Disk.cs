using GitOpsOperator.Sync.Budgets;
using GitOpsOperator.Sync.Git.Network;

namespace GitOpsOperator.Sync.Git.Mirror;

/// <summary>Keeps the copy within the disk that its repository has among all others. Room is reserved before anything is written.</summary>
internal sealed partial class BareRepository
{
    /// <summary>Enough for a usual fetch. A server that answers slowly keeps no more than this of the pool from others.</summary>
    private const long FirstReservation = 4L * 1024 * 1024;

    private const long LeastReservation = 16 * 1024;

    /// <summary>A fetch that passes its reservation begins again with so many times as much.</summary>
    private const int Growth = 8;

    /// <summary>Proposals get what a budget of half the size would give, so that strangers leave room for followed branches.</summary>
    private const double PartForProposals = 0.5;

    private readonly PackInspection _packs = new();
    private BudgetClaim? _stored;

    /// <summary>The room that was not enough for the last fetch that was refused.</summary>
    private long _refusedRoom;

    /// <summary>Bytes that this process has fetched for proposals and not yet removed.</summary>
    private long _proposalBytes;

    /// <summary>Bytes that an earlier process has left in the copy. Null until the copy is measured.</summary>
    private long? _inheritedBytes;

    /// <summary>
    /// Whether a refused fetch may succeed in an empty copy. Room that only the calls of others have reserved comes back by itself.
    /// </summary>
    private bool IsWorthEmptying => _options.Share!.Disk.LastingRoom <= _refusedRoom && EstimateDispensableBytes() > _refusedRoom / 4;

    /// <summary>Estimates what an empty copy would not fetch again. The followed history is needed in any case.</summary>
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

        // Some room is left to the repository's other copy, which may be fetched at the same time.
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
        var room = reserved.GrowUpTo(wanted, request.IsProposal ? PartForProposals : 1);
        var reply = await _network.RunAsync(_options, request with { MaxBytes = room }, cancellationToken);
        if (reply.Error is not null && Directory.Exists(request.Directory))
        {
            BareFolder.RemoveLeftovers(request.Directory);
        }

        // Also after a failure: the pack may be in place although a ref was not moved.
        if (_packs.RemoveOversized(request.Directory) is { } oversized)
        {
            reply = new() { Error = SyncErrorKind.TooLarge, Message = oversized };
        }

        var before = _stored!.Bytes;
        Count();
        _proposalBytes += request.IsProposal ? _stored.Bytes - before : 0;
        return (reply, room);
    }

    /// <summary>Writes one pack beside the old ones, and returns its name.</summary>
    private async Task<string> PackWithinBudgetAsync(BudgetClaim? reserved, CancellationToken cancellationToken)
    {
        var wanted = Size + FirstReservation;
        if (reserved?.GrowUpTo(wanted) is not { } room || room == wanted)
        {
            return await _network.PackAsync(_directory, _options, long.MaxValue, PackTimeout, cancellationToken);
        }

        try
        {
            // What refs lead to may be much less than the copy has.
            return await _network.PackAsync(_directory, _options, room, PackTimeout, cancellationToken);
        }
        catch (IOException e) when (e is not DamagedCopyException)
        {
            throw new IOException($"{_options.Share!.Disk.Describe(room)} {e.Message}".Trim(), e);
        }
    }

    /// <summary>Records what the copy takes now.</summary>
    private void Count()
    {
        _stored ??= _options.Share?.Disk.Claim();
        _stored?.Set(Size);
        _inheritedBytes ??= _stored?.Bytes;
    }
}
