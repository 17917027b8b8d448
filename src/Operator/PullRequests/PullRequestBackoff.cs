using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Operator.PullRequests;

/// <summary>The backoff for one pull request after a failed review. Other pull requests are not affected.</summary>
/// <param name="Head">The head commit at the time of the failure. A new head is reviewed immediately.</param>
/// <param name="Failures">The number of consecutive failures.</param>
internal sealed record PullRequestBackoff(string? Head, int Failures, DateTimeOffset Until)
{
    private static readonly Backoff Delays = new(TimeSpan.FromSeconds(30), TimeSpan.FromHours(1));

    public static PullRequestBackoff CreateNext(PullRequestBackoff? previous, string? head, DateTimeOffset now)
    {
        var failureCount = previous is not null && previous.Head == head ? previous.Failures + 1 : 1;
        return new(head, failureCount, now + Delays.GetDelay(failureCount));
    }

    public bool IsActive(string? head, DateTimeOffset now) => head == Head && now < Until;
}
