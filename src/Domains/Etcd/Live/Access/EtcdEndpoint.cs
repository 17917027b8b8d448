using System.Globalization;
using System.Text.RegularExpressions;
using Etcdserverpb;
using GitOpsOperator.Domains.Etcd.Spec;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;

namespace GitOpsOperator.Domains.Etcd.Live.Access;

/// <summary>A member over gRPC. Every call has a deadline, measured on the monotonic clock.</summary>
public sealed partial class EtcdEndpoint : IEtcdEndpoint
{
    /// <summary>Limit of calls that read all data of a member, which takes some seconds for each gigabyte.</summary>
    internal static readonly TimeSpan LongDeadline = TimeSpan.FromMinutes(5);

    private readonly GrpcChannel _channel;
    private readonly TimeSpan _deadline;
    private readonly TimeProvider _time;
    private volatile string? _certificate;

    /// <param name="connect">Null inside the cluster's network, where members are reached by their names.</param>
    /// <param name="identity">Null where the member is asked in plain text; else it is asked over TLS, at the same address.</param>
    public EtcdEndpoint(
        string url,
        TimeSpan deadline,
        TimeProvider time,
        Func<SocketsHttpConnectionContext, CancellationToken, ValueTask<Stream>>? connect = null,
        EtcdIdentity? identity = null
    )
    {
        Url = identity is null ? url : new UriBuilder(url) { Scheme = Uri.UriSchemeHttps }.Uri.GetLeftPart(UriPartial.Authority);
        _deadline = deadline;
        _time = time;
        _channel = GrpcChannel.ForAddress(
            Url,
            new GrpcChannelOptions
            {
                HttpHandler = new SocketsHttpHandler
                {
                    ConnectTimeout = deadline,
                    EnableMultipleHttp2Connections = true,
                    UseProxy = false,
                    SslOptions = identity?.Options(serial => _certificate = serial) ?? new(),
                    ConnectCallback = connect,
                },
                DisposeHttpClient = true,
            }
        );
    }

    public string Url { get; }

    /// <inheritdoc/>
    public IEtcdUsers Users => new EtcdUsers(this, new(_channel));

    /// <inheritdoc/>
    public async Task<EndpointStatus> StatusAsync(CancellationToken cancellationToken)
    {
        var status = await CallAsync(
            "Status",
            token => new Maintenance.MaintenanceClient(_channel).StatusAsync(new(), Options(token)),
            cancellationToken
        );
        return new(
            status.Header.ClusterId,
            status.Header.MemberId,
            status.Leader,
            status.RaftTerm,
            status.RaftIndex,
            status.RaftAppliedIndex,
            status.IsLearner,
            LinearizableRead: false,
            status.Version,
            status.DbSize,
            [.. AlarmsOf(status.Errors).Where(alarm => alarm.MemberId == status.Header.MemberId).Select(alarm => alarm.Name)]
        )
        {
            DbSizeInUseBytes = status.DbSizeInUse,
            Revision = status.Header.Revision,
            Certificate = _certificate,
            OtherAlarms = [.. AlarmsOf(status.Errors).Where(alarm => alarm.MemberId != status.Header.MemberId)],
            StorageVersion = EtcdVersion.TryParse(status.StorageVersion, out var storage) ? storage : null,
            DowngradeTarget =
                status.DowngradeInfo is { Enabled: true } downgrade && EtcdVersion.TryParse(downgrade.TargetVersion, out var target)
                    ? target
                    : null,
        };
    }

    /// <inheritdoc/>
    public Task ReadLinearizablyAsync(CancellationToken cancellationToken) =>
        CallAsync(
            "Range",
            token =>
                new KV.KVClient(_channel).RangeAsync(
                    new()
                    {
                        Key = ByteString.CopyFromUtf8("health"),
                        CountOnly = true,
                        Serializable = false,
                    },
                    Options(token)
                ),
            cancellationToken
        );

    /// <summary>How many keys there are, read through quorum.</summary>
    public async Task<long> CountKeysAsync(CancellationToken cancellationToken)
    {
        // "\0" to "\0" is every key (https://etcd.io/docs/v3.5/learning/api/#range).
        var all = ByteString.CopyFrom(0);
        var range = await CallAsync(
            "Range",
            token =>
                new KV.KVClient(_channel).RangeAsync(
                    new()
                    {
                        Key = all,
                        RangeEnd = all,
                        CountOnly = true,
                    },
                    Options(token)
                ),
            cancellationToken,
            LongDeadline
        );
        return range.Count;
    }

