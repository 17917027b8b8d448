using System.Collections.Immutable;
using GitOpsOperator.Domains.Etcd.Spec.Options;
using GitOpsOperator.Reconcile.Decisions.Steps;

namespace GitOpsOperator.Domains.Etcd.Tests.Planning.Forecasting;

public sealed class FlagChangesTests
{
    private const string Harmless = "^$";

    [Theory]
    [InlineData("max-request-bytes=10485760", "", @"^at risk: max-request-bytes changes from 10485760 to the default \(1572864\), so")]
    [InlineData("", "max-request-bytes=10485760 max-txn-ops=1024 log-level=warn metrics=extensive", Harmless)]
    [InlineData("max-request-bytes=1024", "", Harmless)]
    [InlineData("max-request-bytes=1572864", "", Harmless)]
    [InlineData("", "max-txn-ops=64", "^at risk: max-txn-ops")]
    [InlineData("", "grpc-keepalive-min-time=1m", "^at risk: grpc-keepalive-min-time")]
    [InlineData("", "grpc-keepalive-min-time=500ms", Harmless)]
    [InlineData("", "grpc-keepalive-min-time=500us", "^the effect of grpc-keepalive-min-time on etcd/")]
    [InlineData("", "enable-grpc-gateway=F", "^at risk: enable-grpc-gateway")]
    [InlineData("", "tls-min-version=TLS1.3", "^at risk: tls-min-version")]
    [InlineData("", "auth-token=jwt,priv-key=hunter2", "^the effect of auth-token on etcd/[^=]*$")]
    [InlineData("experimental-compaction-batch-limit=50000", "compaction-batch-limit=50000", Harmless)]
    [InlineData("experimental-initial-corrupt-check=true", "feature-gates=InitialCorruptCheck=true", Harmless)]
    [InlineData("feature-gates=InitialCorruptCheck=true", "", "^at risk: feature-gates=InitialCorruptCheck")]
    [InlineData("", "feature-gates=AllAlpha=true", "^the effect of feature-gates=AllAlpha on")]
    public void Flag_is_harmless_only_in_a_known_direction(string before, string after, string finding)
    {
        static EtcdOptions Parse(string flags) =>
            new()
            {
                ExtraFlags = flags
                    .Split(' ', StringSplitOptions.RemoveEmptyEntries)
                    .Select(flag => flag.Split('=', 2))
                    .ToImmutableSortedDictionary(parts => parts[0], parts => parts[1]),
            };

        Assert.Matches(finding, Describe(Parse(before), Parse(after)));
    }

    [Theory]
    [InlineData("periodic", "8", Harmless)]
    [InlineData("periodic", "24h", Harmless)]
    [InlineData("periodic", "1h", "^at risk: auto-compaction-retention changes from 8h to 1h")]
    [InlineData("periodic", "5m", "^at risk: auto-compaction-retention changes from 8h to 5m")]
    [InlineData("revision", "1000", Harmless)]
    [InlineData("revision", "1", "^at risk: auto-compaction-revisions")]
    public void Compaction_must_keep_some_history(string mode, string retention, string finding) =>
        Assert.Matches(finding, Describe(new() { AutoCompaction = new("periodic", "8") }, new() { AutoCompaction = new(mode, retention) }));

    [Theory, InlineData(5000, Harmless), InlineData(100, "^at risk: election-timeout")]
    public void Election_timeout_must_not_fall_below_the_default(int timeout, string finding) =>
        Assert.Matches(
            finding,
            Describe(
                new(),
                new()
                {
                    ElectionTimeout = timeout,
                    HeartbeatInterval = 20,
                    SnapshotCount = 5000,
                }
            )
        );

    [Fact]
    public void Quota_that_outgrows_the_volume_is_at_risk_once()
    {
        static EtcdSpec WithQuota(EtcdSpec spec, long bytes) => spec with { Options = spec.Options with { QuotaBackendBytes = bytes } };
        var fitting = WithQuota(EtcdTestStates.Running(3).Record!.Accepted!.Spec, 64 << 20);
        var oversized = WithQuota(fitting, 800L << 30);

        Assert.Contains(EtcdSizingAdvice.ListNewRisks(fitting, oversized), risk =>
            risk.StartsWith("the volume is too small", StringComparison.Ordinal)
        );
        Assert.Empty(EtcdSizingAdvice.ListNewRisks(oversized, oversized));
    }

    private static string Describe(EtcdOptions before, EtcdOptions after)
    {
        var step = new PlannedStep('~', "Restart", "orders-0", "restart orders-0", [], "", RiskClass.None, "undo it", Minor: false);
        var plan = PlanForecast.CreateEmpty(new("etcd", "default", "orders"), "", "", "member") with { Steps = [step] };
        plan = SettingChange.AddFindings(plan, FlagChanges.List(before, after));
        return string.Join('\n', plan.Effects.Select(effect => $"{effect}").Concat(plan.NotChecked));
    }
}
