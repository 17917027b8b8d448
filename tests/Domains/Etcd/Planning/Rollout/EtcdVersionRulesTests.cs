using GitOpsOperator.Domains.Etcd.Planning.Rollout;
using GitOpsOperator.Domains.Etcd.Spec.Options;

namespace GitOpsOperator.Domains.Etcd.Tests.Planning.Rollout;

/// <summary>Tests the version compatibility table, including the entries for 3.6 and 3.7. These tests do not run etcd.</summary>
public sealed class EtcdVersionRulesTests
{
    [Theory]
    [InlineData("3.5.16", "3.5.30", null)]
    [InlineData("3.5.30", "3.5.16", null)]
    [InlineData("3.4.23", "3.5.16", null)]
    [InlineData("3.4.23 3.5.16", "3.5.16", null)]
    [InlineData("3.4.23 3.5.16", "3.5.30", null)]
    [InlineData("3.4.23 3.5.16", "3.4.23", null)]
    [InlineData("3.5.16", "3.4.23", "version-downgrade")]
    [InlineData("3.5.33", "3.4.45", "version-downgrade")]
    [InlineData("3.6.12", "3.4.45", "version-downgrade")]
    [InlineData("3.5.33 3.6.12", "3.4.45", "version-downgrade")]
    [InlineData("3.6.12", "3.5.33", null)]
    [InlineData("3.6.12", "3.5.32", null)]
    [InlineData("3.6.12", "3.5.31", "version-floor")]
    [InlineData("3.6.12", "3.5.2", "version-floor")]
    [InlineData("3.5.33 3.6.12", "3.5.33", null)]
    [InlineData("3.5.33 3.6.12", "3.6.12", null)]
    [InlineData("3.7.1", "3.6.11", null)]
    [InlineData("3.7.1", "3.6.10", "version-floor")]
    [InlineData("3.7.1", "3.5.33", "version-jump")]
    [InlineData("3.6.12 3.7.1", "3.5.33", "version-jump")]
    [InlineData("3.7.1 3.8.0", "3.6.12", "version-unknown")]
    [InlineData("3.4.23", "3.6.12", "version-jump")]
    [InlineData("3.4.23 3.5.40", "3.6.12", "version-jump")]
    [InlineData("3.5.16", "3.6.12", "version-floor")]
    [InlineData("3.5.31 3.5.32", "3.6.12", "version-floor")]
    [InlineData("3.5.32", "3.6.12", null)]
    [InlineData("3.5.31 3.6.12", "3.6.12", "version-floor")]
    [InlineData("3.6.10", "3.7.0", "version-floor")]
    [InlineData("3.6.11", "3.7.0", null)]
    [InlineData("3.4.23", "3.5.2", "version-withdrawn")]
    [InlineData("3.5.16", "3.5.0", "version-withdrawn")]
    [InlineData("3.7.0", "3.8.0", "version-unknown")]
    [InlineData("3.5.16", "4.0.0", "version-unknown")]
    [InlineData("2.3.8", "3.5.16", "version-unknown")]
    public void Version_change_is_allowed_or_rejected_by_the_expected_rule(string running, string desired, string? rule) =>
        Assert.Equal(rule, EtcdVersionRules.FindChangeBlocker([.. running.Split(' ').Select(Version)], Version(desired))?.Rule);

    [Theory]
    [InlineData("3.4.23", "3.6.12", "3.4.23, 3.5.32 or later, 3.6.12")]
    [InlineData("3.4.23", "3.7.1", "3.4.23, 3.5.32 or later, 3.6.11 or later, 3.7.1")]
    [InlineData("3.5.16", "3.6.12", "3.5.16, 3.5.32 or later, 3.6.12")]
    [InlineData("3.5.40", "3.6.12", "3.5.40, 3.6.12")]
    public void Suggested_upgrade_path_contains_only_allowed_steps(string from, string to, string hops)
    {
        var named = EtcdVersionRules.ListUpgradePath(Version(from), Version(to));

        Assert.Equal(hops, string.Join(", ", named));
        var versions = named.Select(hop => Version(hop.Split(' ')[0])).ToArray();
        Assert.All(versions.Zip(versions.Skip(1)), hop => Assert.Null(EtcdVersionRules.FindChangeBlocker([hop.First], hop.Second)));
    }

    [Theory]
    [InlineData("3.7.1", "3.5.33", "3.7.1 -> 3.6.11 or later -> 3.5.33")]
    [InlineData("3.7.1", "3.5.16", "3.7.1 -> 3.6.11 or later -> 3.5.32 or later")]
    public void Rejected_downgrade_suggests_a_path_of_allowed_steps(string from, string to, string hops)
    {
        var refused = EtcdVersionRules.FindChangeBlocker([Version(from)], Version(to))!;

        Assert.EndsWith($": {hops}", refused.Remediation, StringComparison.Ordinal);
        var versions = hops.Split(" -> ").Select(hop => Version(hop.Split(' ')[0])).ToArray();
        Assert.All(versions.Zip(versions.Skip(1)), hop => Assert.Null(EtcdVersionRules.FindChangeBlocker([hop.First], hop.Second)));
    }

    [Fact]
    public void Rendered_flags_are_supported_by_every_known_release()
    {
        foreach (var release in EtcdReleases.Known)
        {
            var version = new EtcdVersion(release.Major, release.Minor, 99);
            var desired = EtcdTestStates.Desired(1, version: version.ToString());
            var flags = EtcdRendering
                .RenderStatefulSet(desired.ToTarget(), 0, isVoter: true)
                .Spec.Template.Spec.Containers[0]
                .Args.Select(argument => argument.Split('=')[0]);

            Assert.All(flags, flag => Assert.Null(EtcdFlags.FindUnsupportedFlagError(flag[2..], version)));
        }
    }

    [Theory]
    [InlineData("enable-v2", "3.5.30", null)]
    [InlineData("enable-v2", "3.6.12", "--enable-v2 and would fail to start. Remove this obsolete flag")]
    [InlineData("proxy-failure-wait", "3.7.0", "--proxy-failure-wait and would fail to start. Remove this obsolete flag")]
    [InlineData("experimental-initial-corrupt-check", "3.6.12", null)]
    [InlineData("experimental-compaction-batch-limit", "3.7.0", "Use compaction-batch-limit")]
    [InlineData("compaction-batch-limit", "3.5.30", "Use experimental-compaction-batch-limit")]
    [InlineData("socket-reuse-port", "3.4.40", "added in 3.5")]
    [InlineData("max-txn-op", "3.5.30", "Did you mean max-txn-ops?")]
    public void Flag_unsupported_by_the_release_is_rejected(string flag, string version, string? refusal)
    {
        var found = EtcdFlags.FindUnsupportedFlagError(flag, Version(version));
        Assert.Equal(refusal is null, found is null);
        Assert.Contains(refusal ?? "", found ?? "", StringComparison.Ordinal);
    }

    private static EtcdVersion Version(string text) =>
        EtcdVersion.TryParse(text, out var version) ? version : throw new ArgumentException(text, nameof(text));
}
