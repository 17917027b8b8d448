namespace GitOpsOperator.TestKit;

/// <summary>Measures how long a wait has seen no progress, so that a test that cannot succeed fails before its time limit.</summary>
/// <param name="limit">The longest time without progress.</param>
public sealed class StallTimer(TimeSpan limit, TimeProvider time)
{
    /// <summary>
    /// A longer gap between two observations means that the test process was paused or starved of CPU. The programs under test were then
    /// held up too, so the rest of the gap does not count.
    /// </summary>
    private static readonly TimeSpan MaxCountedGap = TimeSpan.FromSeconds(1);

    private readonly HashSet<string> _states = [];
    private long _observedAt = time.GetTimestamp();
    private TimeSpan _stalledFor;

    /// <summary>
    /// The default limit, which is three minutes unless <c>TEST_STALL_LIMIT</c> sets a number of seconds. The longest expected pause is two
    /// minutes, while the operator waits for applications to load a new certificate.
    /// </summary>
    public static TimeSpan DefaultLimit { get; } =
        TimeSpan.FromSeconds(
            int.TryParse(Environment.GetEnvironmentVariable("TEST_STALL_LIMIT"), CultureInfo.InvariantCulture, out var seconds)
                ? seconds
                : 180
        );

    public bool HasExpired => _stalledFor >= limit;

    /// <summary>Explains an expired timer.</summary>
    public string Failure =>
        string.Create(CultureInfo.InvariantCulture, $"no progress for {limit.TotalSeconds:0} s (set TEST_STALL_LIMIT to wait longer)");

    /// <summary>Records the current state. Only a state that is new counts as progress, so a retry loop does not extend the wait.</summary>
    public void Observe(string state)
    {
        var gap = time.GetElapsedTime(_observedAt);
        _observedAt = time.GetTimestamp();
        if (_states.Add(state))
        {
            _stalledFor = TimeSpan.Zero;
            return;
        }

        _stalledFor += gap < MaxCountedGap ? gap : MaxCountedGap;
    }
}
