using System.Text;
using GitOpsOperator.Domains.Alertmanager.Configuration;
using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Monitoring.Spec;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Alertmanager.Checking;

/// <summary>Checks the templates, routes and variables of base configurations whose Secrets are stored unencrypted in Git.</summary>
internal static class BaseSecretValidator
{
    private static readonly ReadingLimits Limits = new();

    /// <summary>The markers of values that SOPS, Flux and the Vault plugin of Argo CD replace before they apply a Secret.</summary>
    private static readonly string[] ReplacedMarkers = ["ENC[", "${", "<path:"];

    /// <summary>Returns the server's base configuration, or null if the files do not determine it.</summary>
    public static string? FindConfiguration(AlertmanagerDocument server, IEnumerable<SourceFile> files)
    {
        if (files.SelectMany(ReadSecrets).Where(secret => IsBaseOf(secret, server)).ToList() is not [var baseSecret])
        {
            return null;
        }

        var text = ReadEntries(baseSecret).FirstOrDefault(entry => entry.Key == ConfigurationFiles.ConfigurationKey).Value?.Text;
        return text is null || ReplacedMarkers.Any(marker => text.Contains(marker, StringComparison.Ordinal)) ? null : text;
    }

    public static IEnumerable<Finding> Check(IReadOnlyCollection<AlertmanagerDocument> servers, IEnumerable<SourceFile> files) =>
        from secret in servers.Count == 0 ? [] : files.SelectMany(ReadSecrets)
        from server in servers
        where IsBaseOf(secret, server)
        from finding in Check(secret, server)
        select finding;

    private static IEnumerable<YamlMapping> ReadSecrets(SourceFile file)
    {
        var text = file.Content.Length > Limits.FileBytes ? "" : Encoding.UTF8.GetString(file.Content.Span);
        foreach (var document in DocumentSplitter.Split(text))
        {
            if (!document.Text.Contains(ConfigurationFiles.ConfigurationKey, StringComparison.Ordinal))
            {
                continue;
            }

            var manifest = YamlDocument.Read(file.Path, document, Limits, _ => false);
            file.Rendering?.ApplyTo(manifest);
            if (manifest is { IsComplete: true, Root: YamlMapping root } && root["kind"] is YamlScalar { Text: "Secret" })
            {
                yield return root;
            }
        }
    }

    private static bool IsBaseOf(YamlMapping secret, AlertmanagerDocument server) =>
        server is { BaseConfig: null, AwaitsSpec: false }
        && secret["metadata"] is YamlMapping metadata
        && (metadata["name"] as YamlScalar)?.Text == server.BaseSecret
        && MayBeInNamespace(metadata, server.Key.Namespace);

    private static bool MayBeInNamespace(YamlMapping metadata, string namespaceName) =>
        metadata["namespace"] is not YamlScalar declared || declared.Text == namespaceName;

    private static IEnumerable<Finding> Check(YamlMapping secret, AlertmanagerDocument server)
    {
        var entries = ReadEntries(secret).DistinctBy(entry => entry.Key).ToList();
        var (_, field, text) = entries.Find(entry => entry.Key == ConfigurationFiles.ConfigurationKey);
        if (text is null)
        {
            return [];
        }

        // A syntax error is reported when the whole configuration is built.
        var configuration = YamlDocument.Read(text.Location.Path, new(text.Text, 1), Limits, _ => false);
        if (configuration is not { IsComplete: true, Root: YamlMapping root })
        {
            return [];
        }

        var templates = new FindingList();
        foreach (var entry in entries.Where(entry => entry.Field != field && IsLoaded(entry.Key, root)))
        {
            TemplateValidator.CheckText(templates, entry.Value, entry.Field, "Alertmanager rejects the configuration");
        }

        return CheckConfiguration(root, server)
            .Select(finding => finding with { Location = text.LocateLine(finding.Location.Line - 1), Field = $"{field}.{finding.Field}" })
            .Concat(templates.ListFindings(server.Key, Limits.FindingsPerDocument));
    }

    private static IEnumerable<Finding> CheckConfiguration(YamlMapping root, AlertmanagerDocument server)
    {
        var findings = new FindingList();
        TemplateValidator.CheckReceivers(findings, root["receivers"], "receivers");
        new RoutingValidator(findings).Check(root, "");
        var variables = server.ReadVariables();
        foreach (var reference in ReloaderVariables.FindReferences(root, ""))
        {
            if (variables.FindProblem(reference.Text, $"Alertmanager {server.Key.Namespace}/{server.Key.Name}", true) is { } problem)
            {
                findings.Add(ReloaderVariables.CreateWarning(reference, problem));
            }
        }

        return findings.ListFindings(server.Key, Limits.FindingsPerDocument);
    }

    /// <summary>Returns true if a pattern in <c>templates</c> matches a key of the Secret. Relative patterns start at its folder.</summary>
    private static bool IsLoaded(string key, YamlMapping root) =>
        ((root["templates"] as YamlSequence)?.Items ?? [])
            .OfType<YamlScalar>()
            .Select(pattern => pattern.Text.Replace($"{ConfigurationFiles.Folder}/", "", StringComparison.Ordinal))
            .Any(pattern => System.IO.Enumeration.FileSystemName.MatchesSimpleExpression(pattern, key, ignoreCase: false));

    /// <summary>Returns the decoded entries. Entries of <c>stringData</c> come first, because they override <c>data</c>.</summary>
    private static IEnumerable<(string Key, string Field, YamlScalar Value)> ReadEntries(YamlMapping secret)
    {
        foreach (var section in (string[])["stringData", "data"])
        {
            foreach (var (key, value) in (secret[section] as YamlMapping)?.Entries ?? [])
            {
                var decoded = section == "data" && value is YamlScalar encoded ? Decode(encoded) : value as YamlScalar;
                if (decoded is not null)
                {
                    yield return (key.Text, FindingList.JoinPath(section, key.Text), decoded);
                }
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
