using GitOpsOperator.Sandbox.Binaries;

namespace GitOpsOperator.Domains.Etcd.Tests.Spec;

public sealed class EtcdVersionTests
{
    [Theory]
    [InlineData("3.5.16", 3, 5, 16)]
    [InlineData("v3.4.23", 3, 4, 23)]
    [InlineData("0.0.0", 0, 0, 0)]
    public void Version_is_parsed_as_major_minor_and_patch(string text, int major, int minor, int patch)
    {
        Assert.True(EtcdVersion.TryParse(text, out var version));
        Assert.Equal(new(major, minor, patch), version);
        Assert.Equal($"{major}.{minor}.{patch}", version.ToString());
    }

    [Theory]
    [InlineData("3.5")]
    [InlineData("3.5.16.1")]
    [InlineData("3.05.1")]
    [InlineData("3.5.16-rc.0")]
    [InlineData("V3.5.16")]
    [InlineData("3.5.16\n")]
    [InlineData("3.5.999999")]
    [InlineData("")]
    [InlineData(null)]
    public void Malformed_version_is_rejected(string? text) => Assert.False(EtcdVersion.TryParse(text, out _));

    [Fact]
    public void Versions_are_ordered_numerically()
    {
        Assert.True(new EtcdVersion(3, 5, 9) < new EtcdVersion(3, 5, 16));
        Assert.True(new EtcdVersion(3, 10, 0) > new EtcdVersion(3, 9, 99));
    }

    /// <summary>The tests, including the storm tier, must follow the same upgrade path as the operator.</summary>
    [Theory]
    [InlineData("3.5.16 3.5.33 3.6.14", "3.5.16 3.5.33 3.6.14")]
    [InlineData("3.4.23 3.5.30 3.7.1", "3.4.23 3.5.30")]
    [InlineData("3.4.23 3.5.16 3.6.14", "3.4.23 3.5.16")]
    [InlineData("3.5.16 3.6.14", "3.6.14")]
    [InlineData("3.4.23 3.5.16 3.5.30", "3.4.23 3.5.16 3.5.30")]
    public void Tests_use_the_longest_upgrade_path_among_the_releases(string available, string run)
    {
        Assert.Equal(run, string.Join(' ', EtcdRoles.FindUpgradePath(available.Split(' '))));
        Assert.All(EtcdRoles.Floors, floor =>
            Assert.Equal($"{floor.Value}", $"{EtcdReleases.Known.Single(release => release.Minor == floor.Key).Floor}")
        );
    }
}
