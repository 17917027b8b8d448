using GitOpsOperator.Domains.Etcd.Spec.Options;
using GitOpsOperator.Drift.Comparison.Adoption;
using GitOpsOperator.Reconcile.Objects.Drifts;

namespace GitOpsOperator.Domains.Etcd.Drifts;

/// <summary>The manifest fields that can keep a manual edit of a member's StatefulSet.</summary>
internal static class EtcdWorkloadFields
{
    public static readonly WorkloadFields Instance = new()
    {
        FindResourcesField = container => container == "etcd" ? "spec.resources" : null,
        ListFlagLines = ListFlagLines,
    };

    private static IEnumerable<ManifestLine> ListFlagLines(string name, IReadOnlyDictionary<string, string> flags)
    {
        if (name.StartsWith("auto-compaction-", StringComparison.Ordinal))
        {
            var mode = flags.GetValueOrDefault("auto-compaction-mode", "periodic");
            var retention = flags.GetValueOrDefault("auto-compaction-retention", "0");
            return [new("spec.options.autoCompaction", $"{{mode: {mode}, retention: \"{retention}\"}}")];
        }

        return FindOption(name) is { } option ? [ManifestLine.FromScalar($"spec.options.{option}", flags[name])] : [];
    }

    private static string? FindOption(string flag) =>
        flag switch
        {
            "quota-backend-bytes" => "quotaBackendBytes",
            _ when EtcdFlags.FindType(flag) is not null && EtcdOwnedFlags.FindAdviceIfReserved(flag) is null => $"extraFlags.{flag}",
            _ => EtcdOptions.NumericOptions.FirstOrDefault(option => option.Flag == flag)?.Name,
        };
}
