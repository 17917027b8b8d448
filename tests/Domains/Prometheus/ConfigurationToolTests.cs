using GitOpsOperator.Monitoring.Checking;

namespace GitOpsOperator.Domains.Prometheus.Tests;

/// <summary>Tests the resource limits for validating a configuration.</summary>
public sealed class ConfigurationToolTests
{
    [Fact]
    public async Task Oversized_configuration_is_rejected_without_starting_the_tool()
    {
        var text = new string('a', ConfigurationTool.MaxTextBytes / 2);

        var (isDone, error) = await ConfigurationTool.ValidateAsync(
            "/nowhere/promtool",
            [text, $"{text}a"],
            ["check"],
            new(TimeSpan.FromSeconds(1), 1 << 20),
            TestContext.Current.CancellationToken
        );

        Assert.True(isDone);
        Assert.Contains("64 MiB", error, StringComparison.Ordinal);
    }
}
