using System.Collections.Concurrent;

namespace GitOpsOperator.Domains.Etcd.Live.Access;

/// <summary>
/// Keeps one open connection to each member and reuses the connection across observations. Each cluster has its own set of connections,
/// because a cluster that is being imported could list the address of another cluster's member. If connections were shared, the import
/// could disrupt the operator's connection to that member.
/// </summary>
/// <param name="openEndpoint">Connects to the member at a client URL. Uses TLS if an identity is provided.</param>
/// <param name="readActivePeers">Reads a member's connected peers from its metrics URL. Returns null if the peers are unknown.</param>
public sealed class EtcdEndpoints(
    Func<string, EtcdIdentity?, IEtcdEndpoint> openEndpoint,
    Func<string, CancellationToken, Task<IReadOnlySet<ulong>?>> readActivePeers
) : IDisposable
{
    /// <summary>The default timeout for a call to a member. A member that exceeds the timeout is considered unresponsive.</summary>
    public static readonly TimeSpan DefaultDeadline = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<ClusterKey, EtcdEndpoints> _endpointsByCluster = [];
    private readonly ConcurrentDictionary<string, IEtcdEndpoint> _endpointByUrl = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, EtcdIdentity> _identityByUrl = new(StringComparer.Ordinal);

    /// <param name="connect">A callback that opens connections, or null to connect by DNS name inside the Kubernetes network.</param>
    public EtcdEndpoints(
        TimeSpan deadline,
        TimeProvider time,
        Func<SocketsHttpConnectionContext, CancellationToken, ValueTask<Stream>>? connect = null
    )
        : this(
            (url, identity) => new EtcdEndpoint(url, deadline, time, connect, identity),
            (url, cancellationToken) => ActivePeers.ReadAsync(url, deadline, time, connect, cancellationToken)
        ) { }

    public EtcdEndpoints ForCluster(ClusterKey cluster) => _endpointsByCluster.GetOrAdd(cluster, _ => new(openEndpoint, readActivePeers));

    public IEtcdEndpoint GetEndpoint(string url) =>
        _endpointByUrl.GetOrAdd(url, key => openEndpoint(key, _identityByUrl.GetValueOrDefault(key)));

    /// <param name="identity">The credentials, or null to use plain text.</param>
    public void SetIdentity(string url, EtcdIdentity? identity)
    {
        if (Equals(_identityByUrl.GetValueOrDefault(url), identity))
        {
            return;
        }

        if (identity is null)
        {
            _identityByUrl.TryRemove(url, out _);
        }
        else
        {
            _identityByUrl[url] = identity;
        }

        Close(url);
    }

    /// <summary>Returns the connected peers from a member's metrics, or null if the member does not report them.</summary>
    public Task<IReadOnlySet<ulong>?> ReadActivePeersAsync(string metricsUrl, CancellationToken cancellationToken) =>
        readActivePeers(metricsUrl, cancellationToken);

    /// <summary>
    /// Closes a connection, so that the next call opens a new one. Also call this method when a member is unresponsive. The member's pod
    /// may have restarted with another IP address, and the old connection would then never receive a response.
    /// </summary>
    public void Close(string url)
    {
        if (_endpointByUrl.TryRemove(url, out var endpoint))
        {
            endpoint.Dispose();
        }
    }

    public void Dispose()
    {
        foreach (var endpoints in _endpointsByCluster.Values)
        {
            endpoints.Dispose();
        }

        foreach (var url in _endpointByUrl.Keys)
        {
            Close(url);
        }
    }
}
