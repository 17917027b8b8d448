using System.Text.RegularExpressions;
using GitOpsOperator.Reconcile.Checking;
using GitOpsOperator.Specs.Configuration;

namespace GitOpsOperator.Domains.Alertmanager.Configuration;

/// <summary>
/// Identifies the sensitive values in a configuration. These are user names, URLs, and the values that Alertmanager itself hides (its
/// Secret and SecretURL types). All URLs are included, because many services use the URL as a credential.
/// </summary>
internal static partial class SensitiveConfigValues
{
    /// <summary>Masks a configuration's sensitive values wherever they appear in a message.</summary>
    /// <param name="configuration">The original text of the configuration.</param>
    public static string MaskIn(string words, string configuration)
    {
        var secrets = new HashSet<string>(StringComparer.Ordinal);
        try
        {
            if (ConfigParser.Parse(configuration) is { } node)
            {
                Collect(node, within: false, secrets);
            }
        }
        catch (InvalidDataException unreadable)
        {
            return $"the configuration {unreadable.Message}";
        }

        return SecretMask.Hide(words, secrets);
    }

    private static void Collect(ConfigNode node, bool within, HashSet<string> secrets)
    {
        switch (node)
        {
            case ConfigMapping mapping:
                foreach (var (key, value) in mapping)
                {
                    Collect(value, within || Field().IsMatch(key), secrets);
                }

                break;
            case ConfigSequence sequence:
                foreach (var item in sequence)
                {
                    Collect(item, within, secrets);
                }

                break;
            case ConfigScalar scalar when within:
                secrets.Add(scalar.Text);
                break;
        }
    }

    [GeneratedRegex(
        @"(?:\A|_)(?:url|key|token|token_id|secret|password|username|credentials|client_id|proxy_connect_header|http_headers)\z",
        RegexOptions.CultureInvariant
    )]
    private static partial Regex Field();
}
