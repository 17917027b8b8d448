using System.Net;

namespace GitOpsOperator.Sync.Charts;

/// <param name="Exists">Null if the lookup has failed.</param>
/// <param name="Reason">Why the image is missing or the lookup has failed, without a period.</param>
public sealed record ImageLookup(bool? Exists, string Reason = "")
{
    /// <inheritdoc cref="ChartException.IsTemporary"/>
    public bool IsTemporary { get; init; }
}

/// <summary>Looks up whether images exist. It remembers the results, because every poll reviews the open pull requests again.</summary>
/// <param name="mirrors">Maps a registry to the host and path that serve its images.</param>
public sealed partial class ImageRegistries(IReadOnlyList<ChartLocation> locations, IDictionary<string, string> mirrors, TimeProvider time)
    : IDisposable
{
    private const string Setting = "imageLookup.locations";

    private static readonly TimeSpan FoundLifetime = TimeSpan.FromHours(1);
    private static readonly TimeSpan UnusedLifetime = TimeSpan.FromDays(1);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMinutes(1);

    private readonly Dictionary<string, (long Started, Task<ImageLookup>? Result, Task<ImageLookup>? EarlierResult)> _lookups = [];
    private readonly SemaphoreSlim _slots = new(16);
    private readonly CancellationTokenSource _disposal = new();
    private readonly ChartClient _client = new(locations, Setting, proxy: "", time) { Network = new() };

    /// <summary>
    /// The lookup continues if the caller stops waiting, so that the next review has the result of a slow registry. A result stays valid
    /// until an equally certain one replaces it, so that an outage or a slow retry does not change a pull request's check.
    /// </summary>
    public Task<ImageLookup> LookUpAsync(string image)
    {
        lock (_lookups)
        {
            foreach (var (name, _) in _lookups.Where(lookup => time.GetElapsedTime(lookup.Value.Started) > UnusedLifetime))
            {
                _lookups.Remove(name);
            }

            var (started, result, earlierResult) = _lookups.GetValueOrDefault(image);
            var known = result?.IsCompletedSuccessfully == true && Replaces(result.Result, earlierResult?.Result) ? result : earlierResult;
            var lifetime = known is { Result.Exists: true } ? FoundLifetime : RetryInterval;
            if (result is null || (result.IsCompleted && time.GetElapsedTime(started) > lifetime))
            {
                result = Task.Run(() => RequestAsync(image, _disposal.Token));
                _lookups[image] = (time.GetTimestamp(), result, known);
            }

            return known ?? result;
        }
    }

    public void Dispose()
    {
        _disposal.Cancel();
        _client.Dispose();
    }

    private static bool Replaces(ImageLookup lookup, ImageLookup? earlier) =>
        lookup.Exists is not null || (!lookup.IsTemporary && earlier?.Exists is null);

    private async Task<ImageLookup> RequestAsync(string image, CancellationToken cancellationToken)
    {
        var name = ImagePattern().Match(ManifestPolicy.AddDefaultRegistry(image));
        if (!name.Success)
        {
            return new(Exists: false, "the name is not a valid image reference");
        }

        var (registry, path) = (name.Groups["registry"].Value, name.Groups["path"].Value);
        path = registry == "docker.io" && !path.Contains('/') ? $"library/{path}" : path;
        var server = mirrors.TryGetValue(registry, out var mirror) ? mirror.TrimEnd('/') : registry;
        var notPermitted = new ImageLookup(Exists: null, $"the registry is private or not permitted. Add oci://{server} to {Setting}");
        if (_client.FindRepository($"oci://{server}/{path}") is not var (url, scope))
        {
            return notPermitted;
        }

        // The container runtime ignores a tag if the image also has a digest.
        var reference = name.Groups["reference"].Success ? name.Groups["reference"].Captures[^1].Value : "latest";
        await _slots.WaitAsync(cancellationToken);
        try
        {
            return await new OciRepository(_client, url, scope).ProbeImageAsync(reference, cancellationToken) switch
            {
                HttpStatusCode.OK => new(Exists: true),
                HttpStatusCode.NotFound => new(Exists: false, $"{server} does not have it"),
                HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden => new(
                    Exists: null,
                    $"{server} denies access. Check the image's name, or add credentials to {Setting}"
                ),
                var status => new(Exists: null, $"{server} returned HTTP {(int)status}") { IsTemporary = ChartClient.IsTemporary(status) },
            };
        }
        catch (ChartException exception)
        {
            return exception.IsNotPermitted ? notPermitted : new(Exists: null, exception.Message) { IsTemporary = exception.IsTemporary };
        }
        finally
        {
            _slots.Release();
        }
    }

    [GeneratedRegex(
        @"^(?<registry>[][A-Za-z0-9.:-]+)/(?<path>[a-z0-9][a-z0-9._-]*(/[a-z0-9][a-z0-9._-]*)*)"
            + @"(:(?<reference>[A-Za-z0-9_][A-Za-z0-9._-]{0,127}))?(@(?<reference>[a-z0-9]+:[0-9a-f]{32,128}))?\z"
    )]
    private static partial Regex ImagePattern();
}
