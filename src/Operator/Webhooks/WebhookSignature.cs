using System.Collections.Immutable;
using System.Text;
using Microsoft.AspNetCore.Http;

namespace GitOpsOperator.Operator.Webhooks;

/// <summary>How a forge shows that it knows the secret. Which one counts is configured: forges send each other's headers, too.</summary>
/// <param name="Forge">As the configuration names it.</param>
/// <param name="Header">Has the secret, or a digest of the body that is made with it.</param>
/// <param name="Prefix">Stands before the digest; null where the secret itself is sent.</param>
internal sealed record WebhookSignature(string Forge, string Header, string? Prefix)
{
    public static ImmutableArray<WebhookSignature> All { get; } =
    [
        new("github", "X-Hub-Signature-256", "sha256="),
        new("gitlab", "X-Gitlab-Token", null),
        new("gitea", "X-Gitea-Signature", ""),
        new("bitbucket", "X-Hub-Signature", "sha256="),
    ];

    /// <summary>Why a call is refused, as a sentence without a full stop.</summary>
    public string Refusal =>
        Prefix is null
            ? $"neither {StandardWebhook.SignatureHeader}, of the last {StandardWebhook.MaxAge.TotalMinutes} minutes, nor {Header} was "
                + "made with a secret that the operator has for this repository"
            : $"{Header} is missing or was not made with the secret that the operator has for this repository";

    /// <summary>Whether one of the secrets fits. A signed body is read to its end, and nothing of it is kept.</summary>
    public async Task<bool> FitsAsync(
        HttpRequest request,
        ImmutableArray<string> secrets,
        DateTimeOffset now,
        CancellationToken cancellationToken
    )
    {
        if (Prefix is null)
        {
            return await FitsTokenAsync(request, secrets, now, cancellationToken);
        }

        if (request.Headers[Header] is not [{ Length: > 0 } given])
        {
            return false;
        }

        var keys = secrets.Select(Encoding.UTF8.GetBytes).ToImmutableArray();
        var digests = await WebhookDigest.ComputeAsync("", request.Body, keys, cancellationToken);
        return digests.Any(digest => WebhookDigest.IsSame(Prefix + Convert.ToHexStringLower(digest), given));
    }

    /// <summary>
    /// GitLab sends a secret token as it is, and signs since version 19.0 where it has a signing token. Where both sides have one, only the
    /// signature counts.
    /// </summary>
    private async Task<bool> FitsTokenAsync(
        HttpRequest request,
        ImmutableArray<string> secrets,
        DateTimeOffset now,
        CancellationToken cancellationToken
    )
    {
        var keys = secrets.Select(StandardWebhook.KeyOf).OfType<byte[]>().ToImmutableArray();
        return keys.Length > 0 && request.Headers.ContainsKey(StandardWebhook.SignatureHeader)
            ? await StandardWebhook.FitsAsync(request, keys, now, cancellationToken)
            : request.Headers[Header] is [{ Length: > 0 } given]
                && secrets.Any(secret => StandardWebhook.KeyOf(secret) is null && WebhookDigest.IsSame(secret, given));
    }
}
