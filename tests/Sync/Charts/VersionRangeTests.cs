namespace GitOpsOperator.Sync.Tests.Charts;

public sealed class VersionRangeTests
{
    private static readonly string[] Versions =
    [
        .. "0.1.0 0.1.5 0.2.0 1.2.0 1.2.9 1.10.0 v2.0.0 2.1.0+build.1 3.0.0-rc.1 latest 99999999999.0.0".Split(' '),
    ];

    [Theory]
    [InlineData("", "2.1.0+build.1")]
    [InlineData("*", "2.1.0+build.1")]
    [InlineData("1.x", "1.10.0")]
    [InlineData("1.2.*", "1.2.9")]
    [InlineData("1.x.x", "1.10.0")]
    [InlineData("1.2", "1.2.9")]
    [InlineData("v1.2.0", "1.2.0")]
    [InlineData("2.0.0", "v2.0.0")]
    [InlineData("2.1.0", "2.1.0+build.1")]
    [InlineData(">=1.2.0 <2.0.0", "1.10.0")]
    [InlineData(">= v1.0, < 2", "1.10.0")]
    [InlineData(">=1.0,<2", "1.10.0")]
    [InlineData("<=1.2", "1.2.9")]
    [InlineData("~1.2", "1.2.9")]
    [InlineData("~>1.2.0", "1.2.9")]
    [InlineData("^1", "1.10.0")]
    [InlineData("^0.1.0", "0.1.5")]
    [InlineData("^1, !=1.10.0", "1.2.9")]
    [InlineData("0.1 - 1.2", "1.2.9")]
    [InlineData("0.1.x || 1.2.x", "1.2.9")]
    [InlineData(">=0.0.0-0", "3.0.0-rc.1")]
    [InlineData(">=1-0", "3.0.0-rc.1")]
    [InlineData("3.x", null)]
    [InlineData(">2.1", null)]
    [InlineData("1.x or so", null)]
    [InlineData("1.x ||", null)]
    public void Range_selects_the_newest_matching_version(string constraint, string? expected) =>
        Assert.Equal(expected, VersionRange.Select(Versions, constraint));
}
