using System.Net;
using System.Net.Http.Json;
using System.Text.Json;

namespace GitOpsOperator.Sync.Forges;

/// <summary>JSON over <see cref="ForgeHttp"/>, for forges that have no client library worth its weight.</summary>
#pragma warning disable CA1001 // Its client is there for as long as the process, and connections end by themselves.
internal sealed class ForgeApi
#pragma warning restore CA1001
{
    public static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
        DefaultIgnoreCondition = System.Text.Json.Serialization.JsonIgnoreCondition.WhenWritingNull,
    };

    private readonly ForgeOptions _options;
    private readonly ForgeApiConventions _manners;
    private readonly HttpClient _http;

    /// <param name="network">For tests: what requests are sent through in the end.</param>
    public ForgeApi(ForgeOptions options, ForgeApiConventions manners, TimeProvider time, HttpMessageHandler? network = null)
    {
        _options = options;
        _manners = manners;

        // Requests have a deadline each, which does not count the time that a write waits for its turn.
        _http = new(new ForgeHttp(options, manners.RateLimitHeaders, time, network ?? ForgeHttp.Network(options)))
        {
            Timeout = Timeout.InfiniteTimeSpan,
        };
    }

    /// <param name="path">Below the API's root, escaped, with its query.</param>
    /// <returns>Whatever the forge answers, refusals included.</returns>
    /// <exception cref="ForgeException">There is no answer, or one that asks for a pause.</exception>
    public async Task<ForgeAnswer> AskAsync(HttpMethod method, string path, object? body, CancellationToken cancellationToken)
    {
        string? token;
        try
        {
            token = await AccessToken.ReadAsync(_options.TokenFile, cancellationToken);
        }
        catch (UnusableTokenException e)
        {
            throw new ForgeException(ForgeErrorKind.Auth, e.Message, null, e);
        }

        // Joined by hand: Uri would drop the last part of a root that does not end with a slash.
        using var request = new HttpRequestMessage(method, new Uri($"{_options.Api.AbsoluteUri.TrimEnd('/')}/{path}"));
        request.Headers.TryAddWithoutValidation("User-Agent", "gitops-operator");
        request.Headers.TryAddWithoutValidation(_manners.TokenHeader, _manners.TokenPrefix + token);
        request.Content = body is null ? null : JsonContent.Create(body, body.GetType(), options: Json);
        using var response = await _http.SendAsync(request, cancellationToken);
        return new(
            response.StatusCode,
            await response.Content.ReadAsByteArrayAsync(cancellationToken),
            response.Headers.TryGetValues("Link", out var links) ? string.Join(", ", links) : "",
            new Redaction("", token)
        );
    }

    /// <exception cref="ForgeException">The forge does not do what was asked.</exception>
    public async Task<T> AskAsync<T>(HttpMethod method, string path, object? body, CancellationToken cancellationToken) =>
        Read<T>(await AskAsync(method, path, body, cancellationToken));

    /// <returns>Null where there is no such thing.</returns>
    /// <exception cref="ForgeException">The forge does not do what was asked.</exception>
    public async Task<T?> FindAsync<T>(HttpMethod method, string path, object? body, CancellationToken cancellationToken)
        where T : class
    {
        var answer = await AskAsync(method, path, body, cancellationToken);
        return answer.Status is HttpStatusCode.NotFound or HttpStatusCode.NoContent ? null : Read<T>(answer);
    }

    /// <exception cref="ForgeException">The answer is a refusal, or not what was asked for.</exception>
    public T Read<T>(ForgeAnswer answer)
    {
        if ((int)answer.Status >= 300)
        {
            throw Error(answer);
        }

        try
        {
            return JsonSerializer.Deserialize<T>(answer.Body, Json) is { } read and not IIdentified { IsIdentified: false }
                ? read
                : throw new JsonException("Without what it is known by");
        }
        catch (JsonException e)
        {
            throw new ForgeException(
                ForgeErrorKind.BadResponse,
                $"{_options.Api.Host} answered with what is not {_manners.Name}'s API; check pullRequests.api.",
                null,
                e
            );
        }
    }

    /// <summary>What a refusal means, and what to do.</summary>
    public ForgeException Error(ForgeAnswer answer)
    {
        var said = answer.Said;
        var (kind, advice) = (int)answer.Status switch
        {
            < 400 => (ForgeErrorKind.BadResponse, "it has moved: correct pullRequests.api and pullRequests.repository"),
            404 => (ForgeErrorKind.NotFound, "check pullRequests.repository, and that the token may see it"),
            403 when said.Contains("locked", StringComparison.OrdinalIgnoreCase) => (
                ForgeErrorKind.Locked,
                "unlock the conversation, or give the account write access to the repository"
            ),
            403 => (ForgeErrorKind.Forbidden, _manners.Permissions),
            423 => (ForgeErrorKind.Refused, "the repository is archived: nothing can be written there"),
            _ => (ForgeErrorKind.Refused, "see what it says; it is tried again when something changes"),
        };
        return new(
            kind,
            $"{_options.Api.Host} answered {(int)answer.Status} for {_options.Repository}"
                + $"{(said.Length > 0 ? $" ({said.TrimEnd('.')})" : "")}; {advice}."
        );
    }
}

/// <summary>Something that is asked for again by what it is known by. An answer without that is not the forge's.</summary>
internal interface IIdentified
{
    bool IsIdentified { get; }
}

/// <summary>How one kind of forge is spoken to.</summary>
/// <param name="Name">As people call it.</param>
/// <param name="TokenHeader">The header that takes the token.</param>
/// <param name="TokenPrefix">What comes before the token there.</param>
/// <param name="RateLimitHeaders">As <see cref="ForgeHttp"/> takes it.</param>
/// <param name="Permissions">Advice where the token may not do something.</param>
internal sealed record ForgeApiConventions(
    string Name,
    string TokenHeader,
    string TokenPrefix,
    string RateLimitHeaders,
    string Permissions
);
