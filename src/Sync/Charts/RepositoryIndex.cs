using System.IO.Compression;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace GitOpsOperator.Sync.Charts;

internal sealed record IndexEntry(string Version, string? Url, string? Digest);

/// <summary>The index.yaml of an HTTP repository. Public indexes exceed 20 MiB, so the text stays compressed in memory.</summary>
internal sealed class RepositoryIndex(Uri url, byte[] compressed)
{
    private const int MaxDepth = 32;

    public static async Task<RepositoryIndex> DownloadAsync(ChartClient client, Uri url, PermittedPrefix scope, long maxBytes)
    {
        // Several callers share the download, so only the client's time limits cancel it.
        var credentials = await ChartClient.ReadCredentialsAsync(scope.Location, CancellationToken.None);
        using var buffer = new MemoryStream();
        await using (var compressor = new GZipStream(buffer, CompressionLevel.Fastest))
        {
            await client.DownloadAsync(new(url, scope, credentials, maxBytes) { AcceptsGzip = true }, compressor, CancellationToken.None);
        }

        return new(url, buffer.ToArray());
    }

    public List<IndexEntry> ListVersions(string chart, CancellationToken cancellationToken)
    {
        try
        {
            using TextReader text = ExtractSection(chart) is { } section ? new StringReader(section) : OpenText();
            var parser = new Parser(text);
            parser.Consume<StreamStart>();
            parser.Consume<DocumentStart>();
            var entries = new List<IndexEntry>();
            if (TryFindKey(parser, "entries", cancellationToken) && TryFindKey(parser, chart, cancellationToken))
            {
                parser.Consume<SequenceStart>();
                while (!parser.TryConsume<SequenceEnd>(out _))
                {
                    entries.Add(ReadEntry(parser, cancellationToken));
                }
            }

            return entries;
        }
        catch (Exception exception) when (exception is YamlException or InvalidOperationException or IOException or ArgumentException)
        {
            throw new ChartException($"invalid index {ChartUrl.Describe(url)}: the file is not a Helm index. Check the repository's URL");
        }
    }

    private StreamReader OpenText() => new(new GZipStream(new MemoryStream(compressed), CompressionMode.Decompress));

    /// <summary>
    /// Parsing a large index takes seconds. If the index has the layout that Helm writes, this method returns an index with only the given
    /// chart. Otherwise, it returns null.
    /// </summary>
    private string? ExtractSection(string chart)
    {
        using var text = OpenText();
        if (text.Peek() == '{')
        {
            return null;
        }

        var heading = $"  {chart}:";
        var lines = ReadLines(text).SkipWhile(line => line != "entries:").SkipWhile(line => line != heading).Skip(1);
        var section = new StringBuilder().AppendJoin('\n', lines.TakeWhile(IsInSection));
        return section.Length == 0 ? null : $"entries:\n{heading}\n{section}\n";

        static bool IsInSection(string line) => line is [' ', ' ', ' ' or '-', ..] || line.AsSpan().TrimStart() is [] or ['#', ..];
    }

    private static IEnumerable<string> ReadLines(StreamReader text)
    {
        while (text.ReadLine() is { } line)
        {
            yield return line;
        }
    }

    private static bool TryFindKey(Parser parser, string key, CancellationToken cancellationToken)
    {
        parser.Consume<MappingStart>();
        while (!parser.TryConsume<MappingEnd>(out _))
        {
            if (parser.Consume<Scalar>().Value == key)
            {
                return true;
            }

            ReadFirstScalar(parser, cancellationToken);
        }

        return false;
    }

    private static IndexEntry ReadEntry(Parser parser, CancellationToken cancellationToken)
    {
        var entry = new IndexEntry("", null, null);
        parser.Consume<MappingStart>();
        while (!parser.TryConsume<MappingEnd>(out _))
        {
            entry = (parser.Consume<Scalar>().Value, ReadFirstScalar(parser, cancellationToken)) switch
            {
                ("version", { } version) => entry with { Version = version },
                ("urls", var link) => entry with { Url = link },
                ("digest", { Length: > 0 } digest) => entry with { Digest = $"sha256:{digest.Split(':')[^1].ToLowerInvariant()}" },
                _ => entry,
            };
        }

        return entry;
    }

    /// <summary>Consumes a whole value without building its tree.</summary>
    private static string? ReadFirstScalar(Parser parser, CancellationToken cancellationToken)
    {
        string? first = null;
        var depth = 0;
        do
        {
            cancellationToken.ThrowIfCancellationRequested();
            var current = parser.Consume<ParsingEvent>();
            first ??= (current as Scalar)?.Value;
            depth += current.NestingIncrease;
        } while (depth is > 0 and <= MaxDepth);

        return depth == 0 ? first : throw new YamlException("The index is nested too deeply.");
    }
}
