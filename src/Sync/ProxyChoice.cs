using System.Net;

namespace GitOpsOperator.Sync;

/// <summary>
/// Selects the proxy for a URL. Git and the provider API clients share this logic, because each HTTP library interprets the proxy
/// environment variables differently. Only HTTPS requests use a proxy, because a proxy could read the token in a plain HTTP request.
/// </summary>
public static class ProxyChoice
{
    /// <summary>The setting that disables the proxy, regardless of environment variables.</summary>
    public const string None = "none";

    /// <summary>
    /// Returns the validation error, or null if the proxy setting is valid. The error is a sentence that starts with the word <c>proxy</c>.
    /// </summary>
    public static string? FindError(string setting)
    {
        if (setting is "" or None)
        {
            return null;
        }

        if (!TryParse(setting, out var proxy))
        {
            return "proxy is invalid. Specify an http:// URL such as http://proxy.example:3128, or 'none' to disable the proxy";
        }

        return proxy.UserInfo.Length > 0
            ? "the proxy URL must not contain credentials, because they could be exposed. "
                + "Set the HTTPS_PROXY environment variable from a Secret instead"
            : null;
    }

    /// <summary>Returns the proxy for a URL, or null for a direct connection.</summary>
    /// <param name="setting">A proxy URL, <see cref="None"/>, or an empty string to use the environment variables.</param>
    public static Uri? FindProxy(Uri url, string setting, Func<string, string?> environment)
    {
        if (url.Scheme != "https" || setting == None)
        {
            return null;
        }

        if (setting.Length > 0)
        {
            return TryParse(setting, out var configuredProxy) ? configuredProxy : null;
        }

        return TryParse(FindEnvironmentProxy(url, environment), out var proxy) ? proxy : null;
    }

    /// <summary>
    /// If the environment specifies an unsupported proxy, returns a note to append to an error message. The note starts with a space.
    /// Otherwise, returns an empty string.
    /// </summary>
    public static string DescribeIgnoredProxy(Uri url, string setting, Func<string, string?> environment)
    {
        var usesEnvironment = url.Scheme == "https" && setting.Length == 0;
        var environmentProxy = usesEnvironment ? FindEnvironmentProxy(url, environment) : null;
        if (environmentProxy is null || TryParse(environmentProxy, out _))
        {
            return "";
        }

        return " The proxy in HTTPS_PROXY or ALL_PROXY was ignored because it is not an http:// URL. "
            + "Specify an http:// URL in the environment variable or in the proxy setting.";
    }

    /// <summary>Without an explicit proxy, .NET would interpret the environment variables by its own rules.</summary>
    public static IWebProxy? CreateWebProxy(Uri url, string setting)
    {
        if (FindProxy(url, setting, Environment.GetEnvironmentVariable) is not { } proxy)
        {
            return null;
        }

        return proxy.UserInfo.Split(':', 2) is [{ Length: > 0 } user, var password]
            ? new WebProxy(proxy) { Credentials = new NetworkCredential(Uri.UnescapeDataString(user), Uri.UnescapeDataString(password)) }
            : new WebProxy(proxy);
    }

    /// <summary>Returns the proxy from the environment variables, or null if no proxy applies to the URL.</summary>
    private static string? FindEnvironmentProxy(Uri url, Func<string, string?> environment)
    {
        var noProxy = ReadVariable("no_proxy", environment) ?? "";
        if (IsExempt(url, noProxy))
        {
            return null;
        }

        return ReadVariable("https_proxy", environment) ?? ReadVariable("all_proxy", environment);
    }

    private static string? ReadVariable(string name, Func<string, string?> environment)
    {
        var value = environment(name) ?? environment(name.ToUpperInvariant());
        return string.IsNullOrEmpty(value) ? null : value;
    }

    /// <param name="noProxy">
    /// The NO_PROXY list of domains, IP addresses and networks. A domain includes its subdomains, with or without a leading dot. Domains
    /// and addresses can have a port. The entry <c>*</c> matches every host.
    /// </param>
    private static bool IsExempt(Uri url, string noProxy) =>
        noProxy
            .Split([',', ' '], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .Any(entry => MatchesNoProxyEntry(url, entry));

    private static bool MatchesNoProxyEntry(Uri url, string noProxyEntry)
    {
        var host = url.Host.Trim('[', ']');
        if (noProxyEntry == "*")
        {
            return true;
        }

        return IPAddress.TryParse(host, out var address)
            ? MatchesAddress(noProxyEntry, address, url.Port)
            : MatchesHostName(noProxyEntry, host, url.Port);
    }

    private static bool MatchesAddress(string noProxyEntry, IPAddress address, int port)
    {
        if (IPNetwork.TryParse(noProxyEntry, out var network))
        {
            return network.Contains(address);
        }

        if (IPAddress.TryParse(noProxyEntry, out var exemptAddress))
        {
            return exemptAddress.Equals(address);
        }

        return IPEndPoint.TryParse(noProxyEntry, out var endpoint) && endpoint.Address.Equals(address) && endpoint.Port == port;
    }

    private static bool MatchesHostName(string noProxyEntry, string host, int port)
    {
        var domainAndPort = noProxyEntry.Split(':', 2);
        var domain = domainAndPort[0].TrimStart('*').TrimStart('.');
        var exemptPort = domainAndPort.ElementAtOrDefault(1) ?? "";
        var matchesPort = exemptPort.Length == 0 || exemptPort == $"{port}";
        var matchesDomain =
            host.Equals(domain, StringComparison.OrdinalIgnoreCase) || host.EndsWith("." + domain, StringComparison.OrdinalIgnoreCase);
        return domain.Length > 0 && matchesPort && matchesDomain;
    }

    /// <summary>Parses a proxy URL. The scheme is optional, as it is in most other programs.</summary>
    private static bool TryParse(string? text, [System.Diagnostics.CodeAnalysis.NotNullWhen(true)] out Uri? proxy)
    {
        var url = text is null || text.Contains("://", StringComparison.Ordinal) ? text : $"http://{text}";
        return Uri.TryCreate(url, UriKind.Absolute, out proxy) && proxy is { Scheme: "http", Host.Length: > 0 };
    }
}
