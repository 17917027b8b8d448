namespace GitOpsOperator.Operator.Tests.Hosting;

/// <summary>Simulates a system clock that is adjusted while the program is running.</summary>
internal sealed class AdjustableClock : TimeProvider
{
    public TimeSpan Ahead { get; set; }

    public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Ahead;
}
