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

        return TryParse(FromEnvironment(url, environment), out var proxy) ? proxy : null;
    }

    /// <summary>
    /// If the environment specifies an unsupported proxy, returns a note to append to an error message. The note starts with a space.
    /// Otherwise, returns an empty string.
    /// </summary>
    public static string DescribeIgnored(Uri url, string setting, Func<string, string?> environment)
    {
        var environmentProxy = url.Scheme == "https" && setting.Length == 0 ? FromEnvironment(url, environment) : null;
        return environmentProxy is null || TryParse(environmentProxy, out _)
            ? ""
            : " The proxy in HTTPS_PROXY or ALL_PROXY was ignored because it is not an http:// URL. "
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
    private static string? FromEnvironment(Uri url, Func<string, string?> environment)
    {
        return IsExempt(url, ReadVariable("no_proxy") ?? "") ? null : ReadVariable("https_proxy") ?? ReadVariable("all_proxy");

        string? ReadVariable(string name) =>
            (environment(name) ?? environment(name.ToUpperInvariant())) is { Length: > 0 } value ? value : null;
    }

    /// <param name="noProxy">
    /// The NO_PROXY list of domains, IP addresses and networks. A domain includes its subdomains, with or without a leading dot. Domains
    /// and addresses can have a port. The entry <c>*</c> matches every host.
    /// </param>
    private static bool IsExempt(Uri url, string noProxy) =>
        noProxy.Split([',', ' '], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries).Any(entry => Exempts(url, entry));

    private static bool Exempts(Uri url, string entry)
    {
        var host = url.Host.Trim('[', ']');
        if (entry == "*")
        {
            return true;
        }

        if (IPAddress.TryParse(host, out var address))
        {
            if (IPNetwork.TryParse(entry, out var network))
            {
                return network.Contains(address);
            }

            return IPAddress.TryParse(entry, out var exemptAddress)
                ? exemptAddress.Equals(address)
                : IPEndPoint.TryParse(entry, out var endpoint) && endpoint.Address.Equals(address) && endpoint.Port == url.Port;
        }

        var (name, port) = entry.Split(':', 2) is [var before, var after] ? (before, after) : (entry, "");
        name = name.TrimStart('*').TrimStart('.');
        var matchesPort = port.Length == 0 || port == $"{url.Port}";
        var matchesDomain =
            host.Equals(name, StringComparison.OrdinalIgnoreCase) || host.EndsWith("." + name, StringComparison.OrdinalIgnoreCase);
        return name.Length > 0 && matchesPort && matchesDomain;
    }

    /// <summary>Parses a proxy URL. The scheme is optional, as it is in most other programs.</summary>
    private static bool TryParse(string? text, [System.Diagnostics.CodeAnalysis.NotNullWhen(true)] out Uri? proxy)
    {
        var url = text is null || text.Contains("://", StringComparison.Ordinal) ? text : $"http://{text}";
        return Uri.TryCreate(url, UriKind.Absolute, out proxy) && proxy is { Scheme: "http", Host.Length: > 0 };
    }
}
