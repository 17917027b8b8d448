using GitOpsOperator.TestKit.Runs;

namespace GitOpsOperator.Domains.Etcd.Tests.Live;

/// <summary>
/// Tests the parsing of malformed member responses and records. Any user who can run a pod or edit a ConfigMap can supply this input.
/// </summary>
[Tier(Tier.Test)]
public sealed class MalformedResponseTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true, Traits = [Tier.Trait, Tier.Storm])]
    public void Malformed_metrics_are_parsed_in_bounded_time(bool thorough) =>
        HostileText.Read(
            text => ActivePeers.ParsePeerIds(text),
            ["etcd_network_active_peers{", "Remote=\"", "f0", "\"", "}", "} 1", "{", ",", " ", "\n", "1", "ffffffffffffffffff"],
            thorough,
            thorough ? 1_000_000 : 100_000
        );

    [Theory]
    [InlineData(false)]
    [InlineData(true, Traits = [Tier.Trait, Tier.Storm])]
    public void Malformed_record_is_parsed_or_rejected_in_bounded_time(bool thorough) =>
        HostileText.Read(
            text =>
            {
                var (record, error) = EtcdRecordJson.Read(
                    new()
                    {
                        Metadata = new(),
                        Data = new Dictionary<string, string> { [EtcdRecordJson.Key] = text },
                    }
                );
                Assert.True(record is null != error is null);
            },
            ["{", "}", "[", "]", "\"import\":", "\"members\":", "\"accepted\":", "\"", "\\u0000", ",", "1", "1e999", "null", " "],
            thorough,
            thorough ? 1_000_000 : 100_000
        );
}
