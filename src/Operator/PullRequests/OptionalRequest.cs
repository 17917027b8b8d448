using GitOpsOperator.Sync.Forges;

namespace GitOpsOperator.Operator.PullRequests;

/// <summary>Gives a request its own backoff, so that its failure does not prevent the review of open pull requests.</summary>
/// <param name="action">The request's purpose, such as "read the merge queue".</param>
internal sealed partial class OptionalRequest(string repository, string action, TimeProvider time, ILogger logger)
{
    private PullRequestBackoff? _backoff;

    /// <summary>Null unless the last attempt failed.</summary>
    public string? Error { get; private set; }

    public async Task RunWithBackoffAsync(Func<Task> request)
    {
        if (_backoff is not null && _backoff.IsActive(head: null, time.GetUtcNow()))
        {
            return;
        }

        try
        {
            await request();
            _backoff = null;
            Error = null;
        }
        catch (ForgeException error) when (error.Kind is not (ForgeErrorKind.Auth or ForgeErrorKind.RateLimited))
        {
            Error = $"cannot {action}: {error.Message}";
            if (_backoff is null)
            {
                LogFailed(repository, Error);
            }

            // A server error or timeout pauses all requests. This request waits longer, so that the other requests run first.
            _backoff = error.RetryAt is { } retryAt
                ? PullRequestBackoff.CreateNext(previous: null, head: null, retryAt.AddMinutes(1))
                : PullRequestBackoff.CreateNext(_backoff, head: null, time.GetUtcNow());
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "repository {Repository}: {Error}")]
    private partial void LogFailed(string repository, string error);
}
