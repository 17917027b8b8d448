using System.Collections.Concurrent;
using System.Net;
using System.Threading.RateLimiting;
using GitOpsOperator.Operator.Outputs;
using GitOpsOperator.Operator.Outputs.Http;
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

    private readonly Dictionary<string, Webhook> _webhooksByRepository = webhooks.ToDictionary(webhook => webhook.Repository);
    private readonly ConcurrentDictionary<string, string?> _secretFileErrorsByRepository = [];
    private readonly WebhookForwarder _forwarder = new(leadership, time);

    // Each limiter runs a timer ten times a second, which is a large part of the CPU use of a small, idle operator.
    private readonly Lazy<PartitionedRateLimiter<string>> _requestLimiter = new(CreateLimiter<string>);
    private readonly Lazy<PartitionedRateLimiter<(string Repository, IPAddress? Address)>> _rejectionLimiter = new(
        CreateLimiter<(string, IPAddress?)>
    );

    public void Map(IEndpointRouteBuilder routes) =>
        routes.MapPost("/webhooks/{repository}", (string repository, HttpContext context) => ReceiveWebhookAsync(repository, context));

    public void Dispose()
    {
        _requestLimiter.Value.Dispose();
        _rejectionLimiter.Value.Dispose();
        _forwarder.Dispose();
    }

    private async Task<IResult> ReceiveWebhookAsync(string repository, HttpContext context)
    {
        // Raise the body size limit even if the handler does not read the body. The server drains an unread body to keep the connection
        // open.
        context.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>().MaxRequestBodySize = MaxBodyBytes;
        if (!_webhooksByRepository.TryGetValue(repository, out var webhook))
        {
            return CreateResponse(StatusCodes.Status404NotFound, "not found");
        }

        var rejectionStatistics = _rejectionLimiter.Value.GetStatistics((repository, context.Connection.RemoteIpAddress));
        if (rejectionStatistics is { CurrentAvailablePermits: 0 })
        {
            return CreateRateLimitResponse();
        }

        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted);
        deadline.CancelAfter(Deadline);
        try
        {
            return await VerifyAndRequestPollAsync(webhook, context, deadline.Token);
        }
        catch (BadHttpRequestException exception)
        {
            return CreateResponse(exception.StatusCode, exception.Message);
        }
        catch (OperationCanceledException) when (!context.RequestAborted.IsCancellationRequested)
        {
            return CreateResponse(
                StatusCodes.Status408RequestTimeout,
                $"timed out reading the request body after {Deadline.TotalSeconds} s"
            );
        }
    }

    private async Task<IResult> VerifyAndRequestPollAsync(Webhook webhook, HttpContext context, CancellationToken cancellationToken)
    {
        var (secrets, secretFileError) = await webhook.ReadSecretsAsync(cancellationToken);
        LogSecretFileErrorOrRecoveryOnce(webhook.Repository, secretFileError);
        if (secrets.IsEmpty)
        {
            return CreateResponse(StatusCodes.Status404NotFound, "not found");
        }

        var isVerified = LeaderClient.IsForwardedByReplica(context.Request)
            ? await _forwarder.VerifyAsync(context.Request, webhook.Repository, secrets, cancellationToken)
            : await webhook.Signature.VerifyAsync(context.Request, secrets, time.GetUtcNow(), cancellationToken);
        if (!isVerified)
        {
            RecordRejection(webhook.Repository, context.Connection.RemoteIpAddress);
            return CreateResponse(StatusCodes.Status401Unauthorized, webhook.Signature.RejectionMessage);
        }

        using var permit = _requestLimiter.Value.AttemptAcquire(webhook.Repository);
        if (!permit.IsAcquired)
        {
            return CreateRateLimitResponse();
        }

        if (!leadership.IsLeader)
        {
            return await ForwardToLeaderAsync(webhook.Repository, secrets, context);
        }

        await hints.RequestPollAsync(webhook.Repository, cancellationToken);
        return CreateResponse(StatusCodes.Status202Accepted, "scheduled a poll of the repository");
    }

    private void LogSecretFileErrorOrRecoveryOnce(string repository, string? error)
    {
        if (_secretFileErrorsByRepository.GetValueOrDefault(repository) != error)
        {
            _secretFileErrorsByRepository[repository] = error;
            LogSecretFileState(repository, error ?? "the secret file is readable again");
        }
    }

    private void RecordRejection(string repository, IPAddress? clientAddress) =>
        _rejectionLimiter.Value.AttemptAcquire((repository, clientAddress)).Dispose();

    private async Task<IResult> ForwardToLeaderAsync(string repository, ImmutableArray<string> secrets, HttpContext context)
    {
        var canForward = !LeaderClient.IsForwardedByReplica(context.Request);
        var wasAccepted = canForward && await _forwarder.ForwardAsync(repository, secrets, context.RequestAborted);
        return wasAccepted
            ? CreateResponse(StatusCodes.Status202Accepted, "forwarded the webhook to the active replica")
            : CreateResponse(
                StatusCodes.Status503ServiceUnavailable,
                "this standby replica cannot forward the webhook to the active replica. Changes are still detected by polling"
            );
    }

    private static PartitionedRateLimiter<T> CreateLimiter<T>()
        where T : notnull
    {
        TokenBucketRateLimiterOptions options = new()
        {
            TokenLimit = MaxCalls,
            TokensPerPeriod = MaxCalls / 10,
            ReplenishmentPeriod = TimeSpan.FromSeconds(1),
        };
        return PartitionedRateLimiter.Create<T, T>(key => RateLimitPartition.GetTokenBucketLimiter(key, _ => options));
    }

    private static IResult CreateRateLimitResponse() =>
        CreateResponse(StatusCodes.Status429TooManyRequests, "too many requests. Polling still detects changes");

    private static IResult CreateResponse(int code, string text) => Results.Text($"{text}\n", statusCode: code);

    [LoggerMessage(Level = LogLevel.Warning, Message = "repository {Repository}: webhook: {State}")]
    private partial void LogSecretFileState(string repository, string state);
}
