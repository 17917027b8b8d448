using GitOpsOperator.Domains.Etcd.Spec.Options;
using GitOpsOperator.Specs.Findings;

namespace GitOpsOperator.Domains.Etcd.Migration;

/// <summary>
/// An etcd flag from a manifest that was written for another operator. That operator would pass the flag to etcd unchanged.
/// </summary>
/// <param name="Name">The flag's name without leading dashes.</param>
/// <param name="Origin">The path of the field that sets the flag.</param>
internal sealed record ForeignFlag(string Name, string Value, SourceLocation Location, string Origin)
{
    private const string Compaction = "auto-compaction-";
    private const string Mode = Compaction + "mode";
    private const string Retention = Compaction + "retention";

    /// <summary>
    /// Adds each flag to the spec as the equivalent option. If a flag is repeated, the last value wins, as it does in etcd.
    /// </summary>
    public static void AddToSpec(TranslatedSpec spec, IEnumerable<ForeignFlag> flags)
    {
        foreach (var flag in PrependCompactionDefaultsIfNeeded([.. flags]))
        {
            if (FindDedicatedOptionPath(flag.Name) is { } optionPath)
            {
                spec.SetField(TranslatedSpec.CreateScalar(flag.Location, flag.Value), flag.Origin, ["options", .. optionPath]);
            }
            else
            {
                spec.SetField(TranslatedSpec.CreateText(flag.Location, flag.Value), flag.Origin, "options", "extraFlags", flag.Name);
            }
        }
    }

    /// <summary>
    /// If any flag configures auto-compaction, starts the list with etcd's defaults (server/embed/config.go). The mode is periodic, and the
    /// retention is 0, which disables compaction.
    /// </summary>
    private static List<ForeignFlag> PrependCompactionDefaultsIfNeeded(List<ForeignFlag> flags)
    {
        if (flags.Find(flag => flag.Name is Mode or Retention) is not { } compactionFlag)
        {
            return flags;
        }

        var defaultMode = compactionFlag with { Name = Mode, Value = "periodic" };
        var defaultRetention = compactionFlag with { Name = Retention, Value = "0" };
        return [defaultMode, defaultRetention, .. flags];
    }

    /// <summary>Returns the path of the field in <c>spec.options</c> that replaces the flag, or null if the flag has none.</summary>
    private static string[]? FindDedicatedOptionPath(string flagName)
    {
        if (EtcdOptions.NumericOptions.FirstOrDefault(option => option.Flag == flagName) is { } numericOption)
        {
            return [numericOption.Name];
        }

        return flagName switch
        {
            "quota-backend-bytes" => ["quotaBackendBytes"],
            Mode => ["autoCompaction", "mode"],
            Retention => ["autoCompaction", "retention"],
            _ => null,
        };
    }
}
