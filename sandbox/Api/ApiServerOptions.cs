using System.Net;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace GitOpsOperator.Sandbox.Api;

/// <summary>The endpoints and limits of the API server.</summary>
public sealed record ApiServerOptions
{
    /// <summary>The endpoints to listen on. Port 0 selects a free port. The kubeconfig uses the first endpoint.</summary>
    public IReadOnlyList<IPEndPoint> Endpoints { get; init; } = [new IPEndPoint(IPAddress.Loopback, 0)];

    /// <summary>
    /// The path of an additional Unix socket, or null to use only TCP. The socket also uses TLS, and it is reachable from other network
    /// namespaces.
    /// </summary>
    public string? UnixSocket { get; init; }

    /// <summary>
    /// Additional host names and IP addresses for the server certificate, such as the address of a forwarder to the Unix socket.
    /// </summary>
    public IReadOnlyList<string> CertificateNames { get; init; } = ["localhost", "127.0.0.1"];

    /// <summary>The audit log file, which has one line for each write by a service account. Null disables the audit log.</summary>
    public string? AuditFile { get; init; }

    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>The logger for internal server errors.</summary>
    public ILogger Logger { get; init; } = NullLogger.Instance;

    /// <summary>
    /// The number of changes to retain. A watch that starts at an older revision fails with 410, as it does in Kubernetes after compaction.
    /// </summary>
    public int HistoryLimit { get; init; } = 2_000;

    /// <summary>The number of events that a slow client can fall behind before the server closes its watch.</summary>
    public int WatchBuffer { get; init; } = 1_000;

    /// <summary>The maximum size of a request body. In Kubernetes, this limit derives from etcd's request size limit.</summary>
    public int MaxBodyBytes { get; init; } = 3 * 1024 * 1024;

    /// <summary>The interval between bookmarks on a watch that requested them.</summary>
    public TimeSpan BookmarkInterval { get; init; } = TimeSpan.FromSeconds(10);
}
