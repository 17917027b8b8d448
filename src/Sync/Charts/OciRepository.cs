using System.Net;
using System.Net.Http.Headers;
using System.Text.Json;

namespace GitOpsOperator.Sync.Charts;

/// <summary>Reads one repository of an OCI registry. The instance keeps its token, and is not safe for concurrent use.</summary>
/// <param name="url">The repository's URL, in the form https://HOST/v2/NAME/.</param>
internal sealed partial class OciRepository(ChartClient client, Uri url, PermittedPrefix scope)
{
    private const int MaxJsonBytes = 4 << 20;
    private const int MaxTagPages = 50;
    private const string ManifestType = "application/vnd.oci.image.manifest.v1+json";

    /// <summary>A registry can return status 404 for a manifest whose type the request does not accept.</summary>
    private const string ImageTypes =
        $"{ManifestType}, application/vnd.oci.image.index.v1+json, application/vnd.docker.distribution.manifest.v2+json, "
        + "application/vnd.docker.distribution.manifest.list.v2+json";

    /// <summary>Helm used the second type before version 3.7.</summary>
    private static readonly string[] ChartTypes = ["application/vnd.cncf.helm.chart.content.v1.tar+gzip", "application/tar+gzip"];

    private AuthenticationHeaderValue? _authorization;

    private string Name => url.AbsolutePath["/v2".Length..].Trim('/');

    public async Task<RemoteArchive> ResolveAsync(
        string version,
        string? digest,
        ChartLimits limits,
        ChartCache cache,
        CancellationToken cancellationToken
    )
    {
        var reference = digest ?? await SelectTagAsync(version, cancellationToken);
        if (!(digest is null ? TagPattern() : DigestPattern()).IsMatch(reference))
        {
            throw Fail($"\"{Redaction.Sanitize(reference)}\" is not a valid version, range, tag or SHA-256 digest. Correct the reference");
        }

        var manifest = await ReadManifestAsync(reference, digest, cache, cancellationToken);
        var layer = ListItems(ParseJson(manifest), "layers").FirstOrDefault(item => ChartTypes.Contains(FindText(item, "mediaType")));
        var layerDigest = FindText(layer, "digest") ?? "";
        if (!DigestPattern().IsMatch(layerDigest))
        {
            throw Fail("the manifest has no Helm chart layer with a SHA-256 digest. Check that the artifact is a chart");
        }

        var blob = new ChartRequest(new(url, $"blobs/{layerDigest}"), scope, Authorization: null, limits.ArchiveBytes);
        return new(reference, layerDigest, async token => (await SendAsync(blob, token)).Body);
    }

    /// <param name="reference">A valid tag or digest.</param>
    /// <exception cref="ChartException">The request failed, or another server, such as a proxy's login page, has responded.</exception>
    public async Task<HttpStatusCode> ProbeImageAsync(string reference, CancellationToken cancellationToken)
    {
        var request = CreateJsonRequest(new(url, $"manifests/{reference}"), ImageTypes) with { IsHead = true };
        var (_, response) = await SendAsync(request, cancellationToken);
        var isFromRegistry = response.Status switch
        {
            HttpStatusCode.OK => FindDigest(response.Headers) is not null || ImageTypes.Split(", ").Contains(response.MediaType),
            HttpStatusCode.NotFound => response.Url.AbsolutePath.Contains("/manifests/", StringComparison.Ordinal),
            _ => true,
        };
        return isFromRegistry
            ? response.Status
            : throw Fail("the response is not an image manifest. Check whether a proxy redirects the request to a login page");
    }

    /// <summary>Docker Hub counts each GET of a manifest against its quota, but no HEAD request.</summary>
    private async Task<byte[]> ReadManifestAsync(string reference, string? digest, ChartCache cache, CancellationToken cancellationToken)
    {
        var request = CreateJsonRequest(new(url, $"manifests/{reference}"), ManifestType);
        var currentDigest = digest ?? FindDigest((await SendAsync(request with { IsHead = true }, cancellationToken)).Response.Headers);
        if (currentDigest is not null && cache.Read($"manifest {url} {currentDigest}") is { } cached)
        {
            return cached;
        }

        var (manifest, (_, headers)) = await SendAsync(request, cancellationToken);
        digest ??= FindDigest(headers);
        if (digest is not null)
        {
            ChartArchive.VerifyDigest(manifest, digest, $"manifest of {Name}");
            cache.Write($"manifest {url} {digest}", manifest);
        }

        return manifest;
    }

    private static string? FindDigest(HttpResponseHeaders headers) =>
        headers.TryGetValues("Docker-Content-Digest", out var values) ? values.FirstOrDefault(DigestPattern().IsMatch) : null;

    private ChartRequest CreateJsonRequest(Uri target, string type) =>
        new(target, scope, Authorization: null, MaxJsonBytes) { Accept = type };

