namespace GitOpsOperator.Operator.PullRequests;

/// <summary>
/// Limits how long one pull request waits for checks whose cause seems temporary. A firewall that drops packets looks like a timeout
/// too, and must not keep the pull request pending forever.
/// </summary>
internal sealed class RetryWindow
{
    private static readonly TimeSpan Length = TimeSpan.FromHours(1);

    private DateTimeOffset? _firstFailure;

    public bool HasEnded(DateTimeOffset now) => now - _firstFailure >= Length;

    public void RecordReview(bool hasTemporaryFailure, DateTimeOffset now) =>
        _firstFailure = hasTemporaryFailure ? _firstFailure ?? now : null;
}
