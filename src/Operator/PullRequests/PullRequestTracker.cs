using GitOpsOperator.Sync.Forges;

namespace GitOpsOperator.Operator.PullRequests;

/// <summary>The pull requests that were looked at, each with what is remembered of it and a pause of its own after a failure.</summary>
/// <param name="repository">Name of the repository in the configuration.</param>
internal sealed partial class PullRequestTracker(string repository, TimeProvider time, ILogger logger)
{
    private readonly Dictionary<int, PullRequestMemory> _pulls = [];

    /// <summary>Estimated memory of their proposals.</summary>
    public long Bytes => _pulls.Values.Sum(known => known.Proposal?.Bytes ?? 0);

    public PullRequestMemory? Find(int number) => _pulls.GetValueOrDefault(number);

    public void Set(int number, PullRequestMemory known) => _pulls[number] = known;

    public void Forget(int number) => _pulls.Remove(number);

    /// <returns>The numbers of all others.</returns>
    public IReadOnlyList<int> Except(IEnumerable<int> numbers) => [.. _pulls.Keys.Except(numbers)];

    /// <summary>One pull request that cannot be looked at must not keep the others from it; it has a pause of its own.</summary>
    /// <param name="head">What is looked at of it: another head is looked at without a pause.</param>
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
            // The forge as a whole is to be left alone. Should this pull request be why, the others have their turn first next time.
            known.Pause = error.Kind == ForgeErrorKind.Server ? PullPause.After(known.Pause, head, time.GetUtcNow()) : known.Pause;
            throw;
        }
        catch (Exception error) when (error is IOException or ForgeException)
        {
            known.Pause = PullPause.After(known.Pause, head, time.GetUtcNow());

            // Told once, not at each look.
            if (error.Message != known.Error)
            {
                known.Error = error.Message;
                LogUnreadable(repository, number, error.Message);
            }
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "repository {Repository}: pull request {Number} cannot be reviewed: {Error}")]
    private partial void LogUnreadable(string repository, int number, string error);
}
