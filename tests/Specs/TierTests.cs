namespace GitOpsOperator.Specs.Tests;

/// <summary>Guards the rules that put every test case of every project into exactly one tier and one shard.</summary>
public sealed class TierTests
{
    [Fact]
    public void Test_without_a_tier_is_in_the_check_tier() => Assert.Equal([Tier.Check], TestContext.Current.TestCase!.Traits[Tier.Trait]);

    [Fact]
    public void Method_inherits_the_tier_of_its_class() => Assert.Equal(Tier.Long, Resolve(nameof(Sample.Inherits), []));

    [Fact]
    public void Method_overrides_the_tier_of_its_class() => Assert.Equal(Tier.Test, Resolve(nameof(Sample.Overrides), []));

    [Theory]
    [Tier(Tier.Storm)]
    [InlineData(Tier.Check, Traits = [Tier.Trait, Tier.Check])]
    public void Row_overrides_the_tier_of_its_method(string tier) => Assert.Equal([tier], TestContext.Current.TestCase!.Traits[Tier.Trait]);

    [Theory]
    [InlineData("invalid tier", Tier.Trait, Tier.Test, Tier.Long)]
    [InlineData("invalid tier", Tier.Trait, "weekly")]
    [InlineData("unknown trait", "speed", "slow")]
    public void Trait_that_no_command_selects_is_rejected(string error, string trait, params string[] values)
    {
        var thrown = Assert.Throws<InvalidOperationException>(() => Resolve(nameof(Sample.Inherits), new() { [trait] = [.. values] }));
        Assert.StartsWith(error, thrown.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(7)]
    public void Test_case_is_in_exactly_one_shard(int count)
    {
        var shards = Enumerable.Range(1, count).Select(number => TestShard.Parse($"{number}/{count}")).ToArray();
        Assert.All(Enumerable.Range(0, 100), test => Assert.Single(shards, shard => shard.Contains(test, test % 3)));
    }

    [Theory]
    [InlineData("0/4")]
    [InlineData("5/4")]
    [InlineData("2")]
    public void Invalid_shard_is_rejected(string text) => Assert.Throws<FormatException>(() => TestShard.Parse(text));

    [Fact]
    public void Sample_covers_every_value_and_different_seeds_reach_every_combination()
    {
        var matrix = (
            from injectedFault in Enumerable.Range(0, 3)
            from change in Enumerable.Range(0, 5)
            select (injectedFault, change)
        ).ToArray();
        var samples = Enumerable.Range(0, 50).Select(DrawSample).ToArray();

        Assert.All(samples, sample => Assert.Equal([0, 1, 2, 3, 4], sample.Select(row => row.change).Order()));
        Assert.All(samples, sample => Assert.Equal(3, sample.DistinctBy(row => row.injectedFault).Count()));
        Assert.Equal(matrix, samples.SelectMany(sample => sample).Distinct().Order());
        Assert.Equal(samples[7], DrawSample(7));

        (int injectedFault, int change)[] DrawSample(int seed) =>
            [.. matrix.SampleCovering(seed, row => row.injectedFault, row => row.change)];
    }

    private static string Resolve(string method, Dictionary<string, HashSet<string>> traits) =>
        TieredTestFramework.ResolveTier(typeof(Sample), typeof(Sample).GetMethod(method)!, traits);

    [Tier(Tier.Long)]
    private static class Sample
    {
        public static void Inherits() { }

        [Tier(Tier.Test)]
        public static void Overrides() { }
    }
}
