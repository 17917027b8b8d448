using System.Text.Json.Nodes;
using GitOpsOperator.Domains.Etcd.Reporting;
using GitOpsOperator.Reconcile.Members.Settings;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Domains.Etcd.Tests.Live;

public sealed class EtcdRecordJsonTests
{
    private static readonly EtcdRecord Full = new()
    {
        OwnerId = "default",
        Incarnation = "abc",
        ClusterId = ulong.MaxValue,
        NextIndex = 5,
        Intent = new EtcdIntent.Remove(2, 77, RemovalReason.Wiped),
        Discarded = new([1, 2], [new(1, "claim-1"), new(0, null)]),
        Retained = new([new(2, "claim-2")]),
        LastLogPosition = new(3, 4_000),
        DowngradedFrom = new(new(3, 6, 12), "registry.example/etcd", null, new() { HeartbeatInterval = 200 }),
        Accepted = new(
            "commit",
            "etcd/orders.yaml",
            3,
            "blob",
            new EtcdSpec
            {
                Size = 3,
                Version = new(3, 5, 16),
                Storage = new MemberStorage.Persistent(Quantity.TryParse("8Gi", out var size) ? size : default, "fast"),
            }
        ),
    };

    [Fact]
    public void Record_round_trips_through_JSON() => Assert.Equal((Full, null), Read(EtcdRecordJson.Serialize(Full)));

    [Fact]
    public void Record_with_an_unknown_format_version_is_rejected() =>
        Assert.Contains(
            "version 2",
            Read(EtcdRecordJson.Serialize(Full).Replace("\"Version\": 1", "\"Version\": 2", StringComparison.Ordinal)).Error,
            StringComparison.Ordinal
        );

    [
        Theory,
        InlineData("{"),
        InlineData("{}"),
        InlineData("[]"),
        InlineData("null"),
        InlineData("""{"Version":1}"""),
        InlineData("""{"Version":1,"Record":null}"""),
        InlineData("""{"Version":1,"Record":{"OwnerId":"x"}}""")
    ]
    public void Invalid_record_is_reported_with_an_error_message(string json)
    {
        var (record, error) = Read(json);
        Assert.Null(record);
        Assert.NotNull(error);
    }

    [Fact]
    public void Oversized_record_is_rejected_before_it_is_written() =>
        Assert.Throws<InvalidOperationException>(() => EtcdRecordJson.Serialize(Full with { Incarnation = new('x', 1_100_000) }));

    /// <summary>A user who can edit ConfigMaps can write any value to the record.</summary>
    [Fact]
    public void Mutated_record_is_rejected_or_planned_without_an_exception()
    {
        var live = EtcdTestStates.Running(3);
        var good = EtcdRecordJson.Serialize(
            live.Record! with
            {
                Intent = new EtcdIntent.Remove(2, 77, RemovalReason.Shrink),
                Held = new(Full.Accepted!.Spec, new("base", true, 1, false, 0, 0, 0, 1)),
                Snapshot = new("file", new(3, 5, 16)),
                Scheduled = new(DateTimeOffset.UnixEpoch, null, "full"),
                Earlier = new([new("earlier", new(3, 5, 16)) { TakenAt = DateTimeOffset.UnixEpoch }]),
                Former = new([new(1, "claim-1")]),
                LastMaintenance = DateTimeOffset.UnixEpoch,
                DowngradedFrom = Full.DowngradedFrom,
                Successor = new("next", 2, "approval", live.Record.Accepted!)
                {
                    From = new("claim", "file") { Store = new("bucket"), Etcd = new("http://etcd", "secret") },
                    Survivor = 0,
                    OnlyWithoutQuorum = true,
                },
                Accepted = live.Record.Accepted! with
                {
                    Spec = live.Record.Accepted.Spec with
                    {
                        Backup = new(new("0 3 * * *", "Europe/Berlin"), 7) { Store = new("bucket"), Retain = new(1, 2, 3) },
                        Maintenance = new("0 4 * * 0"),
                        Restore = new("claim", "file"),
                        Clients = "[]",
                        Tls = new() { Certificates = new("members", "operator") },
                        Auth = new([new("a", ["b"])], [new("b", [new(PermissionType.Read, KeyRange.All)])]),
                    },
                },
            }
        );
        string[] others = ["null", "-1", "2147483647", "1e99", "\"\"", "\"x\"", "{}", "[]", "[null]", "true"];
        var faults = 0;
        var records = 0;
        foreach (var path in Paths(JsonNode.Parse(good)!["Record"]!, []))
        {
            foreach (var other in others)
            {
                var json = JsonNode.Parse(good)!;
                Replace(json["Record"]!, path, JsonNode.Parse(other));
                var (record, error) = Read(json.ToJsonString());
                Assert.True(record is null != error is null, $"{string.Join('.', path)}: {other}");
                if (record is null)
                {
                    faults++;
                    continue;
                }

                records++;
                try
                {
                    EtcdReport.Create(
                        EtcdTestStates.Desired(3),
                        live with
                        {
                            Record = record,
                        },
                        EtcdTestStates.Next(EtcdTestStates.Desired(3), live with { Record = record }),
                        null
                    );
                }
                catch (Exception e)
                {
                    Assert.Fail($"{string.Join('.', path)}: {other}: {e}");
                }
            }
        }

        Assert.True(faults > 100 && records > 10, $"{faults} faults, {records} records");
    }

    [Theory]
    [InlineData(nameof(EtcdRecord.NextIndex), "2147483647", "next member index")]
    [InlineData(nameof(EtcdRecord.NextIndex), "-1", "next member index")]
    [InlineData(nameof(EtcdRecord.FailedJoins), "-5", "failed joins")]
    [InlineData(nameof(EtcdRecord.Intent), """{"$type":"remove","Index":9,"MemberId":1,"Reason":0}""", "index 9")]
    [InlineData(nameof(EtcdRecord.Intent), """{"$type":"remove","Index":2,"MemberId":1,"Reason":7}""", "reason code (7)")]
    [InlineData(nameof(EtcdRecord.Retained), """{"Members":[{"Index":5,"ClaimUid":"x"}]}""", "index 5")]
    [InlineData(nameof(EtcdRecord.Discarded), """{"Kept":[],"Members":[{"Index":-1,"ClaimUid":"x"}]}""", "index -1")]
    [InlineData(nameof(EtcdRecord.Former), """{"Members":[{"Index":7,"ClaimUid":"x"}]}""", "index 7")]
    [InlineData(nameof(EtcdRecord.Intent), "{}", "invalid JSON")]
    public void Invalid_record_field_is_reported_with_a_specific_error(string field, string value, string named)
    {
        var json = JsonNode.Parse(EtcdRecordJson.Serialize(Full))!;
        json["Record"]![field] = JsonNode.Parse(value);
        Assert.Contains(named, Read(json.ToJsonString()).Error, StringComparison.Ordinal);
    }

    private static IEnumerable<string[]> Paths(JsonNode node, string[] above) =>
        node is JsonObject fields
            ? fields.SelectMany(field =>
                new[] { above.Append(field.Key).ToArray() }.Concat(field.Value is null ? [] : Paths(field.Value, [.. above, field.Key]))
            )
            : [];

    private static void Replace(JsonNode root, string[] path, JsonNode? value) =>
        path[..^1].Aggregate(root, (node, field) => node[field]!)[path[^1]] = value;

    private static (EtcdRecord? Record, string? Error) Read(string json) =>
        EtcdRecordJson.Read(new V1ConfigMap { Data = new Dictionary<string, string> { [EtcdRecordJson.Key] = json } });
}
