using System.Buffers;
using System.Collections.Frozen;
using GitOpsOperator.Reconcile.Objects.Pods;

namespace GitOpsOperator.Domains.Prometheus.Configuration;

/// <summary>
/// Masks the sensitive values in a configuration. Prometheus itself hides the fields of type Secret
/// (https://prometheus.io/docs/prometheus/latest/configuration/configuration/). This class masks those fields and also other fields whose
/// values come from Kubernetes Secrets, such as user names.
/// </summary>
public static partial class ConfigurationSecrets
{
    public const string Mark = SecretMask.Placeholder;

    private static readonly FrozenSet<string> SecretFields = new[]
    {
        "access_key",
        "application_credential_secret",
        "application_key",
        "application_secret",
        "auth_token",
        "bearer_token",
        "client_id",
        "client_secret",
        "consumer_key",
        "credentials",
        "key",
        "password",
        "secret_key",
        "token",
        "username",
    }.ToFrozenSet(StringComparer.Ordinal);

    /// <summary>The sections in which every value is treated as sensitive.</summary>
    private static readonly FrozenSet<string> SecretSections = new[] { "headers", "http_headers", "proxy_connect_header" }.ToFrozenSet(
        StringComparer.Ordinal
    );

    private static readonly SearchValues<string> SecretNames = SearchValues.Create(
        [.. SecretFields, .. SecretSections],
        StringComparison.Ordinal
    );

    public static ConfigNode Mask(ConfigNode node) => Mask(node, isInSecretField: false);

    /// <param name="configuration">The unmasked configuration text.</param>
    public static string MaskMessage(string message, string configuration)
    {
        var parsedConfiguration = ConfigReader.ReadWithoutJobs(configuration, jobText => !jobText.ContainsAny(SecretNames));
        if (parsedConfiguration is null)
        {
            return "(the error message is hidden, because it may contain secrets that could not be masked)";
        }

        var secrets = new HashSet<string>(StringComparer.Ordinal);
        CollectSecrets(parsedConfiguration, isInSecretField: false, secrets);
        return MaskUserInfo(SecretMask.Redact(message, secrets));
    }

    private static ConfigNode Mask(ConfigNode node, bool isInSecretField) =>
        node switch
        {
            ConfigMapping mapping => MaskMapping(mapping, isInSecretField),
            ConfigSequence sequence => new ConfigSequence(sequence.Select(child => Mask(child, isInSecretField))),
            ConfigScalar scalar => MaskScalar(scalar, isInSecretField),
            _ => node,
        };

    private static ConfigNode MaskScalar(ConfigScalar scalar, bool isInSecretField)
    {
        if (isInSecretField)
        {
            return scalar.Text.Length == 0 ? scalar : Mark;
        }

        var containsUrl = scalar.Text.Contains("://", StringComparison.Ordinal);
        return containsUrl ? new ConfigScalar(MaskUserInfo(scalar.Text), scalar.IsText) : scalar;
    }

    private static ConfigMapping MaskMapping(ConfigMapping mapping, bool isInSecretField)
    {
        var maskedMapping = new ConfigMapping();
        foreach (var (key, value) in mapping)
        {
            maskedMapping.Add(key, Mask(value, isInSecretField || IsSecretField(key, value)));
        }

        return maskedMapping;
    }

    private static void CollectSecrets(ConfigNode node, bool isInSecretField, HashSet<string> secrets)
    {
        switch (node)
        {
            case ConfigMapping mapping:
                foreach (var (key, value) in mapping)
                {
                    CollectSecrets(value, isInSecretField || IsSecretField(key, value), secrets);
                }

                break;
            case ConfigSequence sequence:
                foreach (var child in sequence)
                {
                    CollectSecrets(child, isInSecretField, secrets);
                }

                break;
            case ConfigScalar scalar when isInSecretField:
                secrets.Add(scalar.Text);
                break;
        }
    }

    /// <summary>
    /// Returns true if a field is sensitive. A field with a list value can also be sensitive, because the <c>params</c> of a job are lists
    /// and may contain a token.
    /// </summary>
    private static bool IsSecretField(string key, ConfigNode value)
    {
        if (SecretSections.Contains(key))
        {
            return true;
        }

        var isScalarOrList = value is ConfigScalar or ConfigSequence;
        return isScalarOrList && SecretFields.Contains(key);
    }

    private static string MaskUserInfo(string text) => UserInfoRegex().Replace(text, $"$1{Mark}@");

    [GeneratedRegex(@"([A-Za-z][A-Za-z0-9+.-]*://)[^/@\s]+@", RegexOptions.CultureInvariant | RegexOptions.NonBacktracking)]
    private static partial Regex UserInfoRegex();
}
