using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.PullRequests;

/// <summary>How long one pull request is left alone after a look at it has failed; the others are looked at meanwhile.</summary>
/// <param name="Head">Its head then. Another one is looked at without waiting.</param>
/// <param name="Failures">How many looks in a row have failed.</param>
internal sealed record PullPause(string? Head, int Failures, DateTimeOffset Until)
{
    private static readonly Backoff Pause = new(TimeSpan.FromSeconds(30), TimeSpan.FromHours(1));

    public static PullPause After(PullPause? before, string? head, DateTimeOffset now)
    {
        var failures = before is not null && before.Head == head ? before.Failures + 1 : 1;
        return new(head, failures, now + Pause.After(failures));
    }

    public bool IsActive(string? head, DateTimeOffset now) => head == Head && now < Until;
}
