using GitOpsOperator.Specs;

namespace GitOpsOperator.Drift.Ledger;

/// <summary>How often drift is reverted, and how long it stays in the report afterwards.</summary>
public sealed record DriftOptions
{
    /// <summary>
    /// How often a field is reverted within <see cref="FightWindow"/>. If it differs once more, another owner is taken to insist on it.
    /// Default: 5.
    /// </summary>
    public int FightLimit { get; init; } = 5;

    /// <summary>Default: 10 min.</summary>
    public TimeSpan FightWindow { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>Pause before a field that another owner insists on is reverted again. Default: 1 min, doubling to 1 h.</summary>
    public Backoff FightRetry { get; init; } = new(TimeSpan.FromMinutes(1), TimeSpan.FromHours(1));

    /// <summary>
    /// Pause before an object that could not be reverted is tried again; other steps come first meanwhile. Default: 10 s, doubling to 10
    /// min.
    /// </summary>
    public Backoff RevertRetry { get; init; } = new(TimeSpan.FromSeconds(10), TimeSpan.FromMinutes(10));

    /// <summary>
    /// How long a difference stays in the report after it is gone. Without this, one that is reverted between two status commits would
    /// never reach git's history. Default: 1 min.
    /// </summary>
    public TimeSpan CuredStays { get; init; } = TimeSpan.FromMinutes(1);
}
