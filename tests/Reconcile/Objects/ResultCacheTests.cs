using GitOpsOperator.Reconcile.Objects.Caching;

namespace GitOpsOperator.Reconcile.Tests.Objects;

public sealed class ResultCacheTests
{
    [Fact]
    public void Result_is_computed_again_only_for_another_key_or_input()
    {
        var cache = new ResultCache();
        var runs = 0;

        Assert.Equal([1, 1, 2, 3, 2], [Get("a", 1), Get("a", 1), Get("b", 1), Get("a", 2), Get("b", 1)]);

        int Get(string key, int input) => cache.GetOrCompute(key, input, () => ++runs);
    }

    [Fact]
    public void Verification_finds_an_undeclared_input()
    {
        var cache = new ResultCache(verifiesHits: true);
        cache.GetOrCompute("key", inputs: null, () => "old");

        Assert.Throws<InvalidOperationException>(() => cache.GetOrCompute("key", inputs: null, () => "new"));
    }

    [Theory]
    [InlineData(true, "old")]
    [InlineData(false, "new")]
    public async Task Result_is_reused_only_while_its_discovered_inputs_are_current(bool isCurrent, string expected)
    {
        var cache = new ResultCache();
        cache.GetOrCompute("key", inputs: null, () => "old");

        Assert.Equal(
            expected,
            await cache.GetOrComputeAsync("key", inputs: null, () => Task.FromResult("new"), _ => Task.FromResult(isCurrent))
        );
    }
}
