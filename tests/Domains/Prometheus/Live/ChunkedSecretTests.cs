namespace GitOpsOperator.Domains.Prometheus.Tests.Live;

/// <summary>
/// The last known good files must be stored regardless of their size, but the API server rejects a Secret larger than 1 MiB.
/// </summary>
public sealed class ChunkedSecretTests
{
    private const string Key = "files";
    private const int MaxSecretBytes = 1 << 20;

    private readonly Dictionary<string, V1Secret> _cluster = [];

    [Fact]
    public void Small_content_is_stored_in_one_Secret()
    {
        var content = Content(500_000);

        var written = Assert.Single(Write(content));

        Assert.Equal(content, written.Data[Key]);
        Assert.Equal(content, Read());
    }

    [Fact]
    public void Large_content_is_split_across_Secrets_and_reassembled()
    {
        var content = Content(3_500_000);

        var written = Write(content);

        Assert.Equal(["kept-a-0", "kept-a-1", "kept-a-2", "kept-a-3", "kept"], written.Select(secret => secret.Metadata.Name));
        Assert.All(written, secret => Assert.True(secret.Data.Sum(entry => entry.Value.Length) <= MaxSecretBytes));
        Assert.All(written, secret => Assert.Equal("main", secret.Metadata.Labels["cluster"]));
        Assert.Equal(content, Read());
    }

    /// <summary>The operator can be terminated at any point, so the previous content must remain readable until the final write.</summary>
    [Fact]
    public void Interrupted_write_leaves_the_previous_content_readable()
    {
        var before = Content(2_500_000);
        Write(before);

        foreach (var part in Divide(Content(2_600_000)).SkipLast(1))
        {
            Put(part);
            Assert.Equal(before, Read());
        }
    }

    [Fact]
    public void Unchanged_parts_are_rewritten_only_if_a_part_is_missing()
    {
        var content = Content(2_500_000);
        Write(content);

        Assert.Equal("kept", Assert.Single(Write(content)).Metadata.Name);
        Assert.Equal(content, Read());

        _cluster.Remove("kept-a-1");
        Assert.Null(Read());
        Assert.Equal(4, Write(content).Count);
        Assert.Equal(content, Read());
    }

    [Fact]
    public void Shrunken_content_is_stored_in_one_Secret_again()
    {
        Write(Content(2_500_000));
        var content = Content(1_000);

        Assert.Single(Write(content));
        Assert.Equal(content, Read());
    }

    private IReadOnlyList<V1Secret> Write(byte[] content)
    {
        var secrets = Divide(content);
        foreach (var secret in secrets)
        {
            Put(secret);
        }

        return secrets;
    }

    private IReadOnlyList<V1Secret> Divide(byte[] content) =>
        ChunkedSecret.SplitEntry(
            new()
            {
                Metadata = new()
                {
                    Name = "kept",
                    Labels = new Dictionary<string, string> { ["cluster"] = "main" },
                },
                Data = new Dictionary<string, byte[]> { [Key] = content, ["small"] = [1] },
            },
            Key,
            _cluster.GetValueOrDefault
        );

    private void Put(V1Secret secret) => _cluster[secret.Metadata.Name] = secret;

    private byte[]? Read() => ChunkedSecret.Read(_cluster["kept"], Key, _cluster.GetValueOrDefault);

    private static byte[] Content(int length)
    {
        var content = new byte[length];
        new Random(length).NextBytes(content);
        return content;
    }
}
