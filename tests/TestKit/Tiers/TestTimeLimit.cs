using System.Collections.Concurrent;
using System.Reflection;
using Xunit.v3;

namespace GitOpsOperator.TestKit.Tiers;

/// <summary>
/// Cancels a test that hangs. The test then fails with the stack trace of its wait, and the other tests continue. Every wait must observe
/// the cancellation token of the test context. If a test ignores the token, the runner terminates the whole test project. TEST_TIME_LIMIT
/// sets the limit in seconds.
/// </summary>
[AttributeUsage(AttributeTargets.Assembly)]
internal sealed class TestTimeLimitAttribute : BeforeAfterTestAttribute
{
    /// <summary>The default limit in seconds. It is several times the duration of the slowest test in <c>make test</c>.</summary>
    private const int Usual = 600;

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(
        int.TryParse(Environment.GetEnvironmentVariable("TEST_TIME_LIMIT"), CultureInfo.InvariantCulture, out var specified)
            ? specified
            : Usual
    );

    private readonly ConcurrentDictionary<string, ITimer> _running = new();

    public override void Before(MethodInfo methodUnderTest, IXunitTest test)
    {
        var context = TestContext.Current;

        // The Patience class in tests/TestKit reads this deadline.
        context.KeyValueStorage[$"end of {test.UniqueID}"] = TimeProvider.System.GetUtcNow() + Limit;
        _running[test.UniqueID] = TimeProvider.System.CreateTimer(
            _ =>
            {
                Console.Error.WriteLine($"{test.TestDisplayName} has run for {Limit.TotalSeconds:0} s and is cancelled");
                context.CancelCurrentTest();
            },
            null,
            Limit,
            Timeout.InfiniteTimeSpan
        );
    }

    public override void After(MethodInfo methodUnderTest, IXunitTest test)
    {
        TestContext.Current.KeyValueStorage.TryRemove($"end of {test.UniqueID}", out _);
        if (_running.TryRemove(test.UniqueID, out var timer))
        {
            timer.Dispose();
        }
    }
}
