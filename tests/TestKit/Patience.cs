using System.Globalization;

namespace GitOpsOperator.TestKit;

/// <summary>
/// The upper limit of a wait: the time until <c>tests/TestTimeLimit.cs</c> cancels the test. A slow machine would exceed a shorter fixed
/// limit, so a wait ends earlier only if it sees no progress (<see cref="StallTimer"/>).
/// </summary>
public static class Patience
{
    /// <summary>Time in which a failed wait says what it waited for, before its test is cancelled.</summary>
    private static readonly TimeSpan Message = TimeSpan.FromSeconds(10);

    /// <summary>For fixtures, which start before a test and end after it.</summary>
    private static readonly TimeSpan OutsideTests = TimeSpan.FromMinutes(5);

    /// <summary>The same as an argument of <c>kubectl wait</c> and other commands that wait.</summary>
    public static string Argument => string.Create(CultureInfo.InvariantCulture, $"--timeout={Left.TotalSeconds:0}s");

    /// <summary>The time that is left to the current test, less what a message needs.</summary>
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
