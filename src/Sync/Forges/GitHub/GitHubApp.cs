using System.Buffers.Text;
using System.Net;
using System.Security.Cryptography;

namespace GitOpsOperator.Sync.Forges.GitHub;

/// <summary>
/// Authenticates as a GitHub App installation. This class exchanges a signed JWT for a short-lived token and renews the token before it
/// expires. See "Authenticating as a GitHub App installation" on docs.github.com.
/// </summary>
#pragma warning disable CA1001 // SemaphoreSlim needs no disposal unless its wait handle is used.
internal sealed class GitHubApp(ForgeAppOptions app, string host, ForgeApi api, TimeProvider time)
#pragma warning restore CA1001
{
    /// <summary>The lifetime of the JWT. GitHub allows at most ten minutes, and one minute is reserved for clock skew.</summary>
    private static readonly TimeSpan JwtLifetime = TimeSpan.FromMinutes(9);

    private static readonly TimeSpan ClockSkew = TimeSpan.FromMinutes(1);

    /// <summary>A token is renewed when its remaining lifetime is shorter than this duration.</summary>
    private static readonly TimeSpan RenewalMargin = TimeSpan.FromMinutes(5);

    /// <summary>GitHub may reject a new token for this long, until the token has been replicated to all of its servers.</summary>
    private static readonly TimeSpan ReplicationDelay = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    private readonly SemaphoreSlim _lock = new(1, 1);
    private volatile GitHubToken? _token;
    private long _issuedAt;

    public ForgeCredentials InstallationCredentials => new("Token ", GetTokenAsync, DiscardTokenAndExplainRejection);

    /// <summary>The client for the endpoints that require the App's JWT instead of an installation token.</summary>
    private ForgeApi AppApi => field ??= new(api, new("Bearer ", CreateJwtAsync, DiscardTokenAndExplainRejection));

    /// <summary>Discards a rejected token, so that the next call requests a new token.</summary>
    public void DiscardToken() => _token = null;

    /// <inheritdoc cref="Git.ITokenSource.TryWaitForTokenReplicationAsync"/>
    public async Task<bool> TryWaitForTokenReplicationAsync(CancellationToken cancellationToken)
    {
        if (_token is null || time.GetElapsedTime(Volatile.Read(ref _issuedAt)) >= ReplicationDelay)
        {
            return false;
        }

        await Task.Delay(RetryInterval, time, cancellationToken);
        return true;
    }

    public async Task<string> GetLoginAsync(CancellationToken cancellationToken) =>
        (await AppApi.SendRequestAsync<GitHubIntegration>(HttpMethod.Get, "app", body: null, cancellationToken)).Login;

    /// <exception cref="ForgeException">GitHub did not issue a token.</exception>
    public async Task<string?> GetTokenAsync(CancellationToken cancellationToken)
    {
        await _lock.WaitAsync(cancellationToken);
        try
        {
            if (_token is { } cachedToken && cachedToken.ExpiresAt - time.GetUtcNow() >= RenewalMargin)
            {
                return cachedToken.Token;
            }

            var newToken = await CreateTokenAsync(cancellationToken);
            Volatile.Write(ref _issuedAt, time.GetTimestamp());
            _token = newToken;
            return newToken.Token;
        }
        finally
        {
            _lock.Release();
        }
    }

    private async Task<GitHubToken> CreateTokenAsync(CancellationToken cancellationToken)
    {
        var path = $"app/installations/{app.Installation}/access_tokens";
        var response = await AppApi.SendRequestAsync(HttpMethod.Post, path, body: null, cancellationToken);
        if (response.Status == HttpStatusCode.NotFound)
        {
            throw new ForgeException(
                ForgeErrorKind.NotFound,
                $"{host} cannot find installation {app.Installation} of the GitHub App. Check pullRequests.app.installation."
            );
        }

        return AppApi.ReadBody<GitHubToken>(response);
    }

    private ForgeException DiscardTokenAndExplainRejection(ForgeException error)
    {
        DiscardToken();
        return new(
            error.Kind,
            $"{host} rejected the GitHub App's credentials. "
                + "Check pullRequests.app.id, pullRequests.app.privateKeyFile and the system clock.",
            error.RetryAt,
            error
        );
    }

    /// <summary>Creates a JSON Web Token (RFC 7519) that identifies the App, signed with RS256.</summary>
    private async Task<string?> CreateJwtAsync(CancellationToken cancellationToken)
    {
        var key = await AccessToken.ReadCredentialFileAsync(app.PrivateKeyFile, cancellationToken);
        var now = time.GetUtcNow();
        var issuedAt = (now - ClockSkew).ToUnixTimeSeconds();
        var expiresAt = (now + JwtLifetime - ClockSkew).ToUnixTimeSeconds();
        var header = """{"alg":"RS256","typ":"JWT"}""";
        var claims = string.Create(CultureInfo.InvariantCulture, $$"""{"iat":{{issuedAt}},"exp":{{expiresAt}},"iss":"{{app.Id}}"}""");
        var unsignedJwt = $"{EncodeBase64Url(header)}.{EncodeBase64Url(claims)}";
        try
        {
            using var rsa = RSA.Create();
            rsa.ImportFromPem(key);
            var signature = rsa.SignData(Encoding.ASCII.GetBytes(unsignedJwt), HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
            return $"{unsignedJwt}.{Base64Url.EncodeToString(signature)}";
        }
        catch (Exception exception) when (exception is ArgumentException or CryptographicException)
        {
            throw new UnusableTokenException(
                $"{app.PrivateKeyFile} does not contain an RSA key in PEM format. Use the private key that GitHub generated for the App.",
                exception
            );
        }
    }

    private static string EncodeBase64Url(string text) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(text));
}
