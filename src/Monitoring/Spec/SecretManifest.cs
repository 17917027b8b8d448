using System.Text;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Monitoring.Spec;

/// <summary>A Secret in Git. Another tool applies it, but its values can be checked if they are not encrypted.</summary>
public sealed class SecretManifest
{
    private static readonly ReadingLimits Limits = new();

    /// <summary>The markers of values that SOPS and the Vault plugin of Argo CD replace before they apply a Secret.</summary>
    private static readonly string[] ReplacedMarkers = ["ENC[", "<path:"];

    private readonly YamlMapping _root;

    private SecretManifest(YamlMapping root) => _root = root;

    public static List<SecretManifest> ReadAll(IEnumerable<SourceFile> files) => [.. files.SelectMany(Read)];

    /// <summary>Returns the value of a key, or null if the Secrets in Git do not determine it.</summary>
    public static string? FindValue(IEnumerable<SecretManifest> secrets, string namespaceName, string? name, string? key)
    {
        if (secrets.Where(secret => secret.MayBe(namespaceName, name)).ToList() is not [var match])
        {
            return null;
        }

        var text = match.ReadEntries().FirstOrDefault(entry => entry.Key == key).Value?.Text;
        return text is null || IsReplaced(text) ? null : text;
    }

    /// <summary>A Secret without a namespace can be applied to any namespace.</summary>
    public bool MayBe(string namespaceName, string? name) =>
        _root["metadata"] is YamlMapping metadata
        && (metadata["name"] as YamlScalar)?.Text == name
        && ((metadata["namespace"] as YamlScalar)?.Text ?? namespaceName) == namespaceName;

    /// <summary>Returns the decoded entries. Entries of <c>stringData</c> come first, because they override <c>data</c>.</summary>
    public IEnumerable<(string Key, string Field, YamlScalar Value)> ReadEntries()
    {
        foreach (var section in (string[])["stringData", "data"])
        {
            foreach (var (key, value) in (_root[section] as YamlMapping)?.Entries ?? [])
            {
                var decoded = section == "data" && value is YamlScalar encoded ? Decode(encoded) : value as YamlScalar;
                if (decoded is not null)
                {
                    yield return (key.Text, FindingList.JoinPath(section, key.Text), decoded);
                }
            }
        }
    }

    /// <summary>Flux replaces <c>${NAME}</c>. In contrast, <c>${1}</c> refers to a group of a relabeling rule.</summary>
    private static bool IsReplaced(string text) =>
        ReplacedMarkers.Any(marker => text.Contains(marker, StringComparison.Ordinal))
        || text.Split("${").Skip(1).Any(variable => !char.IsAsciiDigit(variable.FirstOrDefault()));

    private static IEnumerable<SecretManifest> Read(SourceFile file)
    {
        var text = file.Content.Length > Limits.FileBytes ? "" : Encoding.UTF8.GetString(file.Content.Span);
        foreach (var document in DocumentSplitter.Split(text).Where(document => document.Text.Contains("Secret", StringComparison.Ordinal)))
        {
            var manifest = YamlDocument.Read(file.Path, document, Limits, _ => false);
            file.Rendering?.ApplyTo(manifest);
            if (manifest is { IsComplete: true, Root: YamlMapping root } && root["kind"] is YamlScalar { Text: "Secret" })
            {
                yield return new(root);
            }
        }
    }

    private static YamlScalar? Decode(YamlScalar encoded)
    {
        var bytes = new byte[encoded.Text.Length];
        return Convert.TryFromBase64String(encoded.Text, bytes, out var length)
            ? new(encoded.Location, Encoding.UTF8.GetString(bytes, 0, length), plain: false)
            : null;
    }
}
