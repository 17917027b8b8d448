using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;

namespace GitOpsOperator.Domains.Prometheus.Live.Access;

/// <summary>
/// Computes a digest of the configuration and rules that a Prometheus process reports. Prometheus adds defaults, reformats expressions and
/// masks secrets in this output, and the details differ between releases. Two digests are therefore comparable only if both processes have
/// the same version and pod template.
/// </summary>
/// <remarks>
/// A replica can load a manual edit that is undone before the operator observes it, so no Kubernetes object shows the edit. To detect this,
/// the operator stores each replica's digest once all replicas run the published files, together with the files, pod template and version.
/// If the digest later differs for the same inputs, the operator publishes the files in a new generation. It accepts whatever the replica
/// reports after that reload, so version-specific formatting cannot prevent convergence.
/// </remarks>
internal static class ReportedFilesDigest
{
    private static readonly string[] GroupFields = ["file", "name", "interval", "limit"];

    /// <summary>The fields in the rules API response that come from the rule file. The other fields change with each evaluation.</summary>
    private static readonly string[] RuleFields = ["type", "name", "query", "duration", "keepFiringFor", "labels", "annotations"];

    /// <param name="configuration">The response from <c>/api/v1/status/config</c>.</param>
    /// <param name="groups">The rule groups from <c>/api/v1/rules</c>.</param>
    public static string DigestOf(JsonElement configuration, IEnumerable<JsonElement> groups)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        Add(configuration, "yaml");
        foreach (var group in groups)
        {
            foreach (var field in GroupFields)
            {
                Add(group, field);
            }

            foreach (var rule in group.GetProperty("rules").EnumerateArray())
            {
                foreach (var field in RuleFields)
                {
                    Add(rule, field);
                }
            }
        }

        return Convert.ToHexStringLower(hash.GetHashAndReset())[..Digests.Length];

        // Hash the raw JSON. A closing quote or bracket delimits each value, so no separator is needed.
        void Add(JsonElement of, string field)
        {
            if (of.TryGetProperty(field, out var value))
            {
                hash.AppendData(Encoding.ASCII.GetBytes(field));
                hash.AppendData(JsonMarshal.GetRawUtf8Value(value));
            }
        }
    }
}
