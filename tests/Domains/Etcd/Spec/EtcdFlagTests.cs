using System.Text.RegularExpressions;
using GitOpsOperator.Domains.Etcd.Spec.Options;
using GitOpsOperator.Specs.Findings;

namespace GitOpsOperator.Domains.Etcd.Tests.Spec;

/// <summary>
/// etcd exits at startup if a flag or a value is unknown. Manifests are therefore validated against the flags of the requested release.
/// </summary>
public sealed partial class EtcdFlagTests
{
    /// <summary>Releases from before and after each change to the supported flags.</summary>
    public static readonly TheoryData<string> Releases = ["3.4.9", "3.4.45", "3.5.4", "3.5.33", "3.6.4", "3.6.14", "3.7.1"];

    [Theory]
    [InlineData("3.4.9", "auth-token-ttl: 300", "added in 3.4.10. Upgrade")]
    [InlineData("3.4.10", "auth-token-ttl: 300", null)]
    [InlineData("3.5.1", "experimental-enable-lease-checkpoint-persist: false", "added in 3.5.2")]
    [InlineData("3.5.15", "experimental-compaction-sleep-interval: 10ms", "added in 3.5.16")]
    [InlineData("3.5.33", "v2-deprecation: not-yet", null)]
    [InlineData("3.6.14", "v2-deprecation: not-yet", "Valid values: write-only, ")]
    [InlineData("3.6.12", "v2-deprecation: write-only-skip-check", "Valid values: write-only, ")]
    [InlineData("3.6.13", "v2-deprecation: write-only-skip-check", null)]
    [InlineData("3.6.14", "feature-gates: FastLeaseKeepAlive=true", "FastLeaseKeepAlive requires etcd 3.7")]
    [InlineData("3.7.1", "feature-gates: FastLeaseKeepAlive=true", null)]
    [InlineData("3.7.1", "feature-gates: NoSuchGate=true", "NoSuchGate does not exist in etcd 3.7. Valid feature gates: AllAlpha, ")]
    [InlineData("3.6.14", "feature-gates: InitialCorruptCheck", "InitialCorruptCheck=true or InitialCorruptCheck=false")]
    [InlineData("3.6.14", "feature-gates: InitialCorruptCheck=yes", "InitialCorruptCheck=true or InitialCorruptCheck=false")]
    [InlineData("3.6.14", "feature-gates: 'InitialCorruptCheck=true, CompactHashCheck=false'", null)]
    [InlineData("3.5.33", "feature-gates: InitialCorruptCheck=true", "Use experimental-initial-corrupt-check: true")]
    [InlineData("3.7.1", "experimental-initial-corrupt-check: true", "Use feature-gates: InitialCorruptCheck=true")]
    [InlineData("3.7.1", "experimental-stop-grpc-service-on-defrag: false", "Use feature-gates: StopGRPCServiceOnDefrag=false")]
    [InlineData("3.7.1", "experimental-peer-skip-client-san-verification: true", "Use peer-skip-client-san-verification")]
    [InlineData("3.7.1", "peer-skip-client-san-verification: true", null)]
    [InlineData("3.6.14", "compact-hash-check-time: 0s", "greater than 0")]
    [InlineData("3.6.14", "log-format: xml", "Valid values: json, console")]
    [InlineData("3.6.14", "log-format: JSON", "Valid values: json, console")]
    [InlineData("3.5.33", "tls-min-version: tls1.3", "Valid values: TLS1.2, TLS1.3")]
    [InlineData("3.5.33", "v2-deprecation: Write-Only", "Valid values: not-yet, write-only")]
    [InlineData("3.5.33", "log-level: Debug", null)]
    [InlineData("3.5.33", "cipher-suites: TLS_AES_128_GCM_SHA256, tls-min-version: TLS1.3", "combined with tls-min-version")]
    [InlineData("3.5.33", "tls-max-version: TLS1.2, tls-min-version: TLS1.3", "lower than tls-min-version")]
    [InlineData("3.5.33", "experimental-initial-corrupt-check: true, feature-gates: InitialCorruptCheck=true", "support --feature-gates")]
    [InlineData("3.5.33", "log-level: loud", "Valid values: debug, info")]
    [InlineData("3.5.33", "tls-min-version: TLS1.1", "Valid values: TLS1.2, TLS1.3")]
    [InlineData("3.6.14", "corrupt-check-time: 1m, experimental-corrupt-check-time: 1m", "duplicates the corrupt-check-time")]
    [InlineData(
        "3.6.14",
        "experimental-initial-corrupt-check: true, feature-gates: InitialCorruptCheck=true",
        "duplicates the InitialCorruptCheck feature gate"
    )]
    [InlineData("3.7.1", "feature-gates: LeaseCheckpointPersist=true", "Add LeaseCheckpoint=true")]
    [InlineData("3.5.33", "experimental-enable-lease-checkpoint-persist: true", "Add experimental-enable-lease-checkpoint: true")]
    [InlineData("3.6.14", "feature-gates: 'LeaseCheckpointPersist=true,LeaseCheckpoint=true'", null)]
    [InlineData("3.6.14", "feature-gates: 'AllAlpha=true,LeaseCheckpointPersist=true'", null)]
    [InlineData("3.5.33", "enable-v2: true, v2-deprecation: write-only", "combined with v2-deprecation: write-only")]
    public void Flag_or_value_unsupported_by_the_release_is_an_error(string release, string flags, string? message)
    {
        var errors = Errors(release, flags);

        if (message is null)
        {
            Assert.Empty(errors);
        }
        else
        {
            Assert.Contains(message, Assert.Single(errors), StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("of-tomorrow: true", true)]
    [InlineData("feature-gates: OfTomorrow=true", true)]
    [InlineData("v2-deprecation: of-tomorrow", true)]
    [InlineData("corrupt-check-time: soon", false)]
    [InlineData("log-format: xml", false)]
    public void Patch_release_that_is_newer_than_the_table_may_have_new_names(string flags, bool mayBeNew)
    {
        var warnings = Errors("3.6.99", flags, FindingSeverity.Warning);

        Assert.Equal(mayBeNew, Errors("3.6.99", flags).Length == 0);
        Assert.Equal(mayBeNew, warnings.Any(warning => warning.Contains("cannot check", StringComparison.Ordinal)));
    }

    [Fact]
    public void Each_pair_of_duplicate_flags_is_an_error()
    {
        const string Flags =
            "experimental-watch-progress-notify-interval: 5s, watch-progress-notify-interval: 5s, "
            + "experimental-corrupt-check-time: 5m, corrupt-check-time: 5m";

        Assert.Equal(2, Errors("3.6.14", Flags).Count(error => error.Contains("duplicates", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("TLS_AES_128_GCM_SHA256,TLS_FOO", 1)]
    [InlineData("TLS_AES_128_GCM_SHA256,TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305", 0)]
    public void Unknown_cipher_suite_is_a_warning(string suites, int warnings) =>
        Assert.Equal(warnings, Errors("3.5.33", $"cipher-suites: '{suites}'", FindingSeverity.Warning).Length);

    /// <summary>A user who follows the advice in an error message must not get another error.</summary>
    [Theory, MemberData(nameof(Releases))]
    public void Suggested_replacement_flags_pass_validation(string release)
    {
        var advised = 0;
        foreach (var flag in EtcdFlags.Names.Where(flag => EtcdOwnedFlags.FindAdviceIfReserved(flag) is null))
        {
            foreach (
                var advice in Errors(release, $"{flag}: {Value(flag)}").Select(error => Advice().Match(error)).Where(match => match.Success)
            )
            {
                var suggestedFlags = advice.Groups["flags"].Value;
                Assert.Empty(
                    Errors(
                        release,
                        suggestedFlags.Contains(':', StringComparison.Ordinal) ? suggestedFlags : $"{suggestedFlags}: {Value(flag)}"
                    )
                );
                advised++;
            }
        }

        Assert.NotEqual(0, advised);
    }

    private static string Value(string flag) =>
        EtcdFlags.FindType(flag) switch
        {
            "boolean" => "false",
            "count" or "integer" => "1",
            "duration" => "1m",
            _ => "''",
        };

    private static string[] Errors(string release, string flags, FindingSeverity severity = FindingSeverity.Error) =>
        [
            .. SpecManifests
                .Read(
                    $"""
                    apiVersion: gitops-operator.dev/v1alpha1
                    kind: EtcdCluster
                    metadata:
                      name: orders
                    spec:
                      size: 3
                      version: {release}
                      storage:
                        size: 8Gi
                      options:
                        extraFlags: {"{"}{flags}{"}"}
                    """
                )
                .Findings.Where(finding =>
                    finding.Severity == severity && finding.Field?.Contains("extraFlags", StringComparison.Ordinal) == true
                )
                .Select(finding => finding.Message),
        ];

    [GeneratedRegex(@"(?:Did you mean |\. Use |\. Add )(?<flags>[a-z0-9-]+(?:: [^ ,]+)?)")]
    private static partial Regex Advice();
}
