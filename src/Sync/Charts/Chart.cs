namespace GitOpsOperator.Sync.Charts;

/// <summary>A downloaded Helm chart.</summary>
/// <param name="Version">The version in Chart.yaml.</param>
/// <param name="Digest">The digest of the archive, in the form <c>sha256:HEX</c>.</param>
/// <param name="Files">The regular files, by their path from the chart's root.</param>
public sealed record Chart(string Version, string Digest, IReadOnlyDictionary<string, byte[]> Files);

/// <param name="Repository">The URL of an HTTP repository, or <c>oci://HOST/PATH</c>.</param>
/// <param name="Name">The chart's name. It is empty if <paramref name="Repository"/> is a complete OCI repository.</param>
/// <param name="Version">An exact version, a range or an OCI tag. An empty string selects the newest version.</param>
public sealed record ChartReference(string Repository, string Name, string Version)
{
    /// <summary>The digest of an OCI manifest, which takes precedence over the version.</summary>
    public string? Digest { get; init; }
}

/// <summary>Thrown when a chart is unavailable. The message contains no credentials and no response body.</summary>
public sealed class ChartException(string message) : Exception(message)
{
    /// <summary>True if the chart's own repository is not permitted. It is false for a refused redirect or dependency.</summary>
    public bool IsNotPermitted { get; init; }

    /// <summary>True if the same request may succeed later, for example after a timeout.</summary>
    public bool IsTemporary { get; init; }
}

internal sealed record ChartLimits
{
    public long IndexBytes { get; init; } = 64 << 20;

    public long ArchiveBytes { get; init; } = 16 << 20;

    /// <summary>Applies to each archive, and to the sum of the archives that one chart depends on.</summary>
    public long UnpackedBytes { get; init; } = 64 << 20;

    public int Files { get; init; } = 10_000;

    public long CacheBytes { get; init; } = 256 << 20;
}

/// <summary>A resolved chart version that has not been downloaded yet.</summary>
/// <param name="Digest">The expected digest. It is optional in the index of an HTTP repository.</param>
internal sealed record RemoteArchive(string Version, string? Digest, Func<CancellationToken, Task<byte[]>> DownloadAsync);
