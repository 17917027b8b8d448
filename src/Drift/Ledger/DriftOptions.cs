namespace GitOpsOperator.Drift.Ledger;

public sealed record DriftOptions
{
    /// <summary>
    /// The maximum number of reverts of one field within <see cref="ConflictWindow"/>. If the field drifts again after that, the operator
    /// assumes a conflict with another field manager and backs off. The default is 5.
    /// </summary>
    public int ConflictLimit { get; init; } = 5;

    /// <summary>The period in which reverts count toward <c>ConflictLimit</c>. The default is 10 minutes.</summary>
    public TimeSpan ConflictWindow { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>
    /// The backoff before reverting a field that another manager keeps changing. By default, it starts at 1 minute and doubles up to 1
    /// hour.
    /// </summary>
    public Backoff ConflictRetry { get; init; } = new(TimeSpan.FromMinutes(1), TimeSpan.FromHours(1));

    /// <summary>
    /// The backoff after a failed revert. Other reconcile steps can run during the backoff. By default, the backoff starts at 10 seconds
    /// and doubles up to 10 minutes.
    /// </summary>
    public Backoff RevertRetry { get; init; } = new(TimeSpan.FromSeconds(10), TimeSpan.FromMinutes(10));

    /// <summary>
    /// How long a resolved difference remains in the report. Without this delay, drift that is reverted between two status commits would
    /// never appear in the Git history. The default is 1 minute.
    /// </summary>
    public TimeSpan ResolvedRetention { get; init; } = TimeSpan.FromMinutes(1);
}
