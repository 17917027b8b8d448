using GitOpsOperator.Specs.Findings;

namespace GitOpsOperator.Domains.Alertmanager.Checking;

/// <summary>Checks the templates, routes and variables of base configurations whose Secrets are stored unencrypted in Git.</summary>
internal static class BaseSecretValidator
{
    private static readonly ReadingLimits Limits = new();

    /// <summary>Returns the server's base configuration, or null if the Secrets do not determine it.</summary>
    public static string? FindConfiguration(AlertmanagerManifest server, IEnumerable<SecretManifest> secrets) =>
        UsesBaseSecret(server)
            ? SecretManifest.FindValue(secrets, server.Key.Namespace, server.BaseSecretName, ConfigurationFiles.ConfigurationKey)
            : null;

    public static IEnumerable<Finding> ValidateBaseSecrets(IReadOnlyCollection<AlertmanagerManifest> servers, IEnumerable<SourceFile> files)
    {
        if (servers.Count == 0)
        {
            return [];
        }

        var findings = new List<Finding>();
        foreach (var secret in SecretManifest.ReadAll(files))
        {
            foreach (
                var server in servers.Where(server =>
                    UsesBaseSecret(server) && secret.MayHaveNamespacedName(server.Key.Namespace, server.BaseSecretName)
                )
            )
            {
                findings.AddRange(ValidateBaseSecret(secret, server));
            }
        }

        return findings;
    }

    private static bool UsesBaseSecret(AlertmanagerManifest server) => server is { BaseConfigName: null, AwaitsSpec: false };

    private static IEnumerable<Finding> ValidateBaseSecret(SecretManifest secret, AlertmanagerManifest server)
    {
        var entries = secret.ReadEntries().DistinctBy(entry => entry.Key).ToList();
        var (_, configurationField, configurationScalar) = entries.Find(entry => entry.Key == ConfigurationFiles.ConfigurationKey);
        if (configurationScalar is null)
        {
            return [];
        }

        // A syntax error is reported when the whole configuration is built.
        var configuration = YamlDocument.Read(configurationScalar.Location.Path, new(configurationScalar.Text, 1), Limits, _ => false);
        if (configuration is not { IsComplete: true, Root: YamlMapping root })
        {
            return [];
        }

        var templateFindings = new FindingList();
        foreach (var entry in entries.Where(entry => entry.Field != configurationField && IsLoadedAsTemplate(entry.Key, root)))
        {
            TemplateValidator.CheckText(templateFindings, entry.Value, entry.Field, "Alertmanager rejects the configuration");
        }

        var configurationFindings = CheckConfiguration(root, server)
            .Select(finding => LocateInSecret(finding, configurationField, configurationScalar));
        return configurationFindings.Concat(templateFindings.ListFindings(server.Key, Limits.FindingsPerDocument));
    }

    private static Finding LocateInSecret(Finding finding, string entryField, YamlScalar entryValue) =>
        finding with
        {
            Location = entryValue.LocateLine(finding.Location.Line - 1),
            Field = $"{entryField}.{finding.Field}",
        };

    private static IEnumerable<Finding> CheckConfiguration(YamlMapping root, AlertmanagerManifest server)
    {
        var findings = new FindingList();
        TemplateValidator.CheckReceivers(findings, root["receivers"], "receivers");
        new RoutingValidator(findings).Check(root, "");
        var variables = server.ReadVariables();
        foreach (var reference in ReloaderVariables.FindReferences(root, ""))
        {
            var serverName = $"Alertmanager {server.Key.Namespace}/{server.Key.Name}";
            if (variables.FindExpansionProblem(reference.Text, serverName, allowSecrets: true) is { } problem)
            {
                findings.Add(ReloaderVariables.CreateWarning(reference, problem));
            }
        }

        return findings.ListFindings(server.Key, Limits.FindingsPerDocument);
    }

    /// <summary>Returns true if a pattern in <c>templates</c> matches a key of the Secret. Relative patterns start at its folder.</summary>
    private static bool IsLoadedAsTemplate(string key, YamlMapping root) =>
        ((root["templates"] as YamlSequence)?.Items ?? [])
            .OfType<YamlScalar>()
            .Select(pattern => pattern.Text.Replace($"{ConfigurationFiles.Folder}/", "", StringComparison.Ordinal))
            .Any(pattern => System.IO.Enumeration.FileSystemName.MatchesSimpleExpression(pattern, key, ignoreCase: false));
}
