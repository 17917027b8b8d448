namespace GitOpsOperator.TestKit.Tiers;

/// <summary>
/// The test tiers, which docs/development/testing.md describes. Every test case has exactly one, as its trait <see cref="Trait"/>.
/// </summary>
public static class Tier
{
    public const string Trait = "tier";

    /// <summary>Fast tests that start no process. This is the default tier.</summary>
    public const string Check = "check";

    /// <summary>One case for each mechanism with real programs. <c>make test</c> runs this tier and <see cref="Check"/>.</summary>
    public const string Test = "test";

    /// <summary>Further versions, sizes and faults, and slow tests. <c>make test-long</c> runs this tier.</summary>
    public const string Long = "long";

    /// <summary>Release builds, large model checks and all real crash walks. <c>make test-nightly</c> runs this tier.</summary>
    public const string Nightly = "nightly";

    /// <summary>Storms and the largest model checks. <c>make test-storm</c> runs this tier.</summary>
    public const string Storm = "storm";

    /// <summary>The shipped image and Helm chart on real Kubernetes. <c>make test-cluster</c> runs this tier.</summary>
    public const string Cluster = "cluster";

    /// <summary>Whether the running test case belongs to one of the slow tiers that run from the queue.</summary>
    public static bool IsQueued => TestContext.Current.TestCase?.Traits[Trait].Single() is Long or Nightly or Storm;

    /// <summary>Moves the rows of a theory to the long tier, except for the rows that match <paramref name="keep"/>.</summary>
    public static IEnumerable<TRow> LongUnless<TRow>(this IEnumerable<TRow> rows, Func<TRow, bool> keep)
        where TRow : TheoryDataRowBase
    {
        foreach (var row in rows)
        {
            if (!keep(row))
            {
                row.Traits[Trait] = [Long];
            }

            yield return row;
        }
    }
}
