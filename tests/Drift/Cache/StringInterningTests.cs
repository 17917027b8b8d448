using System.Text;
using System.Text.Json;

namespace GitOpsOperator.Drift.Tests.Cache;

public sealed class StringInterningTests
{
    private static readonly JsonSerializerOptions Options = new(JsonSerializerDefaults.Web) { Converters = { new StringDeduplicator() } };

    [Fact]
    public void Equal_strings_in_two_objects_share_one_instance()
    {
        var first = Read("""{"labels":{"app":"etcd \u00e9"}}""");
        var other = Read("""{"labels":{"app":"etcd é"}}""");

        Assert.Equal("etcd é", first.Labels["app"]);
        Assert.Same(first.Labels["app"], other.Labels["app"]);
        Assert.Same(first.Labels.Keys.Single(), other.Labels.Keys.Single());
    }

    [Theory]
    [InlineData(128, true)]
    [InlineData(129, false)]
    public void Long_strings_are_not_interned(int length, bool shared)
    {
        var text = $$"""{"name":"{{new string('x', length)}}"}""";

        Assert.Equal(shared, ReferenceEquals(Read(text).Name, Read(text).Name));
        Assert.Equal(length, Read(text).Name.Length);
    }

    [Fact]
    public void Escaped_empty_and_null_strings_survive_a_round_trip()
    {
        var written = JsonSerializer.Serialize(
            new V1ObjectMeta
            {
                Name = "ü \"quoted\" \n",
                Annotations = new Dictionary<string, string> { ["a\tb"] = "", ["none"] = null! },
            },
            Options
        );
        var read = Read(written);

        Assert.Equal("ü \"quoted\" \n", read.Name);
        Assert.Equal(["", null], read.Annotations.Values);
        Assert.Equal(["a\tb", "none"], read.Annotations.Keys);
        Assert.Null(read.NamespaceProperty);
    }

    /// <summary>A watch event can arrive in several chunks.</summary>
    [Fact]
    public async Task String_split_across_stream_reads_is_read_completely()
    {
        await using var pieces = new TricklingStream(Encoding.UTF8.GetBytes("""{"name":"orders","labels":{"app":"etcd"}}"""));
        var read = (await JsonSerializer.DeserializeAsync<V1ObjectMeta>(pieces, Options, TestContext.Current.CancellationToken))!;

        Assert.Equal(("orders", "etcd"), (read.Name, read.Labels["app"]));
    }

    private static V1ObjectMeta Read(string json) => JsonSerializer.Deserialize<V1ObjectMeta>(json, Options)!;

    /// <summary>A stream that returns one byte for each read.</summary>
    private sealed class TricklingStream(byte[] bytes) : MemoryStream(bytes)
    {
        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            base.ReadAsync(buffer[..1], cancellationToken);
    }
}
