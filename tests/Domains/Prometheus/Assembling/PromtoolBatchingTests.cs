namespace GitOpsOperator.Domains.Prometheus.Tests.Assembling;

/// <summary>
/// Tests the batching of rule files for promtool. Batches are limited because the temporary copies of all checks share the same disk space.
/// </summary>
public sealed class PromtoolBatchingTests
{
    [Theory]
    [InlineData(450, 100, 3)]
    [InlineData(20, 1_000_000, 3)]
    [InlineData(2, 20_000_000, 2)]
    [InlineData(0, 0, 0)]
    public void Files_are_batched_by_count_and_size(int count, int length, int parts)
    {
        string[] texts = [.. Enumerable.Range(0, count).Select(index => new string((char)('a' + (index % 26)), length))];

        var divided = RuleBatches.Split(texts).ToList();

        Assert.Equal(parts, divided.Count);
        Assert.Equal(texts, divided.SelectMany(part => part));
    }
}
