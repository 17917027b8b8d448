using GitOpsOperator.Sync.Forges;

namespace GitOpsOperator.Operator.PullRequests;

/// <param name="repository">The repository's name in the configuration.</param>
internal sealed partial class PullRequestTracker(string repository, TimeProvider time, ILogger logger)
{
    private readonly Dictionary<int, PullRequestCache> _cachesByPullNumber = [];

    /// <summary>The estimated size of the cached changes of all pull requests, in bytes.</summary>
    public long Bytes => _cachesByPullNumber.Values.Sum(cache => cache.Proposal?.Bytes ?? 0);

    /// <summary>The error of a pull request whose last attempt failed, or null if there is none.</summary>
    public string? Error =>
        _cachesByPullNumber
            .Where(entry => entry.Value.Error is not null)
            .Select(entry => $"cannot update pull request {entry.Key}: {entry.Value.Error}")
            .FirstOrDefault();

    public PullRequestCache? Find(int number) => _cachesByPullNumber.GetValueOrDefault(number);

    public void Set(int number, PullRequestCache cache) => _cachesByPullNumber[number] = cache;

    public bool IsPaused(PullRequest pull) => Find(pull.Number)?.Backoff?.IsActive(pull.Head, time.GetUtcNow()) == true;

    public void Remove(int number) => _cachesByPullNumber.Remove(number);

    public IReadOnlyList<int> ListNumbersExcept(IEnumerable<int> numbers) => [.. _cachesByPullNumber.Keys.Except(numbers)];

    /// <summary>
    /// Runs an action for a pull request. Each pull request has its own backoff, so that one failing pull request does not block the
    /// others.
    /// </summary>
    /// <param name="head">The head commit to process. A new head commit bypasses the backoff.</param>
    public async Task RunWithBackoffAsync(int number, string? head, Func<PullRequestCache, Task> action)
    {
        var cache = Find(number) ?? new();
        Set(number, cache);
        if (cache.Backoff is { } backoff && backoff.IsActive(head, time.GetUtcNow()))
        {
            return;
        }

        try
        {
            await action(cache);
            cache.Error = null;
            cache.Backoff = null;
        }
        catch (ForgeException error) when (error.RetryAt is not null || error.Kind == ForgeErrorKind.Auth)
        {
            // Rethrow to pause all requests to the Git provider. After a server error, also back off this pull request, so that the other
            // pull requests are processed first on the next attempt.
            if (error.Kind is ForgeErrorKind.Server or ForgeErrorKind.Unreachable)
            {
                cache.Error = error.Message;
                cache.Backoff = PullRequestBackoff.CreateNext(cache.Backoff, head, time.GetUtcNow());
            }

            throw;
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            cache.Backoff = PullRequestBackoff.CreateNext(cache.Backoff, head, time.GetUtcNow());

            // The status shows this message, and that of an unexpected error could contain sensitive data.
            var isExpected = error is IOException or ForgeException;
            var message = isExpected ? error.Message : $"internal error ({error.GetType().Name}). See the operator's log for details";
            if (message != cache.Error)
            {
                cache.Error = message;
                LogUnreadable(repository, number, isExpected ? message : $"{error}");
            }
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "repository {Repository}: cannot review pull request {Number}: {Error}")]
    private partial void LogUnreadable(string repository, int number, string error);
}
