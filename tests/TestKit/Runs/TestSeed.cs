namespace GitOpsOperator.TestKit.Runs;

/// <summary>
/// The seed of a random test. The check and test tiers use a fixed seed, so that their results depend only on the code. The slower
/// tiers use a new seed in each run. <c>TEST_SEED</c> overrides both.
/// </summary>
public static class TestSeed
{
    private const int OfMakeTest = 1;

    /// <summary>Returns the seed for this run and writes it to the test output.</summary>
    public static int Choose()
    {
        var seed =
            Environment.GetEnvironmentVariable("TEST_SEED") is { Length: > 0 } specified
                ? int.Parse(specified, CultureInfo.InvariantCulture)
            : Tier.IsQueued ? Random.Shared.Next(1, 1 << 24)
            : OfMakeTest;
        TestContext.Current.TestOutputHelper?.WriteLine($"TEST_SEED={seed}");
        return seed;
    }
}
