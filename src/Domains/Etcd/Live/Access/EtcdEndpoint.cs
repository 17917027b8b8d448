using System.Text.RegularExpressions;
using Etcdserverpb;
using GitOpsOperator.Specs.Values;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;

namespace GitOpsOperator.Domains.Etcd.Live.Access;

/// <summary>A gRPC client for one member. Every call has a deadline that is measured on the monotonic clock.</summary>
public sealed partial class EtcdEndpoint : IEtcdEndpoint
{
    /// <summary>The timeout for calls that read a member's entire database. These calls take several seconds per gigabyte.</summary>
    internal static readonly TimeSpan LongDeadline = TimeSpan.FromMinutes(5);

    /// <summary>The time limit of a step with a long call. The call times out first, so that its own error is reported.</summary>
    internal static readonly TimeSpan LongStepLimit = LongDeadline + TimeSpan.FromSeconds(10);

    /// <summary>
    /// Each handler has a timer that fires four times in this period. With the default of one minute, the timers of 1,000 clusters would
    /// fire 200 times a second. <see cref="EtcdEndpoints"/> closes the connections that are no longer needed.
    /// </summary>
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromHours(1);

    private readonly GrpcChannel _channel;
    private readonly TimeSpan _deadline;
    private readonly TimeProvider _time;
    private volatile string? _certificateSerial;

    /// <param name="connect">A callback that opens connections, or null to connect by DNS name inside the Kubernetes network.</param>
    /// <param name="identity">The TLS credentials, or null to use plain text. TLS and plain text use the same host and port.</param>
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
        var handler = new SocketsHttpHandler
        {
            ConnectTimeout = deadline,
            EnableMultipleHttp2Connections = true,
            PooledConnectionIdleTimeout = IdleTimeout,
            UseProxy = false,
            UseCookies = false,
            AllowAutoRedirect = false,
            ActivityHeadersPropagator = null,
            SslOptions = identity?.CreateTlsOptions(serial => _certificateSerial = serial) ?? new(),
            ConnectCallback = connect,
        };

