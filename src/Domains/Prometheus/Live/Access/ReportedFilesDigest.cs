using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;

namespace GitOpsOperator.Domains.Prometheus.Live.Access;

/// <summary>
/// Computes a digest of the configuration and rules that a Prometheus process reports. In this output, Prometheus adds defaults, reformats
/// expressions and masks secrets. The details differ between releases, so two digests are comparable only if both processes have the same
/// version and pod template.
/// </summary>
/// <remarks>
/// A replica can load a manually edited file. If the edit is undone before the operator observes it, no Kubernetes object shows the edit.
/// To detect this case, the operator stores each replica's digest after all replicas have loaded the published files. The operator also
/// records the inputs: the files, the pod template and the version. If the digest later changes while the inputs do not, the operator
/// publishes the files again with a new generation marker. The operator accepts the digest that the replica reports after that reload, so
/// version-specific formatting cannot cause endless reloads.
/// </remarks>
internal static class ReportedFilesDigest
{
    private static readonly string[] GroupFields = ["file", "name", "interval", "limit"];

    /// <summary>The fields in the rules API response that come from the rule file. The other fields change with each evaluation.</summary>
    private static readonly string[] RuleFields = ["type", "name", "query", "duration", "keepFiringFor", "labels", "annotations"];

    /// <param name="configuration">The response from <c>/api/v1/status/config</c>.</param>
    /// <param name="groups">The rule groups from <c>/api/v1/rules</c>.</param>
    public static string Compute(JsonElement configuration, IEnumerable<JsonElement> groups)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        AppendFields(hash, configuration, "yaml");
        foreach (var group in groups)
        {
            AppendFields(hash, group, GroupFields);
            foreach (var rule in group.GetProperty("rules").EnumerateArray())
            {
                AppendFields(hash, rule, RuleFields);
            }
        }

        return Convert.ToHexStringLower(hash.GetHashAndReset())[..Digests.Length];
    }

    /// <summary>Hashes the raw JSON. A closing quote or bracket delimits each value, so no separator is needed.</summary>
    private static void AppendFields(IncrementalHash hash, JsonElement element, params ReadOnlySpan<string> fieldNames)
    {
        foreach (var fieldName in fieldNames)
        {
            if (element.TryGetProperty(fieldName, out var fieldValue))
            {
                hash.AppendData(Encoding.ASCII.GetBytes(fieldName));
                hash.AppendData(JsonMarshal.GetRawUtf8Value(fieldValue));
            }
        }
    }
}
