using System.Text.Json;
using System.Text.Json.Serialization;
using GitOpsOperator.Specs.Values;
using k8s.Models;

namespace GitOpsOperator.Domains.Prometheus.Live;

/// <summary>
/// Stores a Secret entry that may exceed the Kubernetes size limit. An oversized entry is split across additional Secrets, and the main
/// Secret lists their names. The additional Secrets are written first, under different names than the Secrets that hold the old content. An
/// interrupted write therefore leaves the old content intact.
/// </summary>
public static class ChunkedSecret
{
    private const string PartsSuffix = ".parts";

    private static readonly string[] AlternatingSetNames = ["a", "b"];

    /// <summary>
    /// Splits an entry across additional Secrets if it is too large, and then removes the entry from the main Secret. Returns the Secrets
    /// in the order in which they must be written. The main Secret is last.
    /// </summary>
    /// <param name="findSecret">Returns an existing Secret in the same namespace, or null if it does not exist.</param>
    public static IReadOnlyList<V1Secret> SplitEntry(V1Secret secret, string key, Func<string, V1Secret?> findSecret)
    {
        if (!secret.Data.TryGetValue(key, out var content) || IsWithinSizeLimit(secret))
        {
            return [secret];
        }

        var digest = Digests.HashBytes(content);
        var storedChunkList = ReadChunkList(findSecret(secret.Metadata.Name), key);
        secret.Data.Remove(key);
        if (storedChunkList is not null && CanReuseChunks(storedChunkList, digest, findSecret))
        {
            WriteChunkList(secret, key, storedChunkList);
            return [secret];
        }

        var unusedSetName = ChooseUnusedSetName(secret, storedChunkList);
        var chunkSecrets = content
            .Chunk(PrometheusLimits.ConfigurationBytes)
            .Select((part, index) => CreateChunk(secret, key, part, GetChunkName(secret, unusedSetName, index)))
            .ToList();
        WriteChunkList(secret, key, new Parts(digest, [.. chunkSecrets.Select(chunk => chunk.Metadata.Name)]));
        return [.. chunkSecrets, secret];
    }

    /// <summary>
    /// Returns the content of an entry, reassembled from several Secrets if necessary. Returns null if the entry is missing or incomplete.
    /// </summary>
    /// <param name="findSecret">Returns an existing Secret in the same namespace, or null if it does not exist.</param>
    public static byte[]? Read(V1Secret secret, string key, Func<string, V1Secret?> findSecret)
    {
        if (secret.Data is not null && secret.Data.TryGetValue(key, out var inlineContent))
        {
            return inlineContent;
        }

        if (ReadChunkList(secret, key) is not { } chunkList)
        {
            return null;
        }

        byte[] ReadChunk(string name) => findSecret(name)?.Data is { } data && data.TryGetValue(key, out var part) ? part : [];
        byte[] content = [.. chunkList.Names.SelectMany(name => ReadChunk(name))];
        return Digests.HashBytes(content) == chunkList.Digest ? content : null;
    }

    private static bool IsWithinSizeLimit(V1Secret secret) =>
        secret.Data.Sum(entry => entry.Value.Length) <= PrometheusLimits.ConfigurationBytes;

    private static bool CanReuseChunks(Parts chunkList, string digest, Func<string, V1Secret?> findSecret) =>
        chunkList.Digest == digest && chunkList.Names.All(name => findSecret(name) is not null);

    private static string ChooseUnusedSetName(V1Secret secret, Parts? storedChunkList) =>
        AlternatingSetNames.First(setName => storedChunkList is null || !storedChunkList.Names.Contains(GetChunkName(secret, setName, 0)));

    private static void WriteChunkList(V1Secret secret, string key, Parts chunkList) =>
        secret.Data[key + PartsSuffix] = JsonSerializer.SerializeToUtf8Bytes(chunkList);

    private static string GetChunkName(V1Secret secret, string set, int index) =>
        string.Create(CultureInfo.InvariantCulture, $"{secret.Metadata.Name}-{set}-{index}");

    private static V1Secret CreateChunk(V1Secret secret, string key, byte[] content, string name) =>
        new()
        {
            ApiVersion = secret.ApiVersion,
            Kind = secret.Kind,
            Metadata = new V1ObjectMeta
            {
                Name = name,
                NamespaceProperty = secret.Metadata.NamespaceProperty,
                Labels = secret.Metadata.Labels,
            },
            Type = secret.Type,
            Data = new Dictionary<string, byte[]> { [key] = content },
        };

    private static Parts? ReadChunkList(V1Secret? secret, string key)
    {
        if (secret?.Data is null || !secret.Data.TryGetValue(key + PartsSuffix, out var bytes))
        {
            return null;
        }

        // If a manual edit corrupted the list, the entry counts as missing, although this makes a rollback impossible.
        return StoredJson.TryDeserialize<Parts>(bytes.AsSpan());
    }

    internal sealed record Parts(
        [property: JsonPropertyName("Digest")] string Digest,
        [property: JsonPropertyName("Names")] string[] Names
    );
}
