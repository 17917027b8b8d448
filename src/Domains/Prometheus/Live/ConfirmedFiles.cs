using System.IO.Compression;
using System.Text.Json;
using System.Text.Json.Serialization;
using GitOpsOperator.Reconcile.Objects.Caching;
using k8s.Models;

namespace GitOpsOperator.Domains.Prometheus.Live;

/// <summary>
/// Reads and writes the Secret that stores the last known good files. These are the configuration and rule files that every pod has loaded
/// successfully. If Prometheus rejects newer files, the operator restores the stored files and records the rejection in the same Secret.
/// The stored files are compressed, because they cover all shards.
/// </summary>
public static class ConfirmedFiles
{
    public const string FilesKey = "files.json.gz";
    public const string RejectedKey = "rejected.json";
    public const string ReportedDigestsKey = "shown.json";

    /// <summary>
    /// The size limit of the decompressed JSON. The limit is six times <see cref="PrometheusLimits.AllFilesBytes"/>, because JSON escaping
    /// can expand one byte to six.
    /// </summary>
    private const int MaxFilesLength = 6 * PrometheusLimits.AllFilesBytes;

    private static readonly JsonSerializerOptions WriteOptions = new() { Converters = { new SegmentedStringConverter() } };

    public static Dictionary<string, byte[]> CreateSecretData(
        PrometheusFiles? confirmedFiles,
        RejectedFiles? rejection,
        ImmutableSortedDictionary<string, ReplicaReportedDigest> reportedDigests
    )
    {
        var data = new Dictionary<string, byte[]>();
        if (confirmedFiles is not null)
        {
            data[FilesKey] = Pack(confirmedFiles);
        }

        if (rejection is not null)
        {
            data[RejectedKey] = JsonSerializer.SerializeToUtf8Bytes(rejection);
        }

        if (!reportedDigests.IsEmpty)
        {
            data[ReportedDigestsKey] = JsonSerializer.SerializeToUtf8Bytes(reportedDigests);
        }

        return data;
    }

    /// <summary>Returns the content of the Secret's <see cref="FilesKey"/> entry.</summary>
    public static byte[] Pack(PrometheusFiles files) =>
        ResultCache.For(files).GetOrCompute(FilesKey, inputs: null, () => Compress(ToStored(files)));

    /// <summary>Returns the last known good files, or null if they are missing or unreadable. A rollback requires these files.</summary>
    /// <param name="findSecret">Looks up another Secret in the same namespace (see <see cref="ChunkedSecret"/>).</param>
    public static PrometheusFiles? Read(V1Secret secret, Func<string, V1Secret?> findSecret) =>
        DeserializeOrNull<Stored>(ChunkedSecret.Read(secret, FilesKey, findSecret), Decompress) is { } stored ? FromStored(stored) : null;

    public static RejectedFiles? ReadRejection(V1Secret secret) =>
        DeserializeOrNull<RejectedFiles>(FindEntry(secret, RejectedKey), bytes => bytes);

    /// <summary>
    /// Returns the stored digest of each replica, which covers the configuration and rules that the replica reported. If no digests are
    /// stored, the result is empty and the operator records new digests.
    /// </summary>
    public static ImmutableSortedDictionary<string, ReplicaReportedDigest> ReadReportedDigests(V1Secret secret) =>
        DeserializeOrNull<Dictionary<string, ReplicaReportedDigest>>(FindEntry(secret, ReportedDigestsKey), bytes => bytes)
            ?.ToImmutableSortedDictionary(StringComparer.Ordinal)
        ?? ImmutableSortedDictionary<string, ReplicaReportedDigest>.Empty;

    private static Stored ToStored(PrometheusFiles files) =>
        new(
            [.. files.Shards.Select(shard => new StoredText(shard.Digest, shard.Text, shard.Assets.IsEmpty ? null : new(shard.Assets)))],
            [.. files.Rules.Select(rules => new StoredRules(rules.Digest, new(rules.Files)))],
            files.RedactedText
        )
        {
            Jobs = ToStoredJobs(files.Jobs),
            JobsOfNewShards = ToStoredJobs(files.JobsOfNewShards),
            Own = files.Settings is { } settings ? new(settings.Spec.ToString(), new(settings.Values)) : null,
            Sources = files.Sources is null ? null : new(files.Sources),
        };

