namespace GitOpsOperator.TestKit;

/// <summary>
/// The upper limit of a wait: the time until <c>tests/TestTimeLimit.cs</c> cancels the test. A slow machine would exceed a shorter fixed
/// limit, so a wait ends earlier only if it sees no progress (<see cref="StallTimer"/>).
/// </summary>
public static class TestWaitLimit
{
    /// <summary>The time that is reserved for a failed wait to report its error before the test is canceled.</summary>
    private static readonly TimeSpan Message = TimeSpan.FromSeconds(10);

    /// <summary>The limit for waits in fixtures, which run outside any test.</summary>
    private static readonly TimeSpan OutsideTests = TimeSpan.FromMinutes(5);

    /// <summary>The remaining time as a <c>--timeout</c> argument for commands such as <c>kubectl wait</c>.</summary>
    public static string Argument => string.Create(CultureInfo.InvariantCulture, $"--timeout={Left.TotalSeconds:0}s");

    /// <summary>The remaining time of the current test, minus the time that is reserved for reporting a failure.</summary>
    public static TimeSpan Left
    {
        get
        {
            var context = TestContext.Current;
            if (context.Test is not { } test || !context.KeyValueStorage.TryGetValue($"end of {test.UniqueID}", out var end))
            {
                return OutsideTests;
            }

            var left = (DateTimeOffset)end! - TimeProvider.System.GetUtcNow() - Message;
            return left > Message ? left : Message;
        }
    }
}
