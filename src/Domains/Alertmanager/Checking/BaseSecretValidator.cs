using GitOpsOperator.Domains.Alertmanager.Configuration;
using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Monitoring.Spec;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Alertmanager.Checking;

/// <summary>Checks the templates, routes and variables of base configurations whose Secrets are stored unencrypted in Git.</summary>
internal static class BaseSecretValidator
{
    private static readonly ReadingLimits Limits = new();

    /// <summary>Returns the server's base configuration, or null if the Secrets do not determine it.</summary>
    public static string? FindConfiguration(AlertmanagerManifest server, IEnumerable<SecretManifest> secrets) =>
        UsesBaseSecret(server)
            ? SecretManifest.FindValue(secrets, server.Key.Namespace, server.BaseSecret, ConfigurationFiles.ConfigurationKey)
            : null;

    public static IEnumerable<Finding> Check(IReadOnlyCollection<AlertmanagerManifest> servers, IEnumerable<SourceFile> files) =>
        from secret in servers.Count == 0 ? [] : SecretManifest.ReadAll(files)
        from server in servers
        where UsesBaseSecret(server) && secret.MayBe(server.Key.Namespace, server.BaseSecret)
        from finding in Check(secret, server)
        select finding;

    private static bool UsesBaseSecret(AlertmanagerManifest server) => server is { BaseConfig: null, AwaitsSpec: false };

    private static IEnumerable<Finding> Check(SecretManifest secret, AlertmanagerManifest server)
    {
        var entries = secret.ReadEntries().DistinctBy(entry => entry.Key).ToList();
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

    private static IEnumerable<Finding> CheckConfiguration(YamlMapping root, AlertmanagerManifest server)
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
}
