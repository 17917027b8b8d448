using System.Collections.Immutable;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Operator.State;
using GitOpsOperator.Operator.Webhooks;

namespace GitOpsOperator.Operator.Requests;

/// <summary>Polls repositories now, for whoever wants to know what was pushed a moment ago.</summary>
/// <param name="time">The clock of <see cref="RepositorySnapshot.PollBegan"/>.</param>
internal sealed class FreshPolls(PollHints hints, RepositorySnapshots repositories, TimeProvider time)
{
    /// <summary>Returns once each repository was polled by a poll that began after this call.</summary>
    /// <param name="names">As the configuration has them.</param>
    /// <param name="waited">For how long the caller has waited before. A poll that began since then is enough.</param>
    public async Task PollAsync(ImmutableArray<string> names, TimeSpan waited, CancellationToken cancellationToken)
    {
        var polls = new ChangeSignal();
        void Notify(string repository) => polls.Notify();
        var asked = time.GetTimestamp() - (long)(waited.TotalSeconds * time.TimestampFrequency);
        repositories.Polled += Notify;
        try
        {
            foreach (var repository in names)
            {
                await hints.HintAsync(repository, cancellationToken);
            }

            while (true)
            {
                var seen = polls.Count;

                // A poll that had begun before may have missed what was pushed since.
                if (names.All(repository => repositories[repository].PollBegan >= asked))
                {
                    return;
                }

                await polls.WaitAsync(seen, cancellationToken);
            }
        }
        finally
        {
            repositories.Polled -= Notify;
        }
    }
}
