namespace GitOpsOperator.Sync.Charts;

/// <summary>
/// Downloads, verifies and caches Helm charts. <c>helm pull</c> is unsuitable, because it follows links to private hosts, forwards
/// credentials, and ignores the index's digests. All methods are safe for concurrent use.
/// </summary>
public sealed class ChartStore(IReadOnlyList<ChartLocation> locations, string cacheFolder, TimeProvider time) : IDisposable
{
    private static readonly TimeSpan IndexLifetime = TimeSpan.FromMinutes(1);

    private readonly Dictionary<Uri, (long Started, Task<RepositoryIndex> Download)> _indexes = [];
    private ChartClient? _client;

    /// <summary>A proxy URL, <see cref="ProxyChoice.None"/>, or an empty string to use the environment variables.</summary>
    public string Proxy { get; init; } = "";

    /// <summary>The setting that a refusal tells the user to change.</summary>
    public string LocationSetting { get; init; } = "helm.locations";

    internal ChartLimits Limits { get; init; } = new();

    internal PublicNetwork Network { get; init; } = new();

    private ChartCache Cache => new(cacheFolder, Limits.CacheBytes, time);

    private ChartClient Client =>
        LazyInitializer.EnsureInitialized(ref _client, () => new(locations, LocationSetting, Proxy, time) { Network = Network });

    /// <summary>Returns null if the chart's own repository is permitted. It sends no request.</summary>
    public string? ExplainRefusal(ChartReference chart) =>
        Client.FindRepository(GetRepository(chart)) is null ? Client.DescribeRefusal("the chart repository", GetRepository(chart)) : null;

    /// <exception cref="ChartException">The chart is not permitted, unavailable or invalid.</exception>
    public async Task<Chart> GetAsync(ChartReference chart, CancellationToken cancellationToken) =>
        (await LoadAsync(chart, cancellationToken)).Chart;

    /// <summary>
    /// Returns a chart's files with each missing dependency as an archive in charts/. Subcharts with the wrong version are removed. The
    /// caller must already have copied file:// dependencies to charts/.
    /// </summary>
    /// <exception cref="ChartException">A dependency is not permitted, unavailable or invalid.</exception>
    public async Task<IReadOnlyDictionary<string, byte[]>> AddDependenciesAsync(
        IReadOnlyDictionary<string, byte[]> files,
        CancellationToken cancellationToken
    )
    {
        var completed = new Dictionary<string, byte[]>(files, StringComparer.Ordinal);
        await new ChartDependencies(completed, Limits, LoadAsync).AddAsync(cancellationToken);
        return completed;
    }

    public void Dispose() => _client?.Dispose();

    private static string GetRepository(ChartReference chart) =>
        ChartUrl.IsOci(chart.Repository) ? $"{chart.Repository.TrimEnd('/')}/{chart.Name}" : chart.Repository;

    private async Task<(Chart Chart, byte[] Archive)> LoadAsync(ChartReference chart, CancellationToken cancellationToken)
    {
        var repository = GetRepository(chart);
        var (url, scope) = Client.FindRepository(repository) ?? throw new ChartException(ExplainRefusal(chart)!) { IsNotPermitted = true };
        var name = $"{(chart.Name.Length > 0 ? chart.Name : ChartUrl.Describe(repository))} {chart.Version}".TrimEnd();

        // A download can involve several locations. With all of them in the key, a cached chart cannot outlive the permission for any.
        var keyPrefix = string.Join('\n', [.. locations.Select(location => location.Url).Order(StringComparer.Ordinal), url, chart.Name]);
        var pin = chart.Digest ?? (VersionRange.IsExact(chart.Version) ? chart.Version : null);
        if (pin is not null && Cache.Read($"{keyPrefix}\npinned {pin}") is { } pinned)
        {
            return (ChartArchive.Unpack(pinned, name, Limits), pinned);
        }

        var remote = scope.IsOci
            ? await new OciRepository(Client, url, scope).ResolveAsync(chart.Version, chart.Digest, Limits, Cache, cancellationToken)
            : await ResolveInIndexAsync(chart, new(url, "index.yaml"), scope, cancellationToken);
        var key = pin is null ? $"{keyPrefix}\nresolved {remote.Digest ?? remote.Version}" : $"{keyPrefix}\npinned {pin}";
        if (Cache.Read(key) is { } resolved)
        {
            return (ChartArchive.Unpack(resolved, name, Limits), resolved);
        }

        var archive = await remote.DownloadAsync(cancellationToken);
        ChartArchive.VerifyDigest(archive, remote.Digest, $"archive of {name}");
        var unpacked = ChartArchive.Unpack(archive, name, Limits);
        Cache.Write(key, archive);
        return (unpacked, archive);
    }

