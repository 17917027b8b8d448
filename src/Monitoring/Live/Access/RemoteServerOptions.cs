using System.CommandLine;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Monitoring.Live.Access;

/// <summary>The flags that give a command access to a server that the operator does not manage. No error quotes a credential.</summary>
/// <param name="prefix">The start of each flag's name.</param>
public sealed class RemoteServerOptions(string prefix, string description)
{
    private readonly Option<string?> _url = new($"--{prefix}-url") { Description = description, HelpName = "URL" };
    private readonly Option<string?> _tokenFile = new($"--{prefix}-token-file")
    {
        Description = "File with a bearer token",
        HelpName = "FILE",
    };
    private readonly Option<string?> _username = new($"--{prefix}-username")
    {
        Description = "User for basic authentication",
        HelpName = "USER",
    };
    private readonly Option<string?> _passwordFile = new($"--{prefix}-password-file")
    {
        Description = "File with the password for basic authentication",
        HelpName = "FILE",
    };
    private readonly Option<string?> _caFile = new($"--{prefix}-ca-file")
    {
        Description = "PEM file with the CAs to trust",
        HelpName = "FILE",
    };
    private readonly Option<string[]> _headers = new($"--{prefix}-header")
    {
        Description = "Header to send, such as X-Scope-OrgID:team-a. Can be repeated",
        HelpName = "NAME:VALUE",
    };

    public IEnumerable<Option> All => [_url, _tokenFile, _username, _passwordFile, _caFile, _headers];

    /// <returns>Null if the URL is not set.</returns>
    /// <exception cref="CommandException">A flag is invalid.</exception>
    public RemoteServer? CreateServerIfConfigured(ParseResult parseResult)
    {
        var urlText = parseResult.GetValue(_url);
        if (urlText is null)
        {
            return null;
        }

        var url = ParseBaseUrl(urlText);

        // A redirect would forward the custom headers to another host.
        var handler = new SocketsHttpHandler { AllowAutoRedirect = false, AutomaticDecompression = DecompressionMethods.GZip };
        ReadAuthorities(parseResult)?.ApplyTo(handler.SslOptions);
        var http = new HttpClient(handler)
        {
            BaseAddress = url,
            Timeout = Timeout.InfiniteTimeSpan,
            MaxResponseContentBufferSize = ServerSession.MaxBytes,
        };
        AddHeaders(http, parseResult, url);
        return new(http, prefix);
    }

    private void AddHeaders(HttpClient http, ParseResult parseResult, Uri url)
    {
        var customHeaders = parseResult.GetValue(_headers) ?? [];
        var authorizationHeader = ReadAuthorizationHeader(parseResult, url);
        foreach (var header in customHeaders.Append(authorizationHeader).OfType<string>())
        {
            if (!TryAddHeader(http, header))
            {
                throw new CommandException($"invalid {_headers.Name} or token. Use one line of ASCII text, and NAME:VALUE for a header");
            }
        }
    }

    /// <summary>Returns the content of the file that a flag names, or null if the flag is not set.</summary>
    public static string? ReadFile(ParseResult parseResult, Option<string?> option)
    {
        try
        {
            return parseResult.GetValue(option) is { } path ? File.ReadAllText(path).TrimEnd('\r', '\n') : null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            // The user may have passed the credential instead of its path.
            throw new CommandException($"{option.Name}: cannot read the file. Check its path and permissions");
        }
    }

    private Uri ParseBaseUrl(string urlText)
    {
        if (
            Uri.TryCreate($"{urlText.TrimEnd('/')}/", UriKind.Absolute, out var url)
            && url is { Scheme: "http" or "https", Query: "", Fragment: "" }
        )
        {
            return url;
        }

        throw new CommandException($"{_url.Name}: invalid URL. Use http://HOST:PORT or https://HOST/PREFIX, without a query");
    }

    private static bool TryAddHeader(HttpClient http, string header)
    {
        var isPrintableAscii = header.All(character => character is >= ' ' and <= '~');
        if (isPrintableAscii && header.Split([':', '='], 2, StringSplitOptions.TrimEntries) is [var headerName, var headerValue])
        {
            return http.DefaultRequestHeaders.TryAddWithoutValidation(headerName, headerValue);
        }

        return false;
    }

    private string? ReadAuthorizationHeader(ParseResult parseResult, Uri url)
    {
        var token = ReadFile(parseResult, _tokenFile);
        var username = parseResult.GetValue(_username);
        var password = ReadFile(parseResult, _passwordFile);
        if (token is null && username is null && password is null)
        {
            return url.UserInfo.Length > 0 ? FormatBasicAuthHeader(Uri.UnescapeDataString(url.UserInfo)) : null;
        }

        if (token is not null && username is null && password is null)
        {
            return $"Authorization: Bearer {token.Trim()}";
        }

        if (token is null && username is not null && password is not null)
        {
            return FormatBasicAuthHeader($"{username}:{password}");
        }

        throw new CommandException($"set either {_tokenFile.Name}, or both {_username.Name} and {_passwordFile.Name}");
    }

    private static string FormatBasicAuthHeader(string credentials) =>
        $"Authorization: Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes(credentials))}";

    private TrustedAuthorities? ReadAuthorities(ParseResult parseResult)
    {
        if (ReadFile(parseResult, _caFile) is not { } pem)
        {
            return null;
        }

        var invalidFileError = new CommandException($"{_caFile.Name}: the file has no valid certificate. Use the PEM format");
        var certificates = new X509Certificate2Collection();
        try
        {
            certificates.ImportFromPem(pem);
        }
        catch (CryptographicException)
        {
            throw invalidFileError;
        }

        return certificates.Count > 0 ? new(certificates) : throw invalidFileError;
    }
}
