using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using GitOpsOperator.Domains.Alertmanager.Configuration;
using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Reconcile.References;
using GitOpsOperator.Specs.Kubernetes;
using k8s.Models;

namespace GitOpsOperator.Domains.Alertmanager.Live;

/// <summary>
/// The Secret that keeps what was last seen at work in every pod, to be restored when something newer is refused, and what was refused
/// since. Files stand in it as they are, so that whatever one Secret held fits into this one. What it has beside them is left out where
/// there is no room.
/// </summary>
public static class ConfirmedConfiguration
{
    /// <summary>Before the names of files, which may be anything that a Secret takes.</summary>
    private const string FilePrefix = "file.";
    private const string RejectedKey = "rejected.json";
    private const string SourcesKey = "sources.json";
    private const string SpecKey = "spec.json";

    /// <summary>Limit of all entries of a Secret, with some room for their names.</summary>
    private const int MaxBytes = (1 << 20) - (4 << 10);

    /// <param name="document">The Alertmanager's own, as <see cref="FollowedDocument"/> writes it; null where there is none.</param>
    public static Dictionary<string, byte[]> Data(
        ConfigurationFiles? confirmed,
        RejectedFiles? rejected,
        byte[]? document = null,
        SuspectParts? suspects = null
    )
    {
        var data = (confirmed?.All ?? []).ToDictionary(file => FilePrefix + file.Key, file => Encoding.UTF8.GetBytes(file.Value));
        if (rejected is not null)
        {
            data[RejectedKey] = JsonSerializer.SerializeToUtf8Bytes(rejected);
        }

        Add(FollowedDocument.Entry, document);
        Add(SourcesKey, confirmed?.Sources is { } sources ? JsonSerializer.SerializeToUtf8Bytes(sources) : null);
        Add(SuspectParts.Entry, suspects?.Write());
        Add(SpecKey, confirmed?.Spec is { Exists: true } spec ? Encoding.UTF8.GetBytes(spec.ToString()) : null);
        return data;

        void Add(string key, byte[]? content)
        {
            if (content is not null && data.Sum(entry => entry.Value.Length) + content.Length <= MaxBytes)
            {
                data[key] = content;
            }
        }
    }

    /// <summary>Null where it holds none: then there is nothing to go back to.</summary>
    public static ConfigurationFiles? Read(V1Secret secret)
    {
        var files = (secret.Data ?? new Dictionary<string, byte[]>())
            .Where(entry => entry.Key.StartsWith(FilePrefix, StringComparison.Ordinal))
            .ToImmutableSortedDictionary(
                entry => entry.Key[FilePrefix.Length..],
                entry => Encoding.UTF8.GetString(entry.Value),
                StringComparer.Ordinal
            );
        return files.TryGetValue(ConfigurationFiles.ConfigurationKey, out var text)
            ? new(text, files.Remove(ConfigurationFiles.ConfigurationKey))
            {
                Sources = Read<Dictionary<string, ConfigSource>>(secret, SourcesKey)?.ToImmutableSortedDictionary(StringComparer.Ordinal),
                Spec = Read<JsonObject>(secret, SpecKey) is { } spec ? SpecNode.Parse(spec.ToJsonString()) : null,
            }
            : null;
    }

    /// <summary>Null where nothing was refused, or nobody can read any more what.</summary>
    public static RejectedFiles? Rejection(V1Secret secret) => Read<RejectedFiles>(secret, RejectedKey);

    public static AlertmanagerVersion? ReadKeptVersion(V1Secret? secret) =>
        AlertmanagerVersion.TryParse(secret?.GetAnnotation(AlertmanagerNames.KeptVersionAnnotation), out var version) ? version : null;

    private static T? Read<T>(V1Secret secret, string key)
        where T : class
    {
        if (secret.Data is null || !secret.Data.TryGetValue(key, out var bytes))
        {
            return null;
        }

        try
        {
            return JsonSerializer.Deserialize<T>(bytes);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
