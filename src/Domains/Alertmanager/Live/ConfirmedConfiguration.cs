using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using GitOpsOperator.Monitoring.References;
using GitOpsOperator.Specs.Values;
using k8s.Models;

namespace GitOpsOperator.Domains.Alertmanager.Live;

/// <summary>
/// Reads and writes the Secret that stores the last known good configuration for rollbacks. The Secret also records whether Alertmanager
/// rejected a newer configuration. Files are stored without any encoding that would enlarge them. If a configuration fits into the Secret
/// that the pods mount, it therefore also fits into this Secret. Optional entries are omitted if there is not enough space.
/// </summary>
public static class ConfirmedConfiguration
{
    /// <summary>
    /// The prefix of the Secret keys that store files. A file can have any name that is valid as a key, so the prefix prevents collisions
    /// with the Secret's other entries.
    /// </summary>
    private const string FilePrefix = "file.";
    private const string RejectedKey = "rejected.json";
    private const string SourcesKey = "sources.json";
    private const string SpecKey = "spec.json";

    /// <summary>The size limit for all values in the Secret, which leaves some space for the keys.</summary>
    private const int MaxBytes = (1 << 20) - (4 << 10);

    /// <param name="serializedManifest">The manifest as serialized by <see cref="StoredManifest"/>, or null to omit it.</param>
    public static Dictionary<string, byte[]> CreateSecretData(
        ConfigurationFiles? confirmedFiles,
        RejectedFiles? rejection,
        byte[]? serializedManifest = null,
        SuspectResources? suspects = null
    )
    {
        var secretData = (confirmedFiles?.All ?? []).ToDictionary(
            file => FilePrefix + file.Key,
            file => Encoding.UTF8.GetBytes(file.Value)
        );
        if (rejection is not null)
        {
            secretData[RejectedKey] = JsonSerializer.SerializeToUtf8Bytes(rejection);
        }

        AddIfFits(secretData, StoredManifest.Entry, serializedManifest);
        if (confirmedFiles?.Sources is { } sources)
        {
            AddIfFits(secretData, SourcesKey, JsonSerializer.SerializeToUtf8Bytes(sources));
        }

        AddIfFits(secretData, SuspectResources.SecretKey, suspects?.Serialize());
        if (confirmedFiles?.Spec is { Exists: true } spec)
        {
            AddIfFits(secretData, SpecKey, Encoding.UTF8.GetBytes(spec.ToString()));
        }

        return secretData;
    }

    private static void AddIfFits(Dictionary<string, byte[]> secretData, string key, byte[]? content)
    {
        if (content is not null && secretData.Sum(entry => entry.Value.Length) + content.Length <= MaxBytes)
        {
            secretData[key] = content;
        }
    }

    /// <summary>Returns the stored configuration, or null if the Secret contains no configuration to roll back to.</summary>
    public static ConfigurationFiles? Read(V1Secret secret)
    {
        var files = (secret.Data ?? new Dictionary<string, byte[]>())
            .Where(entry => entry.Key.StartsWith(FilePrefix, StringComparison.Ordinal))
            .ToImmutableSortedDictionary(
                entry => entry.Key[FilePrefix.Length..],
                entry => Encoding.UTF8.GetString(entry.Value),
                StringComparer.Ordinal
            );
        if (!files.TryGetValue(ConfigurationFiles.ConfigurationKey, out var text))
        {
            return null;
        }

        return new(text, files.Remove(ConfigurationFiles.ConfigurationKey))
        {
            Sources = Read<Dictionary<string, ConfigSource>>(secret, SourcesKey)?.ToImmutableSortedDictionary(StringComparer.Ordinal),
            Spec = Read<JsonObject>(secret, SpecKey) is { } spec ? SpecNode.Parse(spec.ToJsonString()) : null,
        };
    }

    /// <summary>Returns the stored record of a rejected configuration, or null if the record is missing or invalid.</summary>
    public static RejectedFiles? ReadRejection(V1Secret secret) => Read<RejectedFiles>(secret, RejectedKey);

    public static AlertmanagerVersion? ReadKeptVersion(V1Secret? secret) =>
        AlertmanagerVersion.TryParse(secret?.GetAnnotation(AlertmanagerNames.KeptVersionAnnotation), out var version) ? version : null;

    private static T? Read<T>(V1Secret secret, string key)
        where T : class =>
        secret.Data is not null && secret.Data.TryGetValue(key, out var bytes) ? StoredJson.TryDeserialize<T>(bytes) : null;
}
