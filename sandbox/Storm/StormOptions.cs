namespace GitOpsOperator.Sandbox.Storm;

/// <summary>Options for running a storm, which is a test of an etcd cluster under random faults.</summary>
public sealed record StormOptions
{
    /// <summary>The random seed. The same seed produces the same sequence of actions.</summary>
    public required int Seed { get; init; }

    /// <summary>How long faults are injected. Setup and verification take a few additional minutes.</summary>
    public required TimeSpan Duration { get; init; }

    /// <summary>The path of the operator's executable.</summary>
    public required string Operator { get; init; }

    /// <summary>The directory for all files that the storm writes.</summary>
    public required string Directory { get; init; }

    /// <summary>The directory that scripts/binaries.sh populated.</summary>
    public required string Binaries { get; init; }

    /// <summary>Whether connections use TLS, with certificates that the operator issues.</summary>
    public bool Tls { get; init; }

    /// <summary>The directory that receives the client certificate from the operator, or null if TLS is disabled.</summary>
    public string? Certificates => Tls ? Path.Combine(Directory, "certificates") : null;

    /// <summary>How long the operator waits for an unresponsive member. The value is short, so that many outages exceed it.</summary>
    public TimeSpan Grace { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>The time limit for the cluster to converge after all faults are healed.</summary>
    public TimeSpan Settling { get; init; } = TimeSpan.FromMinutes(8);
}
