using System.Buffers.Binary;
using System.IO.Compression;
using System.Security.Cryptography;

namespace GitOpsOperator.Sync.Tests.Git;

/// <summary>
/// A pack of a few kilobytes can expand to gigabytes. Unpacking must stop at the memory limit, and the error must name that limit.
/// </summary>
public sealed class MemoryTests : IDisposable
{
    private const int Block = 64 * 1024;
    private const int Blocks = 6_400;

    private readonly TestRepository _repository = new();
    private readonly GitNetwork _network = new(TimeProvider.System);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _network.Dispose();
        _repository.Dispose();
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task Delta_bomb_is_rejected_and_the_next_fetch_succeeds()
    {
        await using var server = await GitHttpServer.StartAsync(new() { Root = _repository.Root }, Token);
        var good = _repository.Commit("one", ("a.yaml", "1"));
        using var mirror = GitMirror.Open(
            _repository.Folder("mirror"),
            new() { Url = new Uri(server.Address, "repo.git").ToString() },
            _network
        );
        Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token));
        PushBomb(good);

        var error = Expect.Is<PollResult.Failed>(await mirror.PollAsync(Token)).Error;

        Assert.True(error.Kind == SyncErrorKind.TooLarge, error.ToString());
        Assert.Contains("limits.maxMemoryBytes", error.Message, StringComparison.Ordinal);
        _repository.Git(_repository.Bare, "update-ref", "refs/heads/main", good);
        var next = _repository.Commit("two", ("a.yaml", "2"));
        Assert.Equal(next, Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token)).Revision);
    }

    [Fact]
    public void Memory_limit_below_the_process_minimum_is_rejected() =>
        Assert.Contains(
            "limits.maxMemoryBytes",
            Assert.Single(
                new RepositoryOptions
                {
                    Url = "/x",
                    Limits = new() { MaxMemoryBytes = 1 },
                }.Validate()
            ),
            StringComparison.Ordinal
        );

#pragma warning disable CA5350 // Git uses SHA-1 for object IDs.
    /// <summary>Adds a commit to main with a 400 MB file, which is stored as a 6 kB delta against a 64 kB file.</summary>
    private void PushBomb(string parent)
    {
        var block = new byte[Block];
        var header = System.Text.Encoding.ASCII.GetBytes($"blob {Block}\0");
        var id = SHA1.HashData([.. header, .. block]);

        // Each 0x80 byte copies 64 kB from the start of the base object. See "Instruction to copy from base object" in gitformat-pack.
        byte[] delta = [.. Size(Block), .. Size((long)Block * Blocks), .. Enumerable.Repeat((byte)0x80, Blocks)];
        var entries = new byte[12];
        "PACK"u8.CopyTo(entries);
        BinaryPrimitives.WriteInt32BigEndian(entries.AsSpan(4), 2);
        BinaryPrimitives.WriteInt32BigEndian(entries.AsSpan(8), 2);
        byte[] pack = [.. entries, .. Entry(type: 3, block, []), .. Entry(type: 7, delta, id)];
        var file = _repository.Folder("bomb.pack");
        File.WriteAllBytes(file, [.. pack, .. SHA1.HashData(pack)]);
        Assert.InRange(new FileInfo(file).Length, 0, 1024);

        _repository.Git(_repository.Bare, "index-pack", "-o", Path.Combine(_repository.Bare, "objects/pack/pack-bomb.idx"), file);
        File.Copy(file, Path.Combine(_repository.Bare, "objects/pack/pack-bomb.pack"));
        var listed = _repository.Git(_repository.Bare, "verify-pack", "-v", "objects/pack/pack-bomb.idx");
        var huge = listed.Split('\n').Single(line => line.EndsWith(Convert.ToHexStringLower(id), StringComparison.Ordinal));
        var tree = _repository.GitWithInput(
            _repository.Bare,
            $"100644 blob {huge[..40]}\thuge.bin\n100644 blob {Convert.ToHexStringLower(id)}\tsmall.bin\n",
            "mktree"
        );
        var commit = _repository.Git(_repository.Bare, "commit-tree", "-p", parent, "-m", "bomb", tree);
        _repository.Git(_repository.Bare, "update-ref", "refs/heads/main", commit);
    }

#pragma warning restore CA5350

    private static byte[] Entry(int type, byte[] content, byte[] baseId)
    {
        var head = new List<byte> { (byte)((type << 4) | (content.Length & 15)) };
        for (var rest = content.Length >> 4; rest > 0; rest >>= 7)
        {
            head[^1] |= 0x80;
            head.Add((byte)(rest & 127));
        }

        using var packed = new MemoryStream();
        using (var deflate = new ZLibStream(packed, CompressionLevel.SmallestSize))
        {
            deflate.Write(content);
        }

        return [.. head, .. baseId, .. packed.ToArray()];
    }

    private static IEnumerable<byte> Size(long size)
    {
        for (; size > 127; size >>= 7)
        {
            yield return (byte)((size & 127) | 128);
        }

        yield return (byte)size;
    }
}
