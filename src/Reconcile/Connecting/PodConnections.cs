using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Specs.Text;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Reconcile.Connecting;

/// <summary>
/// Opens connections to the pods of managed clusters. Inside the Kubernetes network, the operator connects directly. From outside, it uses
/// port forwarding through the API server. Host names, certificates and protocols work the same on both routes. The first connection
/// whose check is conclusive determines the route, and later connections reuse the result.
/// </summary>
public sealed class PodConnections
{
    /// <summary>
    /// The timeout for a member's response. The timeout is long enough for a first request over a high-latency link, which needs several
    /// round trips.
    /// </summary>
    public static readonly TimeSpan Deadline = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The timeout for a direct connection. Inside the Kubernetes network, connecting and resolving a name take milliseconds.
    /// </summary>
    private static readonly TimeSpan DirectDeadline = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Every reconcile tries the unreachable members again. An older error therefore concerns a pod or a route that is no longer used.
    /// </summary>
    private static readonly TimeSpan ErrorLifetime = TimeSpan.FromSeconds(30);

    private readonly PodAddresses _addresses;
    private readonly PortForwarding _forwarding;
    private readonly bool _isLongRunning;
    private readonly TimeProvider _time;

    /// <summary>The port forwarding error for each address. The value is null if port forwarding to the address has succeeded.</summary>
    private readonly ConcurrentDictionary<string, PortForwardException?> _forwardErrorsByAddress = new(StringComparer.Ordinal);

    /// <summary>The namespaces in which the latest attempt was denied. Connections that were opened earlier keep working.</summary>
    private readonly ConcurrentDictionary<string, (PortForwardException Error, long At)> _denialsByNamespace = new(StringComparer.Ordinal);

    private volatile Route _route;
    private volatile bool _hasReachedDirectly;
    private long _lastForwardAttemptAt;

    /// <param name="serverName">
    /// The name in the API server's certificate, or null if that name matches the host in the server's URL.
    /// </param>
    /// <param name="isInPod">True if this process runs in a pod of the Kubernetes cluster that it connects to.</param>
    /// <param name="isLongRunning">
    /// True for a long-running process, which can wait for a ready pod before choosing between direct connections and port forwarding.
    /// False for a CLI command, which observes the cluster only once and cannot wait.
    /// </param>
    public PodConnections(Kubernetes client, string? serverName, bool isInPod, TimeProvider time, bool isLongRunning = false)
    {
        _addresses = new(client);
        _forwarding = new(client, serverName);
        _time = time;
        _isLongRunning = isLongRunning;
        _route = isInPod ? Route.Direct : Route.Unknown;
    }

    private enum Route
    {
        Unknown,
        Direct,
        Forwarded,
    }

    /// <summary>Attempts at port forwarding no longer matter once the direct route is known.</summary>
    private bool IsForwarding => _route != Route.Direct && !_forwardErrorsByAddress.IsEmpty;

    /// <summary>Maps a host name to a pod. Use this method if the host name does not contain the pod's name.</summary>
    public void AddHost(string host, ObjectKey pod) => _addresses.Add(host, pod);

