using System.Text.RegularExpressions;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Domains.Etcd.Live.Access;

/// <summary>
/// Reads the list of peers to which a member is connected. etcd uses this list to decide whether to accept a new member, but exposes the
/// list only in metrics. The operator rarely needs these metrics, so it closes the HTTP connection after each read.
/// </summary>
internal static partial class ActivePeers
{
    /// <summary>The size limit for a metrics response. A typical response is 100 to 200 kB.</summary>
    private const int MaxBytes = 4 * 1024 * 1024;

    /// <returns>The etcd member IDs of the connected peers, or null if the member does not report them.</returns>
    public static async Task<IReadOnlySet<ulong>?> ReadAsync(
        string metricsUrl,
        TimeSpan deadline,
        TimeProvider time,
        Func<SocketsHttpConnectionContext, CancellationToken, ValueTask<Stream>>? connect,
        CancellationToken cancellationToken
    )
    {
        var startedAt = time.GetTimestamp();
        using var timeout = new TimeLimit(deadline, time, cancellationToken);
        using var client = new HttpClient(
            new SocketsHttpHandler
            {
                UseProxy = false,
                AllowAutoRedirect = false,
                ConnectCallback = connect,
            }
        )
        {
            MaxResponseContentBufferSize = MaxBytes,
        };
        try
        {
            var peerIds = ParsePeerIds(await client.GetStringAsync($"{metricsUrl}/metrics", timeout.Token));
            EtcdMetrics.RecordCall("Metrics", "ok", time.GetElapsedTime(startedAt));
            return peerIds;
        }
        catch (Exception exception)
            when ((exception is HttpRequestException or OperationCanceledException) && !cancellationToken.IsCancellationRequested)
        {
            // The member still responds on its client port, so it is not down. The failed metrics request means only that the member's peer
            // connections are unknown.
            var failure = timeout.HasExpired ? EtcdFailure.TimedOut : EtcdFailure.Unreachable;
            EtcdMetrics.RecordCall("Metrics", failure.ToString(), time.GetElapsedTime(startedAt));
            return null;
        }
    }

    /// <returns>The IDs of the connected peers, or null if the text contains no peer metrics.</returns>
    internal static IReadOnlySet<ulong>? ParsePeerIds(string metrics)
    {
        var peerSamples = PeerMetricRegex().Matches(metrics);
        if (peerSamples.Count == 0)
        {
            return null;
        }

        return peerSamples
            .Where(sample => sample.Groups["active"].Value != "0")
            .Select(sample => ulong.Parse(sample.Groups["id"].Value, NumberStyles.HexNumber, CultureInfo.InvariantCulture))
            .ToHashSet();
    }

    [GeneratedRegex("""^etcd_network_active_peers\{[^}]*Remote="(?<id>[0-9a-f]{1,16})"[^}]*\} (?<active>\S+)""", RegexOptions.Multiline)]
    private static partial Regex PeerMetricRegex();
}
