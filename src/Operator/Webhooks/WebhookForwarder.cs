using System.Net;
using System.Text;
using GitOpsOperator.Operator.Outputs;
using Microsoft.AspNetCore.Http;

namespace GitOpsOperator.Operator.Webhooks;

/// <summary>
/// Forwards a verified webhook from a standby to the active replica. The forwarded request identifies only the repository. It is signed
/// with the repository's webhook secret, which both replicas have.
/// </summary>
internal sealed class WebhookForwarder(LeadershipState leadership, TimeProvider time) : IDisposable
{
    private readonly LeaderClient _leader = new(time);

    /// <returns>Whether the active replica accepted the request.</returns>
    public async Task<bool> ForwardAsync(string repository, ImmutableArray<string> secrets, CancellationToken cancellationToken)
    {
        if (leadership.HolderUrl is not { } leaderUrl)
        {
            return false;
        }

        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(leaderUrl, $"/webhooks/{Uri.EscapeDataString(repository)}"));
        StandardWebhook.Sign(request, FormatId(repository), ToKeys(secrets), time.GetUtcNow());
        var response = await _leader.ForwardRequestAsync(request, cancellationToken);
        return response?.StatusCode == HttpStatusCode.Accepted;
    }

    public async Task<bool> VerifyAsync(
        HttpRequest request,
        string repository,
        ImmutableArray<string> secrets,
        CancellationToken cancellationToken
    ) =>
        request.Headers[StandardWebhook.IdHeader] == FormatId(repository)
        && await StandardWebhook.VerifyAsync(request, ToKeys(secrets), time.GetUtcNow(), cancellationToken);

    public void Dispose() => _leader.Dispose();

    private static string FormatId(string repository) => $"standby:{repository}";

    private static ImmutableArray<byte[]> ToKeys(ImmutableArray<string> secrets) => [.. secrets.Select(Encoding.UTF8.GetBytes)];
}
