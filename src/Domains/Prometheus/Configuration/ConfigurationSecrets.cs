using System.Buffers;
using System.Collections.Frozen;
using System.Text.RegularExpressions;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Reconcile.Checking;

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

    public static ConfigNode Mask(ConfigNode node) => Mask(node, inSecret: false);

    /// <param name="configuration">The unmasked configuration text.</param>
    public static string MaskMessage(string message, string configuration)
    {
        if (ConfigReader.ReadWithoutJobs(configuration, job => !job.ContainsAny(SecretNames)) is not { } node)
        {
            return "(the error message is hidden, because it may contain secrets that could not be masked)";
        }

        var secrets = new HashSet<string>(StringComparer.Ordinal);
        CollectSecrets(node, inSecret: false, secrets);

        return MaskUserInfo(SecretMask.Redact(message, secrets));
    }

    private static ConfigNode Mask(ConfigNode node, bool inSecret) =>
        node switch
        {
            ConfigMapping mapping => MaskMapping(mapping, inSecret),
            ConfigSequence sequence => new ConfigSequence(sequence.Select(item => Mask(item, inSecret))),
            ConfigScalar scalar when inSecret => scalar.Text.Length == 0 ? scalar : Mark,
            ConfigScalar scalar when scalar.Text.Contains("://", StringComparison.Ordinal) => new ConfigScalar(
                MaskUserInfo(scalar.Text),
                scalar.IsText
            ),
            _ => node,
        };

    private static ConfigMapping MaskMapping(ConfigMapping mapping, bool inSecret)
    {
        var masked = new ConfigMapping();
        foreach (var (key, value) in mapping)
        {
            masked.Add(key, Mask(value, inSecret || IsSecret(key, value)));
        }

        return masked;
    }

    private static void CollectSecrets(ConfigNode node, bool inSecret, HashSet<string> secrets)
    {
        switch (node)
        {
            case ConfigMapping mapping:
                foreach (var (key, value) in mapping)
                {
                    CollectSecrets(value, inSecret || IsSecret(key, value), secrets);
                }

                break;
            case ConfigSequence sequence:
                foreach (var item in sequence)
                {
                    CollectSecrets(item, inSecret, secrets);
                }

                break;
            case ConfigScalar scalar when inSecret:
                secrets.Add(scalar.Text);
                break;
        }
    }

    /// <summary>
    /// Returns true if a field is sensitive. A field with a list value can also be sensitive, because the <c>params</c> of a job are lists
    /// and may contain a token.
    /// </summary>
    private static bool IsSecret(string key, ConfigNode value) =>
        SecretSections.Contains(key) || (value is ConfigScalar or ConfigSequence && SecretFields.Contains(key));

    private static string MaskUserInfo(string text) => UserInfoRegex().Replace(text, $"$1{Mark}@");

    [GeneratedRegex(@"([A-Za-z][A-Za-z0-9+.-]*://)[^/@\s]+@", RegexOptions.CultureInvariant | RegexOptions.NonBacktracking)]
    private static partial Regex UserInfoRegex();
}
