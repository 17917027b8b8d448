using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;

namespace GitOpsOperator.Sandbox.History;

/// <summary>
/// A client that holds a series of leases and logs every response. It attaches a key to each lease, renews the lease for a while, and then
/// revokes it or lets it expire. It reads the key throughout. The client's number seeds its random choices.
/// </summary>
internal sealed class LeaseHolder(AppendedLines log, int number, TimeProvider time)
{
    private const int ShortestSeconds = 5;
    private const int MaxSeconds = 12;
    private const int MaxHoldTime = 40_000;
    private const long Numbers = 1_000_000_000;

    // The deadline is short, so that the client has time to renew through another member if one member is unresponsive.
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(2);

    private readonly Random _random = new(number);
    private Stage _stage = Stage.None;
    private long _lease = number * Numbers;
    private long _seconds;
    private long _renewalDue;
    private long _keptUntil;

    private enum Stage
    {
        None,
        Granted,
        Kept,

        /// <summary>The lease was revoked, or the client stopped renewing it.</summary>
        Released,
    }

    /// <summary>Makes one call. Returns false if the client must reconnect.</summary>
    public async Task<bool> CallAsync(GrpcChannel channel)
    {
        var outcome = _stage switch
        {
            Stage.None => await GrantAsync(channel),
            Stage.Granted => await AttachAsync(channel),
            Stage.Kept when Now() >= _keptUntil && _lease % 2 == 0 => await RevokeAsync(channel),
            Stage.Kept when Now() >= _renewalDue && Now() < _keptUntil => await RenewAsync(channel),
            _ => await ReadAsync(channel),
        };
        return outcome != LeaseOutcome.Unknown;
    }

    private async Task<LeaseOutcome> GrantAsync(GrpcChannel channel)
    {
        // Use a new ID for each grant, so that a grant with an unknown outcome cannot be confused with the next grant.
        _lease++;
        _seconds = _random.Next(ShortestSeconds, MaxSeconds + 1);
        var outcome = await LogAsync(LeaseCall.Grant, async deadline =>
        {
            var response = await new Lease.LeaseClient(channel).LeaseGrantAsync(new() { ID = _lease, TTL = _seconds }, deadline: deadline);
            _seconds = response.TTL;
            return (LeaseOutcome.Ok, response.Header);
        });
        _stage = outcome == LeaseOutcome.Ok ? Stage.Granted : Stage.None;
        RenewLater();
        _keptUntil = Now() + _random.Next(MaxHoldTime);
        return outcome;
    }

    private async Task<LeaseOutcome> AttachAsync(GrpcChannel channel)
    {
        var outcome = await LogAsync(LeaseCall.Attach, async deadline =>
        {
            var put = new PutRequest { Key = Key, Lease = _lease };
            return (LeaseOutcome.Ok, (await new KV.KVClient(channel).PutAsync(put, deadline: deadline)).Header);
        });
        _stage = outcome == LeaseOutcome.Ok ? Stage.Kept : Stage.None;
        return outcome;
    }

    private async Task<LeaseOutcome> RenewAsync(GrpcChannel channel)
    {
        var outcome = await LogAsync(LeaseCall.Renew, async deadline =>
        {
            using var stream = new Lease.LeaseClient(channel).LeaseKeepAlive(deadline: deadline);
            await stream.RequestStream.WriteAsync(new() { ID = _lease });
            if (!await stream.ResponseStream.MoveNext(CancellationToken.None))
            {
                return (LeaseOutcome.Unknown, null);
            }

            var response = stream.ResponseStream.Current;
            await stream.RequestStream.CompleteAsync();
            return (response.TTL > 0 ? LeaseOutcome.Ok : LeaseOutcome.Gone, response.Header);
        });
        if (outcome == LeaseOutcome.Ok)
        {
            RenewLater();
        }
        else if (outcome == LeaseOutcome.Gone)
        {
            _stage = Stage.Released;
        }

        return outcome;
    }

    private async Task<LeaseOutcome> RevokeAsync(GrpcChannel channel)
    {
        var outcome = await LogAsync(LeaseCall.Revoke, async deadline =>
            (LeaseOutcome.Ok, (await new Lease.LeaseClient(channel).LeaseRevokeAsync(new() { ID = _lease }, deadline: deadline)).Header)
        );
        _stage = outcome == LeaseOutcome.Unknown ? Stage.Kept : Stage.Released;
        return outcome;
    }

    private async Task<LeaseOutcome> ReadAsync(GrpcChannel channel)
    {
        var outcome = await LogAsync(LeaseCall.Read, async deadline =>
        {
            var read = await new KV.KVClient(channel).RangeAsync(new() { Key = Key }, deadline: deadline);
            return (read.Kvs.Count > 0 ? LeaseOutcome.Ok : LeaseOutcome.Gone, read.Header);
        });
        _stage = outcome == LeaseOutcome.Gone ? Stage.None : _stage;
        return outcome;
    }

    private async Task<LeaseOutcome> LogAsync(
        LeaseCall call,
        Func<DateTime, Task<(LeaseOutcome Outcome, ResponseHeader? Header)>> requestAsync
    )
    {
        var sent = Now();
        var outcome = LeaseOutcome.Unknown;
        var header = (ResponseHeader?)null;
        try
        {
            (outcome, header) = await requestAsync(time.GetUtcNow().UtcDateTime + Deadline);
        }
        catch (RpcException failure) when (failure.StatusCode == StatusCode.NotFound)
        {
            outcome = LeaseOutcome.Gone;
        }
        catch (Exception failure) when (HistoryWriter.IsStreamFailure(failure))
        {
            // The outcome is logged as unknown.
        }

        log.Append(new LeaseEvent(_lease, call, outcome, sent, Now(), _seconds, header?.RaftTerm ?? 0));
        return outcome;
    }

    private ByteString Key => ByteString.CopyFromUtf8(LeaseEvent.FormatKey(_lease));

    /// <summary>Schedules the next renewal after a third of the TTL, as the official etcd client does.</summary>
    private void RenewLater() => _renewalDue = Now() + (_seconds * 1000 / 3);

    private long Now() => (long)time.GetElapsedTime(0).TotalMilliseconds;
}
