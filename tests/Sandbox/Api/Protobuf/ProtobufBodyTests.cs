using System.Text.Json.Nodes;
using GitOpsOperator.Sandbox.Api;
using GitOpsOperator.Sandbox.Api.Fields;
using GitOpsOperator.Sandbox.Api.Protobuf;

namespace GitOpsOperator.Sandbox.Tests.Api.Protobuf;

/// <summary>
/// Tests decoding of the protobuf format that kubectl uses for built-in kinds. <see cref="KubectlContract"/> covers requests from a real
/// kubectl.
/// </summary>
public sealed class ProtobufBodyTests
{
    /// <summary>A ConfigMap as the Go client encodes it. Fields that are not pointers are present even if they are empty.</summary>
    private static readonly byte[] ConfigMap = Envelope(
        "v1",
        "ConfigMap",
        [
            .. Bytes(
                1,
                [
                    .. Text(1, "settings"),
                    .. Text(2, ""),
                    .. Text(3, "default"),
                    .. Number(7, 0),
                    .. Bytes(8, []),
                    .. Bytes(11, [.. Text(1, "app"), .. Text(2, "web")]),
                ]
            ),
            .. Bytes(2, [.. Text(1, "a"), .. Text(2, "1")]),
            .. Bytes(2, [.. Text(1, "empty"), .. Text(2, "")]),
            .. Bytes(3, [.. Text(1, "b"), .. Bytes(2, [1, 2, 255])]),
        ]
    );

    [Fact]
    public void Protobuf_object_decodes_to_the_equivalent_JSON()
    {
        var expected = JsonNode.Parse(
            """
            {
              "apiVersion": "v1", "kind": "ConfigMap",
              "metadata": {"name": "settings", "namespace": "default", "labels": {"app": "web"}},
              "data": {"a": "1", "empty": ""}, "binaryData": {"b": "AQL/"}
            }
            """
        );
        var read = ProtobufBody.Parse(ConfigMap);
        Assert.True(JsonNode.DeepEquals(expected, read), read.ToJsonString());
    }

    [Fact]
    public void Zero_is_preserved_in_a_Go_pointer_field()
    {
        var options = Read("policy/v1", "Eviction", Bytes(2, Number(1, 0)))["deleteOptions"]!;
        Assert.Equal(0, (int?)options["gracePeriodSeconds"]);
    }

    [Fact]
    public void Timestamp_decodes_to_the_JSON_format()
    {
        var metadata = Bytes(1, [.. Text(1, "b"), .. Bytes(9, Number(1, 86_400))]);
        Assert.Equal("1970-01-02T00:00:00Z", (string?)Read("v1", "Secret", metadata)["metadata"]!["deletionTimestamp"]);
    }

    [Fact]
    public void Truncated_or_corrupted_body_is_parsed_or_rejected_without_crashing()
    {
        for (var i = 0; i < ConfigMap.Length; i++)
        {
            _ = Refused(ConfigMap[..i]);
            foreach (var value in new byte[] { 0, 0x7f, 0x80, 0xff })
            {
                var changed = ConfigMap.ToArray();
                changed[i] = value;
                _ = Refused(changed);
            }
        }

        Assert.Equal(400, Refused([]));
        Assert.Equal(400, Refused("{}"u8.ToArray()));
        Assert.Equal(400, Refused(ConfigMap[..^1]));
    }

    [Fact]
    public void Unknown_kind_or_field_returns_415()
    {
        Assert.Equal(415, Refused(Envelope("batch/v1", "Job", [])));
        Assert.Equal(415, Refused(Envelope("v1", "ConfigMap", Text(99, "x"))));
    }

    [Fact]
    public void Protobuf_field_names_match_the_kind_schemas()
    {
        var missing = new SortedSet<string>(StringComparer.Ordinal);
        foreach (var name in (string[])["Namespace", "ConfigMap", "Secret", "ServiceAccount", "Role", "RoleBinding"])
        {
            var kind = Kinds.BuiltIn.Single(kind => kind.Kind == name);
            var type = MessageType.OfKind(kind.ApiVersion, kind.Kind);
            Assert.True(type is not null, $"{kind.Kind} of {kind.ApiVersion} has no message");
            Walk(type, kind.Schema, missing);
        }

        Assert.Empty(missing);
    }

    private static void Walk(MessageType type, Schema schema, SortedSet<string> missing)
    {
        foreach (var field in type.Fields.Values)
        {
            var below = schema.Field(field.Name);
            if (below is null)
            {
                missing.Add($"{type.Name}.{field.Name}");
                continue;
            }

            below = below switch
            {
                Schema.ListType list => list.Element,
                Schema.MapType map when field.IsMap => map.Element,
                _ => below,
            };
            if (below is Schema.Struct && MessageType.Find(field.Type) is { } message)
            {
                Walk(message, below, missing);
            }
        }
    }

    private static JsonObject Read(string apiVersion, string kind, byte[] raw) => ProtobufBody.Parse(Envelope(apiVersion, kind, raw));

    private static int? Refused(byte[] body)
    {
        try
        {
            _ = ProtobufBody.Parse(body);
            return null;
        }
        catch (ApiException refusal)
        {
            return refusal.Code;
        }
    }

    private static byte[] Envelope(string apiVersion, string kind, byte[] raw) =>
        [.. "k8s\0"u8, .. Bytes(1, [.. Text(1, apiVersion), .. Text(2, kind)]), .. Bytes(2, raw), .. Text(3, ""), .. Text(4, "")];

    private static byte[] Text(int field, string text) => Bytes(field, Encoding.UTF8.GetBytes(text));

    private static byte[] Bytes(int field, byte[] bytes) => [.. Varint((field << 3) | 2), .. Varint(bytes.Length), .. bytes];

    private static byte[] Number(int field, int number) => [.. Varint(field << 3), .. Varint(number)];

    private static IEnumerable<byte> Varint(int value)
    {
        for (; value >= 0x80; value >>= 7)
        {
            yield return (byte)(value | 0x80);
        }

        yield return (byte)value;
    }
}