    /// <summary>Opens a connection for <see cref="SocketsHttpHandler.ConnectCallback"/>.</summary>
    public ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellationToken) =>
        OpenAsync(context.DnsEndPoint, cancellationToken);

    public async ValueTask<Stream> OpenAsync(DnsEndPoint address, CancellationToken cancellationToken)
    {
        if (await _addresses.FindPodPortAsync(address, cancellationToken) is not { } target)
        {
            return await ConnectDirectlyAsync(address, cancellationToken);
        }

        var route = await GetOrDetectRouteAsync(target.Pod, cancellationToken);
        var defaultsToForwarding = route == Route.Unknown && !_isLongRunning;
        if (route == Route.Forwarded || defaultsToForwarding)
        {
            return await ForwardAsync(address, target, cancellationToken);
        }

        // The program may be running in a different Kubernetes cluster. In that case, the host name could resolve to a pod of the wrong
        // cluster.
        if (route == Route.Unknown && !IPAddress.TryParse(address.Host, out _))
        {
            throw new IOException($"pod {target.Pod} does not exist yet or is not ready");
        }

        return await ConnectDirectlyOrFallBackAsync(address, target, route, cancellationToken);
    }

    private async Task<Stream> ConnectDirectlyOrFallBackAsync(
        DnsEndPoint address,
        PodPort target,
        Route route,
        CancellationToken cancellationToken
    )
    {
        try
        {
            using var timeout = new TimeLimit(DirectDeadline, _time, cancellationToken);
            var connection = await ConnectDirectlyAsync(address, timeout.Token);
            _hasReachedDirectly = true;
            return connection;
        }
        catch (OperationCanceledException)
            when (route == Route.Direct && !_hasReachedDirectly && !cancellationToken.IsCancellationRequested)
        {
            // No direct connection has succeeded yet. A network policy may block this pod but allow the kubelet, so try port forwarding.
            return await _forwarding.OpenAsync(target.Pod, target.Port, cancellationToken);
        }
    }

    /// <summary>
    /// Throws only if port forwarding is denied in the namespace or fails for all members. Long-running processes call this
    /// method instead of <see cref="ThrowIfMembersUnreachable"/>.
    /// </summary>
    /// <exception cref="CommandException">The cause is not specific to one pod.</exception>
    public void EnsurePortForwardingWorks(string @namespace)
    {
        if (IsForwarding && _denialsByNamespace.TryGetValue(@namespace, out var denial) && _time.GetElapsedTime(denial.At) < ErrorLifetime)
        {
            throw new CommandException($"cannot reach the pods: {denial.Error.Message}. {denial.Error.Remedy}");
        }

        var hasForwardedRecently = _time.GetElapsedTime(Volatile.Read(ref _lastForwardAttemptAt)) < ErrorLifetime;
        if (hasForwardedRecently && _forwardErrorsByAddress.Values.All(failure => failure is { IsPodSpecific: false }))
        {
            ThrowIfMembersUnreachable();
        }
    }

    /// <summary>
    /// Throws if port forwarding to a member failed. Call this method after querying the members, so that a broken route is not mistaken
    /// for an unresponsive member.
    /// </summary>
    /// <exception cref="CommandException">Some members could not be reached.</exception>
    public void ThrowIfMembersUnreachable()
    {
        var routeErrorsByAddress = CollectRouteErrors();
        if (!IsForwarding || routeErrorsByAddress.Count == 0)
        {
            return;
        }

        var firstError = routeErrorsByAddress.First().Value;
        var addresses = ShortList.Join(routeErrorsByAddress.Select(route => route.Key), limit: 1);
        throw new CommandException($"cannot reach {addresses}: {firstError.Message}. {firstError.Remedy}");
    }

    /// <summary>Returns the port forwarding errors by address. Omits the errors of single pods if any other pod was reached.</summary>
    private SortedDictionary<string, PortForwardException> CollectRouteErrors()
    {
        var isAnyPodReached = _forwardErrorsByAddress.Values.Any(error => error is null);
        var routeErrorsByAddress = new SortedDictionary<string, PortForwardException>(StringComparer.Ordinal);
        foreach (var (address, error) in _forwardErrorsByAddress)
        {
            if (error is null)
            {
                continue;
            }

            var affectsOnlyOnePod = isAnyPodReached && error.IsPodSpecific;
            if (!affectsOnlyOnePod)
            {
                routeErrorsByAddress[address] = error;
            }
        }

        return routeErrorsByAddress;
    }

    /// <summary>
    /// Returns a message that names the members that did not respond through port forwarding. Returns null if <c>members</c> is empty or
    /// the connections were direct.
    /// </summary>
    public string? DescribeUnresponsiveMembers(IReadOnlyCollection<string> memberNames)
    {
        if (memberNames.Count == 0 || !IsForwarding)
        {
            return null;
        }

        var verb = memberNames.Count == 1 ? "is" : "are";
        return $"{string.Join(", ", memberNames)} {verb} not responding to requests forwarded through the API server";
    }

    /// <summary>
    /// Each connection checks its own pod until the route is known. An inconclusive check therefore affects no other pod.
    /// </summary>
    private async Task<Route> GetOrDetectRouteAsync(ObjectKey pod, CancellationToken cancellationToken)
    {
        if (_route != Route.Unknown)
        {
            return _route;
        }

        var detectedRoute = await _addresses.CanResolveLocallyAsync(pod, DirectDeadline, _time, cancellationToken) switch
        {
            true => Route.Direct,
            false => Route.Forwarded,
            null => Route.Unknown,
        };
        if (detectedRoute == Route.Unknown)
        {
            // Another connection may have detected the route in the meantime.
            return _route;
        }

        _route = detectedRoute;
        return detectedRoute;
    }

    private async Task<Stream> ForwardAsync(DnsEndPoint address, PodPort target, CancellationToken cancellationToken)
    {
        var hostAndPort = $"{address.Host}:{address.Port}";
        Volatile.Write(ref _lastForwardAttemptAt, _time.GetTimestamp());

        // Record the attempt as failed until it succeeds, because the caller may cancel before the API server responds.
        var timeoutError = PortForwardException.CreateTimeout(target.Pod);
        _forwardErrorsByAddress.TryAdd(hostAndPort, timeoutError);
        try
        {
            var connection = await _forwarding.OpenAsync(target.Pod, target.Port, cancellationToken);
            _forwardErrorsByAddress[hostAndPort] = null;
            _denialsByNamespace.TryRemove(target.Pod.Namespace, out _);
            return connection;
        }
        catch (PortForwardException exception)
        {
            RecordForwardError(hostAndPort, target.Pod.Namespace, exception);
            if (_isLongRunning)
            {
                // The route was chosen from a pod's DNS record, which may have been outdated.
                Interlocked.CompareExchange(ref _route, Route.Unknown, comparand: Route.Forwarded);
            }

            throw;
        }
    }

    private void RecordForwardError(string hostAndPort, string namespaceName, PortForwardException error)
    {
        if (error.IsDenied)
        {
            _forwardErrorsByAddress[hostAndPort] = error;
            _denialsByNamespace[namespaceName] = (error, _time.GetTimestamp());
            return;
        }

        _forwardErrorsByAddress.AddOrUpdate(hostAndPort, error, (_, previousError) =>
        {
            var hasSucceededBefore = previousError is null;
            return hasSucceededBefore ? null : error;
        });
    }

    public static async Task<Stream> ConnectDirectlyAsync(DnsEndPoint address, CancellationToken cancellationToken)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(address, cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