    /// <summary>Tags cannot contain "+", so Helm replaces it with "_".</summary>
    private async Task<string> SelectTagAsync(string version, CancellationToken cancellationToken)
    {
        if (VersionRange.IsExact(version) || VersionRange.Parse(version) is null)
        {
            return version.Replace('+', '_');
        }

        var versions = new List<string>();
        var page = new Uri(url, "tags/list?n=1000");
        for (var count = 0; count < MaxTagPages && versions.Count < MaxTagPages * 1000; count++)
        {
            var (body, (_, headers)) = await SendAsync(CreateJsonRequest(page, "application/json"), cancellationToken);
            var tags = ListItems(ParseJson(body), "tags").Select(tag => tag.ToString()).Where(tag => TagPattern().IsMatch(tag));
            versions.AddRange(tags.Select(tag => tag.Replace('_', '+')));
            var next = NextPagePattern().Match(headers.TryGetValues("Link", out var links) ? string.Join(',', links) : "");
            if (!next.Success)
            {
                return VersionRange.Select(versions, version)?.Replace('+', '_')
                    ?? throw Fail($"no tag matches \"{Redaction.Sanitize(version)}\". Specify a published version");
            }

            page = ChartUrl.Resolve(page, next.Groups[1].Value);
        }

        throw Fail("the repository has too many tags. Specify an exact version");
    }

    private async Task<(byte[] Body, ChartResponse Response)> SendAsync(ChartRequest request, CancellationToken cancellationToken)
    {
        using var body = new MemoryStream();
        request = request with { Authorization = _authorization };
        var response = await client.DownloadAsync(request with { AcceptsChallenge = true }, body, cancellationToken);
        if (response.IsChallenge)
        {
            var bearer = response.Headers.WwwAuthenticate.FirstOrDefault(challenge => challenge.Scheme.ToLowerInvariant() is "bearer");
            var credentials = await ChartClient.ReadCredentialsAsync(scope.Location, cancellationToken);
            _authorization = bearer is null ? credentials : await RequestTokenAsync(bearer.Parameter ?? "", credentials, cancellationToken);
            response = await client.DownloadAsync(request with { Authorization = _authorization }, body, cancellationToken);
        }

        return (body.ToArray(), response);
    }

    private async Task<AuthenticationHeaderValue> RequestTokenAsync(
        string challenge,
        AuthenticationHeaderValue? credentials,
        CancellationToken cancellationToken
    )
    {
        var parameters = ParameterPattern().Matches(challenge).ToLookup(match => match.Groups[1].Value, match => match.Groups[2].Value);
        var realm = ChartUrl.Resolve(url, parameters["realm"].FirstOrDefault());
        var realmScope = ChartUrl.HaveSameOrigin(realm, url) ? scope : client.FollowLink(realm, "the token service", scope);
        if (credentials is not null && realmScope.IsUnlisted)
        {
            throw client.RefuseLink(realm, "the token service", "it would receive the password");
        }

        if (credentials is not null && url.Scheme == "https" && realm.Scheme != "https")
        {
            throw Fail($"the token service {ChartUrl.Describe(realm)} would receive the password without TLS. Enable TLS for the service");
        }

        // The challenge's own scope is ignored, because the token needs no permission other than pulling from this repository.
        var service = Uri.EscapeDataString(parameters["service"].FirstOrDefault() ?? "");
        var query = $"{realm.Query}&service={service}&scope={Uri.EscapeDataString($"repository:{Name}:pull")}".TrimStart('?', '&');
        var request = new ChartRequest(new(realm, $"?{query}"), realmScope with { Url = realm }, credentials, MaxJsonBytes);
        using var body = new MemoryStream();
        await client.DownloadAsync(request, body, cancellationToken);
        var json = ParseJson(body.ToArray());
        return (FindText(json, "token") ?? FindText(json, "access_token")) is { } token && token.All(letter => letter is > ' ' and <= '~')
            ? new("Bearer", token)
            : throw Fail("the token service returned no valid token. Check the username and passwordFile of the location");
    }

    private JsonElement ParseJson(byte[] body)
    {
        try
        {
            // Invalid Unicode is detected only when a string is read.
            for (var reader = new Utf8JsonReader(body); reader.Read(); )
            {
                _ = reader.TokenType is JsonTokenType.String or JsonTokenType.PropertyName ? reader.GetString() : null;
            }

            return JsonElement.Parse(body);
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException)
        {
            throw Fail("the response is not valid JSON. Check that the server is an OCI registry");
        }
    }

    private static JsonElement? Find(JsonElement parent, string name, JsonValueKind kind) =>
        parent.ValueKind == JsonValueKind.Object && parent.TryGetProperty(name, out var value) && value.ValueKind == kind ? value : null;

    private static string? FindText(JsonElement parent, string name) => Find(parent, name, JsonValueKind.String)?.GetString();

    private static List<JsonElement> ListItems(JsonElement parent, string name) =>
        Find(parent, name, JsonValueKind.Array)?.EnumerateArray().ToList() ?? [];

    private ChartException Fail(string causeAndFix) => new($"cannot pull oci://{url.Authority}/{Redaction.Sanitize(Name)}: {causeAndFix}");

    [GeneratedRegex(@"^[A-Za-z0-9_][A-Za-z0-9._-]{0,127}\z")]
    private static partial Regex TagPattern();

    [GeneratedRegex(@"^sha256:[0-9a-f]{64}\z")]
    private static partial Regex DigestPattern();

    [GeneratedRegex("""<([^<>]*)>\s*;\s*rel="?next""")]
    private static partial Regex NextPagePattern();

    [GeneratedRegex("\\b(realm|service)=\"?([^\",]*)")]
    private static partial Regex ParameterPattern();
}