    /// <inheritdoc/>
    /// <remarks>
    /// etcd 3.4 answers MemberList from what the member happens to have applied, so a linearizable read goes
    /// first: once it has returned, every earlier change has been applied there.
    /// </remarks>
    public async Task<MembershipLive> MembershipAsync(CancellationToken cancellationToken)
    {
        try
        {
            await ReadLinearizablyAsync(cancellationToken);
        }
        catch (EtcdCallException e) when (e.Failure == EtcdFailure.NeedsUser)
        {
            // Whose it is is asked after the read went through quorum. Releases before 3.4.42, 3.5.28 and 3.6.9 give the list to anybody.
        }

        return await ListAsync(isLinearizable: true, cancellationToken);
    }

    /// <inheritdoc/>
    public Task<MembershipLive> OwnListAsync(CancellationToken cancellationToken) => ListAsync(isLinearizable: false, cancellationToken);

    private async Task<MembershipLive> ListAsync(bool isLinearizable, CancellationToken cancellationToken)
    {
        var list = await CallAsync(
            "MemberList",
            token => new Cluster.ClusterClient(_channel).MemberListAsync(new() { Linearizable = isLinearizable }, Options(token)),
            cancellationToken
        );
        return new(list.Header.ClusterId, [.. list.Members.Select(Entry)]);
    }

    /// <inheritdoc/>
    public async Task<DataHash> HashAsync(CancellationToken cancellationToken)
    {
        var hash = await CallAsync(
            "HashKV",
            token => new Maintenance.MaintenanceClient(_channel).HashKVAsync(new(), Options(token)),
            cancellationToken,
            LongDeadline
        );
        return new(hash.Header.Revision, hash.CompactRevision, hash.Hash);
    }

    /// <inheritdoc/>
    public async Task<bool> HasHistoryAsync(CancellationToken cancellationToken)
    {
        var newest = (await StatusAsync(cancellationToken)).Revision;
        try
        {
            await CallAsync(
                "Range",
                token =>
                    new KV.KVClient(_channel).RangeAsync(
                        new()
                        {
                            Key = ByteString.CopyFromUtf8("health"),
                            CountOnly = true,
                            Serializable = true,
                            Revision = newest - 1,
                        },
                        Options(token)
                    ),
                cancellationToken
            );
            return newest > 1;
        }
        catch (EtcdCallException e) when (e.Failure == EtcdFailure.Compacted)
        {
            return false;
        }
    }

    /// <inheritdoc/>
    public Task<string?> MostKeysAsync(CancellationToken cancellationToken) =>
        new KeyCensus(this, new(_channel)).ReadAsync(cancellationToken);

    /// <inheritdoc/>
    public async Task CompactAsync(CancellationToken cancellationToken)
    {
        var newest = (await StatusAsync(cancellationToken)).Revision;
        try
        {
            await CallAsync(
                "Compact",
                token => new KV.KVClient(_channel).CompactAsync(new() { Revision = newest, Physical = true }, Options(token)),
                cancellationToken,
                LongDeadline
            );
        }
        catch (EtcdCallException e) when (e.Failure == EtcdFailure.Compacted)
        {
            // Somebody else has done it.
        }
    }

    /// <inheritdoc/>
    public Task DefragmentAsync(CancellationToken cancellationToken) =>
        CallAsync(
            "Defragment",
            token => new Maintenance.MaintenanceClient(_channel).DefragmentAsync(new(), Options(token)),
            cancellationToken,
            LongDeadline
        );

    /// <inheritdoc/>
    public Task DisarmAsync(MemberAlarm alarm, CancellationToken cancellationToken) =>
        CallAsync(
            "Alarm",
            token =>
                new Maintenance.MaintenanceClient(_channel).AlarmAsync(
                    new()
                    {
                        Action = AlarmRequest.Types.AlarmAction.Deactivate,
                        MemberID = alarm.MemberId,
                        Alarm = Enum.Parse<AlarmType>(alarm.Name, ignoreCase: true),
                    },
                    Options(token)
                ),
            cancellationToken
        );

    /// <inheritdoc/>
    /// <remarks>What the first call refuses has certainly had no effect.</remarks>
    public async Task EnableDowngradeAsync(EtcdVersion to, CancellationToken cancellationToken)
    {
        var minor = to.FirstOfMinor.ToString();
        await DowngradeAsync(DowngradeRequest.Types.DowngradeAction.Validate, minor, cancellationToken);
        await DowngradeAsync(DowngradeRequest.Types.DowngradeAction.Enable, minor, cancellationToken);
    }

    /// <inheritdoc/>
    public async Task CancelDowngradeAsync(CancellationToken cancellationToken)
    {
        try
        {
            await DowngradeAsync(DowngradeRequest.Types.DowngradeAction.Cancel, "", cancellationToken);
        }
        catch (EtcdCallException e) when (e.Detail.EndsWith("no inflight downgrade job", StringComparison.Ordinal))
        {
            // All members run the older release by now, or somebody else has cancelled it.
        }
    }

