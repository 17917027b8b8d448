using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;

namespace GitOpsOperator.Sync.Forges;

/// <summary>
/// Tracks the Git provider accounts that this process uses. Providers apply rate limits per token or app installation, not per repository.
/// </summary>
public sealed class ForgeAccounts(TimeProvider time)
{
    private static readonly string[] TokenHeaders = ["Authorization", "PRIVATE-TOKEN"];

    private readonly ConcurrentDictionary<string, ForgeAccount> _accounts = [];

    internal ForgeAccount Find(ForgeOptions options, HttpRequestMessage request)
    {
        var caller = options.App is { } app ? $"installation {app.Installation} of {app.Id}" : DigestOfToken(request);
        return _accounts.GetOrAdd($"{options.Api.Authority} {caller}", _ => new(time));
    }

    private static string DigestOfToken(HttpRequestMessage request)
    {
        var sent = TokenHeaders.Select(name => request.Headers.NonValidated.TryGetValues(name, out var value) ? value.ToString() : "");
        return Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(string.Concat(sent))));
    }
}
