using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;

namespace GitOpsOperator.Sandbox.History;

/// <summary>
/// Watches the keys of a <see cref="PutHistory"/> like a typical application, and logs the events. If a stream fails, the next stream
/// resumes after the last received revision.
/// </summary>
/// <param name="from">The first revision to watch.</param>
internal sealed class PutWatcher(AppendedLines log, long from)
{
    // This header makes a member close the stream when it loses its leader. Otherwise, the stream would remain open without events.
    private static readonly Metadata OnlyWithLeader = new() { { "hasleader", "true" } };

    private long _next = from;
    private bool _watched;

    /// <summary>Watches until the stream closes.</summary>
    public async Task WatchAsync(GrpcChannel channel, CancellationToken cancellationToken)
    {
        using var stream = new Watch.WatchClient(channel).Watch(OnlyWithLeader, cancellationToken: cancellationToken);
        try
        {
            await stream.RequestStream.WriteAsync(
                new()
                {
                    CreateRequest = new()
                    {
                        Key = ByteString.CopyFromUtf8(PutHistory.KeyPrefix),
                        RangeEnd = ByteString.CopyFromUtf8(PutHistory.KeysEnd),
                        StartRevision = _next,
                    },
                },
                cancellationToken
            );
            while (await stream.ResponseStream.MoveNext(cancellationToken) && RecordResponse(stream.ResponseStream.Current)) { }
        }
        catch (Exception failure) when (HistoryWriter.IsStreamFailure(failure))
        {
            // The connection failed, or the member has no leader. The next stream resumes at the same revision.
        }
    }

    /// <returns>False if etcd canceled the watch.</returns>
    private bool RecordResponse(WatchResponse response)
    {
        if (response.Canceled)
        {
            if (response.CompactRevision > _next)
            {
                _next = response.CompactRevision;
                log.Append(new WatchEvent(WatchEventKind.Compacted, _next));
            }

            return false;
        }

        if (response.Created && _watched)
        {
            log.Append(new WatchEvent(WatchEventKind.Resumed, _next));
        }

        _watched = true;

        foreach (var put in response.Events.Where(change => change.Type == Mvccpb.Event.Types.EventType.Put).Select(change => change.Kv))
        {
            log.Append(new WatchEvent(WatchEventKind.Put, put.ModRevision, PutHistory.ParseNumber(put.Key.ToStringUtf8())));
            _next = Math.Max(_next, put.ModRevision + 1);
        }

        return true;
    }
}
