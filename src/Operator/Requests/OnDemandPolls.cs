using GitOpsOperator.Operator.Webhooks;

namespace GitOpsOperator.Operator.Requests;

/// <summary>Polls repositories on demand, for callers that need to see a commit that was just pushed.</summary>
/// <param name="time">The clock that <see cref="RepositorySnapshot.PollStartedAt"/> uses.</param>
internal sealed class OnDemandPolls(PollHints hints, RepositorySnapshots repositories, TimeProvider time)
{
    /// <summary>Waits until each repository has completed a poll that started after this call.</summary>
    /// <param name="repositoryNames">The repository names from the configuration.</param>
    /// <param name="timeAlreadyWaited">How long the caller has already waited. A poll that started within this period also counts.</param>
    public async Task PollAsync(ImmutableArray<string> repositoryNames, TimeSpan timeAlreadyWaited, CancellationToken cancellationToken)
    {
        var pollSignal = new ChangeSignal();
        void Notify(string repository) => pollSignal.Notify();
        var elapsedTicks = (long)(timeAlreadyWaited.TotalSeconds * time.TimestampFrequency);
        var requestedAt = time.GetTimestamp() - elapsedTicks;
        repositories.Polled += Notify;
        try
        {
            foreach (var repository in repositoryNames)
            {
                await hints.RequestPollAsync(repository, cancellationToken);
            }

            while (true)
            {
                var pollCount = pollSignal.Count;

                // A poll that started before the request may have missed the latest push.
                if (repositoryNames.All(repository => repositories[repository].PollStartedAt >= requestedAt))
                {
                    return;
                }

                await pollSignal.WaitAsync(pollCount, cancellationToken);
            }
        }
        finally
        {
            repositories.Polled -= Notify;
        }
    }
}