    private Task<DowngradeResponse> DowngradeAsync(
        DowngradeRequest.Types.DowngradeAction action,
        string version,
        CancellationToken cancellationToken
    ) =>
        CallAsync(
            "Downgrade",
            token =>
                new Maintenance.MaintenanceClient(_channel).DowngradeAsync(new() { Action = action, Version = version }, Options(token)),
            cancellationToken
        );

    /// <inheritdoc/>
    public async Task<MemberEntry> AddLearnerAsync(string peerUrl, CancellationToken cancellationToken)
    {
        var added = await CallAsync(
            "MemberAdd",
            token => new Cluster.ClusterClient(_channel).MemberAddAsync(new() { PeerURLs = { peerUrl }, IsLearner = true }, Options(token)),
            cancellationToken
        );
        return Entry(added.Member);
    }

    /// <inheritdoc/>
    public Task UpdateAsync(ulong memberId, string peerUrl, CancellationToken cancellationToken) =>
        CallAsync(
            "MemberUpdate",
            token => new Cluster.ClusterClient(_channel).MemberUpdateAsync(new() { ID = memberId, PeerURLs = { peerUrl } }, Options(token)),
            cancellationToken
        );

    /// <inheritdoc/>
    public Task PromoteAsync(ulong memberId, CancellationToken cancellationToken) =>
        CallAsync(
            "MemberPromote",
            token => new Cluster.ClusterClient(_channel).MemberPromoteAsync(new() { ID = memberId }, Options(token)),
            cancellationToken
        );

    /// <inheritdoc/>
    public Task RemoveAsync(ulong memberId, CancellationToken cancellationToken) =>
        CallAsync(
            "MemberRemove",
            token => new Cluster.ClusterClient(_channel).MemberRemoveAsync(new() { ID = memberId }, Options(token)),
            cancellationToken
        );

    /// <inheritdoc/>
    public Task MoveLeaderAsync(ulong toMemberId, CancellationToken cancellationToken) =>
        CallAsync(
            "MoveLeader",
            token => new Maintenance.MaintenanceClient(_channel).MoveLeaderAsync(new() { TargetID = toMemberId }, Options(token)),
            cancellationToken
        );

    public void Dispose() => _channel.Dispose();

    private static CallOptions Options(CancellationToken cancellationToken) => new(cancellationToken: cancellationToken);

    internal async Task<T> CallAsync<T>(
        string call,
        Func<CancellationToken, AsyncUnaryCall<T>> send,
        CancellationToken cancellationToken,
        TimeSpan? within = null
    )
    {
        var begun = _time.GetTimestamp();
        var limit = within ?? _deadline;
        using var deadline = new CancellationTokenSource(limit, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, deadline.Token);
        try
        {
            using var sent = send(either.Token);
            var answer = await sent.ResponseAsync;
            EtcdMetrics.Count(call, "ok", _time.GetElapsedTime(begun));
            return answer;
        }
        catch (Exception e) when (e is RpcException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            var failed = EtcdCallException.FromError(Url, call, e, deadline.IsCancellationRequested ? limit : null);
            EtcdMetrics.Count(call, failed.Failure.ToString(), _time.GetElapsedTime(begun));
            throw failed;
        }
        catch (RpcException e)
        {
            throw new OperationCanceledException($"etcd {call} at {Url} was cancelled", e, cancellationToken);
        }
    }

    private static MemberEntry Entry(Member member) =>
        new(member.ID, member.Name, string.Join(',', member.PeerURLs.Order(StringComparer.Ordinal)), member.IsLearner)
        {
            ClientUrls = string.Join(',', member.ClientURLs),
        };

    /// <summary>
    /// Reads alarms from the status' errors, where etcd lists them as <c>memberID:… alarm:…</c>, or as <c>alarm:…</c> for the id 0. The
    /// Alarm call itself goes through consensus and would write to the log of every cluster at each look.
    /// </summary>
    internal static IEnumerable<MemberAlarm> AlarmsOf(IEnumerable<string> errors) =>
        errors
            .SelectMany(error => Alarm().Matches(error))
            .Select(match => new MemberAlarm(
                match.Groups["member"] is { Success: true } id
                    ? ulong.Parse(id.ValueSpan, NumberStyles.None, CultureInfo.InvariantCulture)
                    : 0,
                match.Groups["alarm"].Value
            ))
            .Distinct()
            .OrderBy(alarm => alarm.MemberId)
            .ThenBy(alarm => alarm.Name, StringComparer.Ordinal);

    [GeneratedRegex(@"(?:memberID:(?<member>\d+)\s+)?alarm:(?<alarm>\w+)", RegexOptions.CultureInvariant)]
    private static partial Regex Alarm();
}
