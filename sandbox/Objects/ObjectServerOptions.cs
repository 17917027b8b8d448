using System.Net;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Http;

namespace GitOpsOperator.Sandbox.Objects;

/// <param name="Directory">The root directory. Each subdirectory is a bucket.</param>
/// <param name="KeyId">The only access key ID that the server accepts.</param>
public sealed record ObjectServerOptions(string Directory, string KeyId, string Secret)
{
    public IPAddress Address { get; init; } = IPAddress.Loopback;

    /// <summary>The port to listen on. 0 selects a free port.</summary>
    public int Port { get; init; }

    /// <summary>The certificate for HTTPS, or null for plain HTTP.</summary>
    public X509Certificate2? Certificate { get; init; }

    /// <summary>The clock for the modification times of objects.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>A hook that lets tests inject request failures. It returns true if it sent a response or aborted the connection.</summary>
    public Func<HttpContext, Task<bool>>? Disturb { get; init; }
}
