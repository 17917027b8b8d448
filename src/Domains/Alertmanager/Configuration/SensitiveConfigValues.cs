using GitOpsOperator.Reconcile.Objects.Pods;

namespace GitOpsOperator.Domains.Alertmanager.Configuration;

/// <summary>
/// Identifies the sensitive values in a configuration. These are user names, URLs, and the values that Alertmanager itself hides (its
/// Secret and SecretURL types). All URLs are included, because many services use the URL as a credential.
/// </summary>
internal static partial class SensitiveConfigValues
{
    public static string MaskInMessage(string message, string configuration)
    {
        var secrets = new HashSet<string>(StringComparer.Ordinal);
        try
        {
            if (ConfigParser.Parse(configuration) is { } node)
            {
                CollectSecrets(node, isSensitive: false, secrets);
            }
        }
        catch (InvalidDataException exception)
        {
            return $"the configuration {exception.Message}";
        }

        return SecretMask.Redact(message, secrets);
    }

    private static void CollectSecrets(ConfigNode node, bool isSensitive, HashSet<string> secrets)
    {
        switch (node)
        {
            case ConfigMapping mapping:
                foreach (var (key, value) in mapping)
                {
                    CollectSecrets(value, isSensitive || SensitiveFieldRegex().IsMatch(key), secrets);
                }

                break;
            case ConfigSequence sequence:
                foreach (var item in sequence)
                {
                    CollectSecrets(item, isSensitive, secrets);
                }

                break;
            case ConfigScalar scalar when isSensitive:
                secrets.Add(scalar.Text);
                break;
        }
    }

    [GeneratedRegex(
        @"(?:\A|_)(?:url|key|token|token_id|secret|password|username|credentials|client_id|proxy_connect_header|http_headers)\z",
        RegexOptions.CultureInvariant
    )]
    private static partial Regex SensitiveFieldRegex();
}