    private static PrometheusFiles FromStored(Stored stored) =>
        new(
            [.. stored.Shards.Select(FromStoredText)],
            [.. stored.Rules.Select(map => new MarkedRules(map.Digest, map.Files.ToImmutableSortedDictionary(StringComparer.Ordinal)))]
        )
        {
            RedactedText = stored.RedactedText,
            Jobs = FromStoredJobs(stored.Jobs),
            JobsOfNewShards = FromStoredJobs(stored.JobsOfNewShards),
            Settings = stored.Own is { } settings
                ? new(SpecNode.Parse(settings.Spec), settings.Values.ToImmutableSortedDictionary(StringComparer.Ordinal))
                : null,
            Sources = stored.Sources?.ToImmutableSortedDictionary(StringComparer.Ordinal),
        };

    private static byte[]? FindEntry(V1Secret secret, string key) =>
        secret.Data is { } data && data.TryGetValue(key, out var content) ? content : null;

    private static T? DeserializeOrNull<T>(byte[]? content, Func<byte[], ReadOnlyMemory<byte>> decode)
        where T : class
    {
        if (content is null)
        {
            return null;
        }

        try
        {
            return JsonSerializer.Deserialize<T>(decode(content).Span);
        }
        catch (Exception exception) when (exception is JsonException or InvalidDataException)
        {
            return null;
        }
    }

    private static List<StoredText>? ToStoredJobs(ImmutableArray<MarkedJobs> jobs) =>
        jobs.IsEmpty ? null : [.. jobs.Select(file => new StoredText(file.Digest, file.Text, null))];

    private static ImmutableArray<MarkedJobs> FromStoredJobs(List<StoredText>? stored) =>
        [.. stored?.Select(jobs => new MarkedJobs(jobs.Digest, jobs.Text)) ?? []];

    private static MarkedText FromStoredText(StoredText stored) =>
        new(stored.Digest, stored.Text)
        {
            Assets = stored.Assets?.ToImmutableSortedDictionary(StringComparer.Ordinal) ?? ImmutableSortedDictionary<string, string>.Empty,
        };

    private static byte[] Compress(Stored files)
    {
        using var compressed = new MemoryStream();
        using (var gzip = new GZipStream(compressed, CompressionLevel.Optimal))
        {
            JsonSerializer.Serialize(gzip, files, WriteOptions);
        }

        return compressed.ToArray();
    }

    private static ReadOnlyMemory<byte> Decompress(byte[] compressed)
    {
        using var gzip = new GZipStream(new MemoryStream(compressed), CompressionMode.Decompress);
        using var content = new MemoryStream();
        var buffer = new byte[81920];
        int bytesRead;
        while ((bytesRead = gzip.Read(buffer)) > 0)
        {
            content.Write(buffer, 0, bytesRead);
            if (content.Length > MaxFilesLength)
            {
                throw new InvalidDataException("the decompressed configuration exceeds the size limit");
            }
        }

        return content.GetBuffer().AsMemory(0, (int)content.Length);
    }

    /// <summary>To escape a string in one piece, the serializer would rent and keep buffers that are many times its size.</summary>
    private sealed class SegmentedStringConverter : JsonConverter<string>
    {
        private const int SegmentLength = 4096;

        public override string? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => reader.GetString();

        public override void Write(Utf8JsonWriter writer, string value, JsonSerializerOptions options)
        {
            var remaining = value.AsSpan();
            for (; remaining.Length > SegmentLength; remaining = remaining[SegmentLength..])
            {
                writer.WriteStringValueSegment(remaining[..SegmentLength], isFinalSegment: false);
            }

            writer.WriteStringValueSegment(remaining, isFinalSegment: true);
        }
    }

    internal sealed record Stored(
        [property: JsonPropertyName("Shards")] List<StoredText> Shards,
        [property: JsonPropertyName("Rules")] List<StoredRules> Rules,
        [property: JsonPropertyName("Shown")] string? RedactedText
    )
    {
        [JsonPropertyName("Jobs")]
        public List<StoredText>? Jobs { get; init; }

        [JsonPropertyName("Sources")]
        public Dictionary<string, string>? Sources { get; init; }

        [JsonPropertyName("JobsOfNewShards")]
        public List<StoredText>? JobsOfNewShards { get; init; }

        [JsonPropertyName("Own")]
        public StoredSettings? Own { get; init; }
    }

    internal sealed record StoredSettings(
        [property: JsonPropertyName("Spec")] string Spec,
        [property: JsonPropertyName("Values")] Dictionary<string, string> Values
    );

    internal sealed record StoredText(
        [property: JsonPropertyName("Digest")] string Digest,
        [property: JsonPropertyName("Text")] string Text,
        [property: JsonPropertyName("Assets")] Dictionary<string, string>? Assets
    );

    internal sealed record StoredRules(
        [property: JsonPropertyName("Digest")] string Digest,
        [property: JsonPropertyName("Files")] Dictionary<string, string> Files
    );
}
