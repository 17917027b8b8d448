using System.Collections.Concurrent;
using System.Net;
using System.Threading.RateLimiting;
using GitOpsOperator.Operator.Outputs;
using GitOpsOperator.Operator.Outputs.Http;
using GitOpsOperator.Operator.State;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Routing;

namespace GitOpsOperator.Operator.Webhooks;

/// <summary>
/// Serves <c>POST /webhooks/NAME</c>, which a Git provider calls when a repository changes. The operator verifies the secret but ignores
/// the payload, so a replayed request is harmless. A standby forwards the notification to the active replica.
/// </summary>
internal sealed partial class WebhookRoutes(
    IEnumerable<Webhook> webhooks,
    PollHints hints,
    LeadershipState leadership,
    TimeProvider time,
    ILogger<WebhookRoutes> logger
) : IAdditionalRoutes, IDisposable
{
    /// <summary>The maximum body size, which matches GitHub's payload limit.</summary>
    public const int MaxBodyBytes = 25 * 1024 * 1024;

    /// <summary>The time limit for reading the whole body. Git providers do not wait longer than this for a response.</summary>
    public static readonly TimeSpan Deadline = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The burst limit for requests per repository. The sustained limit, in requests per second, is one tenth of this value.
    /// Unauthenticated requests are limited separately per client address, so that they cannot lock out the Git provider.
    /// </summary>
    public const int MaxCalls = 200;

    private readonly Dictionary<string, Webhook> _webhooks = webhooks.ToDictionary(webhook => webhook.Repository);
    private readonly ConcurrentDictionary<string, string?> _errors = [];
    private readonly WebhookForwarder _standby = new(leadership, time);

    private readonly PartitionedRateLimiter<string> _calls = CreateLimiter<string>();
    private readonly PartitionedRateLimiter<(string Repository, IPAddress? Address)> _refused = CreateLimiter<(string, IPAddress?)>();

    public void Map(IEndpointRouteBuilder routes) =>
        routes.MapPost("/webhooks/{repository}", (string repository, HttpContext context) => HandleRequestAsync(repository, context));

    public void Dispose()
    {
        _calls.Dispose();
        _refused.Dispose();
        _standby.Dispose();
    }

    private async Task<IResult> HandleRequestAsync(string repository, HttpContext context)
    {
        // Raise the body size limit even if the handler does not read the body. The server drains an unread body to keep the connection
        // open.
        context.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>().MaxRequestBodySize = MaxBodyBytes;
        if (!_webhooks.TryGetValue(repository, out var webhook))
        {
            return Text(StatusCodes.Status404NotFound, "not found");
        }

        if (_refused.GetStatistics((repository, context.Connection.RemoteIpAddress)) is { CurrentAvailablePermits: 0 })
        {
            return TooMany();
        }

        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted);
        deadline.CancelAfter(Deadline);
        try
        {
            return await HandleRequestAsync(webhook, context, deadline.Token);
        }
        catch (BadHttpRequestException refused)
        {
            return Text(refused.StatusCode, refused.Message);
        }
        catch (OperationCanceledException) when (!context.RequestAborted.IsCancellationRequested)
        {
            return Text(StatusCodes.Status408RequestTimeout, $"timed out reading the request body after {Deadline.TotalSeconds} s");
        }
    }

    private async Task<IResult> HandleRequestAsync(Webhook webhook, HttpContext context, CancellationToken cancellationToken)
    {
        var (secrets, error) = await webhook.ReadSecretsAsync(cancellationToken);
        if (_errors.GetValueOrDefault(webhook.Repository) != error)
        {
            _errors[webhook.Repository] = error;
            LogSecrets(webhook.Repository, error ?? "the secret file is readable again");
        }

        if (secrets.IsEmpty)
        {
            return Text(StatusCodes.Status404NotFound, "not found");
        }

        var isOfStandby = LeaderClient.IsForwardedByReplica(context.Request);
        var fits = isOfStandby
            ? await _standby.FitsAsync(context.Request, webhook.Repository, secrets, cancellationToken)
            : await webhook.Signature.FitsAsync(context.Request, secrets, time.GetUtcNow(), cancellationToken);
        if (!fits)
        {
            _refused.AttemptAcquire((webhook.Repository, context.Connection.RemoteIpAddress)).Dispose();
            return Text(StatusCodes.Status401Unauthorized, webhook.Signature.Refusal);
        }

        using var call = _calls.AttemptAcquire(webhook.Repository);
        if (!call.IsAcquired)
        {
            return TooMany();
        }

        if (!leadership.IsLeader)
        {
            return !isOfStandby && await _standby.PassOnAsync(webhook.Repository, secrets, context.RequestAborted)
                ? Text(StatusCodes.Status202Accepted, "forwarded the webhook to the active replica")
                : Text(
                    StatusCodes.Status503ServiceUnavailable,
                    "this standby replica cannot forward the webhook to the active replica. Changes are still detected by polling"
                );
        }

        await hints.HintAsync(webhook.Repository, cancellationToken);
        return Text(StatusCodes.Status202Accepted, "scheduled a poll of the repository");
    }

    private static PartitionedRateLimiter<T> CreateLimiter<T>()
        where T : notnull =>
        PartitionedRateLimiter.Create<T, T>(key =>
            RateLimitPartition.GetTokenBucketLimiter(
                key,
                _ =>
                    new()
                    {
                        TokenLimit = MaxCalls,
                        TokensPerPeriod = MaxCalls / 10,
                        ReplenishmentPeriod = TimeSpan.FromSeconds(1),
                    }
            )
        );

    private static IResult TooMany() => Text(StatusCodes.Status429TooManyRequests, "too many requests. Polling still detects changes");

    private static IResult Text(int code, string text) => Results.Text($"{text}\n", statusCode: code);

    [LoggerMessage(Level = LogLevel.Warning, Message = "repository {Repository}: webhook: {State}")]
    private partial void LogSecrets(string repository, string state);
}
