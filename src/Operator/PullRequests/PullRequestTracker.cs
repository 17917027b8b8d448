using GitOpsOperator.Sync.Forges;

namespace GitOpsOperator.Operator.PullRequests;

/// <summary>Tracks the cached state and the backoff of each pull request.</summary>
/// <param name="repository">The repository's name in the configuration.</param>
internal sealed partial class PullRequestTracker(string repository, TimeProvider time, ILogger logger)
{
    private readonly Dictionary<int, PullRequestMemory> _pulls = [];

    /// <summary>The estimated size of the cached changes of all pull requests, in bytes.</summary>
    public long Bytes => _pulls.Values.Sum(known => known.Proposal?.Bytes ?? 0);

    public PullRequestMemory? Find(int number) => _pulls.GetValueOrDefault(number);

    public void Set(int number, PullRequestMemory known) => _pulls[number] = known;

    public bool IsPaused(PullRequest pull) => Find(pull.Number)?.Pause?.IsActive(pull.Head, time.GetUtcNow()) == true;

    public void Forget(int number) => _pulls.Remove(number);

    /// <returns>The tracked pull request numbers that are not in the given list.</returns>
    public IReadOnlyList<int> Except(IEnumerable<int> numbers) => [.. _pulls.Keys.Except(numbers)];

    /// <summary>
    /// Runs an action for a pull request. Each pull request has its own backoff, so that one failing pull request does not block the
    /// others.
    /// </summary>
    /// <param name="head">The head commit to process. A new head commit bypasses the backoff.</param>
    public async Task RunWithBackoffAsync(int number, string? head, Func<PullRequestMemory, Task> look)
    {
        var known = _pulls.TryGetValue(number, out var before) ? before : _pulls[number] = new();
        if (known.Pause is { } pause && pause.IsActive(head, time.GetUtcNow()))
        {
            return;
        }

        try
        {
            await look(known);
            known.Error = null;
            known.Pause = null;
        }
        catch (ForgeException error) when (error.RetryAt is not null || error.Kind == ForgeErrorKind.Auth)
        {
            // Rethrow to pause all requests to the Git provider. After a server error, also back off this pull request, so that the other
            // pull requests are processed first on the next attempt.
            known.Pause = error.Kind is ForgeErrorKind.Server or ForgeErrorKind.Unreachable
                ? PullRequestBackoff.After(known.Pause, head, time.GetUtcNow())
                : known.Pause;
            throw;
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            known.Pause = PullRequestBackoff.After(known.Pause, head, time.GetUtcNow());

            // Log each distinct error only once.
            if (error.Message != known.Error)
            {
                known.Error = error.Message;
                LogUnreadable(repository, number, error is IOException or ForgeException ? error.Message : $"{error}");
            }
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "repository {Repository}: cannot review pull request {Number}: {Error}")]
    private partial void LogUnreadable(string repository, int number, string error);
}
