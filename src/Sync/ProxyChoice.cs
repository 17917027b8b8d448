using System.Net;

namespace GitOpsOperator.Sync;

/// <summary>
/// Which proxy leads to a URL, decided once for git and forges alike: libraries differ in which variables of the environment they read, and
/// how. It is for https alone: a proxy would read the token of a call over plain http.
/// </summary>
public static class ProxyChoice
{
    /// <summary>The configured value for no proxy, whatever the environment says.</summary>
    public const string None = "none";

    /// <summary>What is wrong with a configured proxy, as a sentence that begins with <c>proxy</c>, or null.</summary>
    public static string? Error(string configured)
    {
        if (configured is "" or None)
        {
            return null;
        }

        if (!TryParse(configured, out var proxy))
        {
            return "proxy is no http:// URL with a host; give one such as http://proxy.example:3128, or none";
        }

        return proxy.UserInfo.Length > 0
            ? "proxy holds credentials; give them by the environment variable HTTPS_PROXY, which a Secret can fill, so that they never show"
            : null;
    }

    /// <summary>The proxy, or null where the URL is reached directly.</summary>
    /// <param name="configured">Its URL, <see cref="None"/>, or empty for what the environment says.</param>
    public static Uri? For(Uri url, string configured, Func<string, string?> environment)
    {
        if (url.Scheme != "https" || configured == None)
        {
            return null;
        }

        if (configured.Length > 0)
        {
            return TryParse(configured, out var own) ? own : null;
        }

        return TryParse(FromEnvironment(url, environment), out var proxy) ? proxy : null;
    }

    /// <summary>Returns a sentence, after a space, where the environment names a proxy of another kind than http; else nothing.</summary>
    public static string NoteOnIgnored(Uri url, string configured, Func<string, string?> environment)
    {
        var named = url.Scheme == "https" && configured.Length == 0 ? FromEnvironment(url, environment) : null;
        return named is null || TryParse(named, out _)
            ? ""
            : " The proxy in HTTPS_PROXY or ALL_PROXY was not used, since it is no http:// URL; name one that is, there or as proxy.";
    }

    /// <summary>For a client of .NET, which would ask the environment by itself, in its own way.</summary>
    public static IWebProxy? ClientFor(Uri url, string configured)
    {
        if (For(url, configured, Environment.GetEnvironmentVariable) is not { } proxy)
        {
            return null;
        }

        return proxy.UserInfo.Split(':', 2) is [{ Length: > 0 } user, var password]
            ? new WebProxy(proxy) { Credentials = new NetworkCredential(Uri.UnescapeDataString(user), Uri.UnescapeDataString(password)) }
            : new WebProxy(proxy);
    }

    /// <summary>Returns the proxy as the environment names it; null where it names none for this URL.</summary>
    private static string? FromEnvironment(Uri url, Func<string, string?> environment)
    {
        return IsExempt(url, Variable("no_proxy") ?? "") ? null : Variable("https_proxy") ?? Variable("all_proxy");

        string? Variable(string name) =>
            (environment(name) ?? environment(name.ToUpperInvariant())) is { Length: > 0 } value ? value : null;
    }

    /// <param name="exempt">Names with all below them, with or without a dot before, addresses and networks, each with a port or without;
    /// <c>*</c> for all.</param>
    private static bool IsExempt(Uri url, string exempt) =>
        exempt.Split([',', ' '], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries).Any(entry => IsMatch(url, entry));

    private static bool IsMatch(Uri url, string entry)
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

            return IPAddress.TryParse(entry, out var one)
                ? one.Equals(address)
                : IPEndPoint.TryParse(entry, out var endpoint) && endpoint.Address.Equals(address) && endpoint.Port == url.Port;
        }

        var (name, port) = entry.Split(':', 2) is [var before, var after] ? (before, after) : (entry, "");
        name = name.TrimStart('*').TrimStart('.');
        return name.Length > 0
            && (port.Length == 0 || port == $"{url.Port}")
            && (host.Equals(name, StringComparison.OrdinalIgnoreCase) || host.EndsWith("." + name, StringComparison.OrdinalIgnoreCase));
    }

    /// <summary>A host with a port is enough, as for most programs.</summary>
    private static bool TryParse(string? text, [System.Diagnostics.CodeAnalysis.NotNullWhen(true)] out Uri? proxy) =>
        Uri.TryCreate(text?.Contains("://", StringComparison.Ordinal) ?? true ? text : $"http://{text}", UriKind.Absolute, out proxy)
        && proxy is { Scheme: "http", Host.Length: > 0 };
}