    private async Task<RemoteArchive> ResolveInIndexAsync(
        ChartReference chart,
        Uri indexUrl,
        PermittedPrefix scope,
        CancellationToken cancellationToken
    )
    {
        var failure = $"cannot find {Redaction.Sanitize($"{chart.Name} {chart.Version}")} in {ChartUrl.Describe(indexUrl)}";
        if (chart.Digest is not null)
        {
            throw new ChartException($"{failure}: only OCI charts have a manifest digest. Remove the digest");
        }

        var index = await GetIndexAsync(indexUrl, scope).WaitAsync(cancellationToken);
        var entries = index.ListVersions(chart.Name, cancellationToken);
        var version = VersionRange.Select(entries.ConvertAll(entry => entry.Version), chart.Version);
        var entry = entries.Find(entry => entry.Version == version)
            ?? throw new ChartException(
                entries.Count == 0
                    ? $"{failure}: the index has no chart with this name. Check the name and the repository's URL"
                    : $"{failure}: no version matches. Specify a published version or a valid range"
            );
        if (entry.Url is not null && ChartUrl.IsOci(entry.Url))
        {
            return await ResolveOciLinkAsync(entry.Url, entry.Version, scope, cancellationToken);
        }

        var archiveUrl = ChartUrl.Resolve(indexUrl, entry.Url);
        var archiveScope = Client.FollowLink(archiveUrl, "the archive", scope);
        return new(entry.Version, entry.Digest, token => DownloadArchiveAsync(archiveUrl, archiveScope, token));
    }

    /// <summary>Repositories that moved to a registry, such as Bitnami's, list their archives as oci://HOST/PATH:TAG.</summary>
    private Task<RemoteArchive> ResolveOciLinkAsync(
        string link,
        string version,
        PermittedPrefix referrer,
        CancellationToken cancellationToken
    )
    {
        var colon = link.LastIndexOf(':');
        var (repository, tag) = colon > link.LastIndexOf('/') ? (link[..colon], link[(colon + 1)..]) : (link, version);
        var linkUrl = ChartUrl.Parse(repository) ?? throw new ChartException(Client.DescribeRefusal("the archive", repository));
        var (url, scope) = Client.FindRepository(repository) ?? (linkUrl, Client.FollowLink(linkUrl, "the archive", referrer));
        return new OciRepository(Client, url, scope).ResolveAsync(tag, digest: null, Limits, Cache, cancellationToken);
    }

    private async Task<byte[]> DownloadArchiveAsync(Uri url, PermittedPrefix scope, CancellationToken cancellationToken)
    {
        using var archive = new MemoryStream();
        var credentials = await ChartClient.ReadCredentialsAsync(scope.Location, cancellationToken);
        await Client.DownloadAsync(new(url, scope, credentials, Limits.ArchiveBytes), archive, cancellationToken);
        return archive.ToArray();
    }

    private Task<RepositoryIndex> GetIndexAsync(Uri url, PermittedPrefix scope)
    {
        lock (_indexes)
        {
            foreach (var (indexUrl, (started, download)) in _indexes)
            {
                if (download.IsFaulted || (download.IsCompleted && time.GetElapsedTime(started) > IndexLifetime))
                {
                    _indexes.Remove(indexUrl);
                }
            }

            if (!_indexes.TryGetValue(url, out var index))
            {
                _indexes[url] = index = (time.GetTimestamp(), RepositoryIndex.DownloadAsync(Client, url, scope, Limits.IndexBytes));
            }

            return index.Download;
        }
    }
}
