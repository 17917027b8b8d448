using System.Net;
using System.Security.Cryptography.X509Certificates;

namespace GitOpsOperator.Sandbox.Git;

/// <summary>Options for the Git server that the tests, the demo and the sandbox use.</summary>
public sealed record GitHttpServerOptions
{
    /// <summary>The directory that contains the bare repositories. Each direct child is served as <c>/NAME</c>.</summary>
    public required string Root { get; init; }

    public IPAddress Address { get; init; } = IPAddress.Loopback;

    /// <summary>The port to listen on. 0 selects a free port.</summary>
    public int Port { get; init; }

    /// <summary>
    /// Returns the required password for basic authentication, and is called for each request. Null disables authentication.
    /// </summary>
    public Func<string>? Token { get; init; }

    /// <summary>The certificate for HTTPS, or null for plain HTTP.</summary>
    public X509Certificate2? Certificate { get; init; }

    /// <summary>The time after which a request is aborted and its Git process is terminated.</summary>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromMinutes(2);

    public string GitProgram { get; init; } = "git";

    /// <summary>Maps the old names of renamed repositories to their new names. Requests for an old name are redirected.</summary>
    public IReadOnlyDictionary<string, string> Renamed { get; init; } = new Dictionary<string, string>();
}
