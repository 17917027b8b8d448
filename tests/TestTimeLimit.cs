using System.Collections.Concurrent;
using System.Globalization;
using System.Reflection;
using Xunit.v3;

[assembly: GitOpsOperator.Tests.TestTimeLimit]

namespace GitOpsOperator.Tests;

/// <summary>
/// A test that hangs is cancelled, so that it fails by itself, with the place where it waits, and the others go on. It has to hear of the
/// token of its context, as all do that wait; the runner ends a project in which one does not. TEST_TIME_LIMIT gives the seconds.
/// </summary>
[AttributeUsage(AttributeTargets.Assembly)]
internal sealed class TestTimeLimitAttribute : BeforeAfterTestAttribute
{
    /// <summary>Several times what the slowest test of <c>make test</c> takes.</summary>
    private const int Usual = 600;

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(
        int.TryParse(Environment.GetEnvironmentVariable("TEST_TIME_LIMIT"), CultureInfo.InvariantCulture, out var given) ? given : Usual
    );

    private readonly ConcurrentDictionary<string, ITimer> _running = new();

    public override void Before(MethodInfo methodUnderTest, IXunitTest test)
    {
        var context = TestContext.Current;

        // Read by Patience of tests/TestKit.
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