        // Given a client instead of a handler, the channel skips the load balancer, which a single address does not need.
        var client = new HttpClient(handler) { Timeout = Timeout.InfiniteTimeSpan };
        _channel = GrpcChannel.ForAddress(Url, new GrpcChannelOptions { HttpClient = client, DisposeHttpClient = true });
    }

    public string Url { get; }

    public IEtcdUsers Users => new EtcdUsers(this, new(_channel));

    public async Task<EndpointStatus> GetStatusAsync(CancellationToken cancellationToken)
    {
        var response = await CallAsync(
            "Status",
            token => new Maintenance.MaintenanceClient(_channel).StatusAsync(new(), CreateOptions(token)),
            cancellationToken
        );
        _listsLinearizably = EtcdVersion.TryParse(response.Version, out var version) && version >= FirstWithLinearizableList;
        return ToEndpointStatus(response);
    }

    private EndpointStatus ToEndpointStatus(StatusResponse response)
    {
        var memberId = response.Header.MemberId;
        var alarms = ParseAlarms(response.Errors).ToList();
        var ownAlarmNames = alarms.Where(alarm => alarm.MemberId == memberId).Select(alarm => alarm.Name);
        var downgradeVersion = response.DowngradeInfo is { Enabled: true } downgrade ? downgrade.TargetVersion : "";
        return new(
            response.Header.ClusterId,
            memberId,
            response.Leader,
            response.RaftTerm,
            response.RaftIndex,
            response.RaftAppliedIndex,
            response.IsLearner,
            ServesLinearizableReads: false,
            response.Version,
            response.DbSize,
            [.. ownAlarmNames]
        )
        {
            DbSizeInUseBytes = response.DbSizeInUse,
            Revision = response.Header.Revision,
            CertificateSerial = _certificateSerial,
            OtherAlarms = [.. alarms.Where(alarm => alarm.MemberId != memberId)],
            StorageVersion = ParseVersionOrNull(response.StorageVersion),
            DowngradeTarget = ParseVersionOrNull(downgradeVersion),
        };
    }

    private static EtcdVersion? ParseVersionOrNull(string versionText) =>
        EtcdVersion.TryParse(versionText, out var version) ? version : null;

    public Task ReadLinearizablyAsync(CancellationToken cancellationToken) =>
        ReadHealthKeyAsync(serializable: false, revision: 0, cancellationToken);

    /// <summary>
    /// Reads the key that etcd's own health check uses. The result is discarded, because only the success of the call matters.
    /// </summary>
    /// <param name="revision">The revision to read, or 0 for the latest revision.</param>
    private async Task ReadHealthKeyAsync(bool serializable, long revision, CancellationToken cancellationToken)
    {
        var request = new RangeRequest
        {
            Key = ByteString.CopyFromUtf8("health"),
            CountOnly = true,
            Serializable = serializable,
            Revision = revision,
        };
        await CallAsync("Range", token => new KV.KVClient(_channel).RangeAsync(request, CreateOptions(token)), cancellationToken);
    }

    /// <summary>Counts all keys with a linearizable read.</summary>
    public async Task<long> CountKeysAsync(CancellationToken cancellationToken)
    {
        // The range from "\0" to "\0" selects all keys (https://etcd.io/docs/v3.5/learning/api/#range).
        var zeroKey = ByteString.CopyFrom(0);
        var request = new RangeRequest
        {
            Key = zeroKey,
            RangeEnd = zeroKey,
            CountOnly = true,
        };
        var response = await CallAsync(
            "Range",
            token => new KV.KVClient(_channel).RangeAsync(request, CreateOptions(token)),
            cancellationToken,
            LongDeadline
        );
        return response.Count;
    }

    public Task<string?> DescribeTopPrefixesAsync(CancellationToken cancellationToken) =>
        new KeyPrefixCounter(this, new(_channel)).DescribeTopPrefixesAsync(cancellationToken);

    public void Dispose() => _channel.Dispose();

    private static CallOptions CreateOptions(CancellationToken cancellationToken) => new(cancellationToken: cancellationToken);

    internal async Task<T> CallAsync<T>(
        string methodName,
        Func<CancellationToken, AsyncUnaryCall<T>> send,
        CancellationToken cancellationToken,
        TimeSpan? timeout = null
    )
    {
        var startedAt = _time.GetTimestamp();
        var effectiveTimeout = timeout ?? _deadline;
        using var timeLimit = new TimeLimit(effectiveTimeout, _time, cancellationToken);
        try
        {
            using var pendingCall = send(timeLimit.Token);
            var response = await pendingCall.ResponseAsync;
            EtcdMetrics.RecordCall(methodName, "ok", _time.GetElapsedTime(startedAt));
            return response;
        }
        catch (Exception exception)
            when ((exception is RpcException or OperationCanceledException) && !cancellationToken.IsCancellationRequested)
        {
            TimeSpan? expiredTimeout = timeLimit.HasExpired ? effectiveTimeout : null;
            var callError = EtcdCallException.FromError(Url, methodName, exception, expiredTimeout);
            EtcdMetrics.RecordCall(methodName, callError.Failure.ToString(), _time.GetElapsedTime(startedAt));
            throw callError;
        }
        catch (RpcException exception)
        {
            throw new OperationCanceledException($"etcd {methodName} at {Url} was cancelled", exception, cancellationToken);
        }
    }

    /// <summary>
    /// Parses alarms from the errors in a status response. The format is <c>memberID:… alarm:…</c>. For member ID 0, the format is
    /// <c>alarm:…</c>. The operator avoids etcd's Alarm RPC, because that RPC would add a Raft log entry at every observation.
    /// </summary>
    internal static IEnumerable<MemberAlarm> ParseAlarms(IEnumerable<string> errors) =>
        errors
            .SelectMany(error => AlarmRegex().Matches(error))
            .Select(match => new MemberAlarm(ParseMemberId(match.Groups["member"]), match.Groups["alarm"].Value))
            .Distinct()
            .OrderBy(alarm => alarm.MemberId)
            .ThenBy(alarm => alarm.Name, StringComparer.Ordinal);

    private static ulong ParseMemberId(Group id) =>
        id.Success ? ulong.Parse(id.ValueSpan, NumberStyles.None, CultureInfo.InvariantCulture) : 0;

    [GeneratedRegex(@"(?:memberID:(?<member>\d+)\s+)?alarm:(?<alarm>\w+)", RegexOptions.CultureInvariant)]
    private static partial Regex AlarmRegex();
}
