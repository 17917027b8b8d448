using System.Text;
using Microsoft.AspNetCore.Http;

namespace GitOpsOperator.Operator.Webhooks;

/// <summary>
/// The scheme that a Git provider uses to authenticate its webhooks. The scheme is configured rather than detected, because providers also
/// send each other's headers.
/// </summary>
/// <param name="Forge">The provider's name in the configuration.</param>
/// <param name="Header">The header that contains the secret or the HMAC of the body.</param>
/// <param name="Prefix">The text before the digest, or null if the provider sends the secret itself.</param>
internal sealed record WebhookSignature(string Forge, string Header, string? Prefix)
{
    public static ImmutableArray<WebhookSignature> All { get; } =
    [
        new("github", "X-Hub-Signature-256", "sha256="),
        new("gitlab", "X-Gitlab-Token", null),
        new("gitea", "X-Gitea-Signature", ""),
        new("bitbucket", "X-Hub-Signature", "sha256="),
    ];

    /// <summary>The error message for a rejected request. The text has no trailing period.</summary>
    public string RejectionMessage =>
        Prefix is null
            ? $"missing or invalid {Header} or {StandardWebhook.SignatureHeader} header. Check the webhook secret for this repository. "
                + $"Also check the clocks, because signatures expire after {StandardWebhook.MaxAge.TotalMinutes} minutes"
            : $"missing or invalid {Header} header. Check the webhook secret for this repository";

    /// <summary>Returns whether the request matches any of the secrets. A signed body is read completely but not stored.</summary>
    public async Task<bool> VerifyAsync(
        HttpRequest request,
        ImmutableArray<string> secrets,
        DateTimeOffset now,
        CancellationToken cancellationToken
    )
    {
        if (Prefix is null)
        {
            return await VerifySignatureOrTokenAsync(request, secrets, now, cancellationToken);
        }

        if (request.Headers[Header] is not [{ Length: > 0 } signature])
        {
            return false;
        }

        var keys = secrets.Select(Encoding.UTF8.GetBytes).ToImmutableArray();
        var digests = await WebhookDigest.ComputeHmacsAsync("", request.Body, keys, cancellationToken);
        return digests.Any(digest => WebhookDigest.EqualsInFixedTime(Prefix + Convert.ToHexStringLower(digest), signature));
    }

    /// <summary>
    /// Verifies a GitLab request. GitLab sends a secret token as plain text. GitLab 19.0 and later also sign requests if a signing token is
    /// configured. If both GitLab and the operator have a signing token, only the signature is checked.
    /// </summary>
    private async Task<bool> VerifySignatureOrTokenAsync(
        HttpRequest request,
        ImmutableArray<string> secrets,
        DateTimeOffset now,
        CancellationToken cancellationToken
    )
    {
        var keys = secrets.Select(StandardWebhook.DecodeKey).OfType<byte[]>().ToImmutableArray();
        if (keys.Length > 0 && request.Headers.ContainsKey(StandardWebhook.SignatureHeader))
        {
            return await StandardWebhook.VerifyAsync(request, keys, now, cancellationToken);
        }

        var plainSecrets = secrets.Where(secret => StandardWebhook.DecodeKey(secret) is null);
        return request.Headers[Header] is [{ Length: > 0 } token]
            && plainSecrets.Any(secret => WebhookDigest.EqualsInFixedTime(secret, token));
    }
}
