using GitOpsOperator.Domains.Etcd.Spec.Options;
using GitOpsOperator.Reconcile.Engine.Contract;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Domains.Etcd.Planning.Forecasting;

/// <summary>Pairs etcd's flags with their rules. An upgrade renames experimental flags, so each setting gets its newest name.</summary>
internal static class FlagChanges
{
    private const string Retention = "auto-compaction-retention";
    private const string Revisions = "auto-compaction-revisions";

    private static readonly Dictionary<string, SettingRule> Rules = SettingRule.ReadTable(
        ManifestTemplate.ReadResource(typeof(FlagChanges), "flags.txt")
    );

    public static IEnumerable<SettingChange> List(EtcdOptions? accepted, EtcdOptions desired) =>
        accepted is null || accepted == desired
            ? []
            : SettingChange.List(ReadSettings(accepted), ReadSettings(desired), Rules).Select(TightenRule);

    /// <summary>The table accepts any usual retention as the first one. Clients may rely on all of an existing one.</summary>
    private static SettingChange TightenRule(SettingChange change) =>
        change is { Name: Retention or Revisions, Before: not null }
            ? change with
            {
                Rule = change.Rule! with { Harmless = "limit" },
            }
            : change;

    private static Dictionary<string, string> ReadSettings(EtcdOptions options)
    {
        var settings = new Dictionary<string, string>();
        foreach (var option in EtcdOptions.NumericOptions.Where(option => option.GetValue(options) is not null))
        {
            settings[option.Flag] = $"{option.GetValue(options)}";
        }

        // In periodic mode, a bare number counts hours.
        if (options.AutoCompaction is var (mode, retention))
        {
            var unit = mode == "periodic" && retention.All(char.IsAsciiDigit) ? "h" : "";
            settings[mode == "periodic" ? Retention : Revisions] = retention + unit;
        }

        foreach (var (flag, value) in options.ExtraFlags.Remove(EtcdFeatureGates.Flag))
        {
            var name = EtcdFeatureGates.FindGateNameForFlag(flag) is { } gate
                ? $"{EtcdFeatureGates.Flag}={gate}"
                : flag.Replace(EtcdFlags.Experimental, "", StringComparison.Ordinal);
            settings[name] = EtcdFlags.FindType(flag) == "boolean" ? FormatBoolean(value) : value;
        }

        foreach (var (gate, value) in EtcdFeatureGates.ParseGates(options.ExtraFlags.GetValueOrDefault(EtcdFeatureGates.Flag, "")))
        {
            settings[$"{EtcdFeatureGates.Flag}={gate}"] = FormatBoolean(value ?? "");
        }

        return settings;
    }

    private static string FormatBoolean(string value) => EtcdFlagValueValidator.IsTrue(value) ? "true" : "false";
}
