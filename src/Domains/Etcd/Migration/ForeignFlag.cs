using GitOpsOperator.Domains.Etcd.Spec;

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
        var allFlags = flags.ToList();
        if (allFlags.Find(flag => flag.Name is Mode or Retention) is { } first)
        {
            // Start with etcd's auto-compaction defaults (server/embed/config.go). The mode is periodic, and the retention is 0, which
            // disables compaction.
            allFlags.InsertRange(0, [first with { Name = Mode, Value = "periodic" }, first with { Name = Retention, Value = "0" }]);
        }

        foreach (var flag in allFlags)
        {
            string[] optionPath = flag.Name switch
            {
                "quota-backend-bytes" => ["quotaBackendBytes"],
                Mode or Retention => ["autoCompaction", flag.Name[Compaction.Length..]],
                _ when EtcdOptions.Numbers.FirstOrDefault(number => number.Flag == flag.Name) is { } number => [number.Name],
                _ => ["extraFlags", flag.Name],
            };
            var value =
                optionPath[0] == "extraFlags"
                    ? TranslatedSpec.CreateText(flag.Location, flag.Value)
                    : TranslatedSpec.CreateScalar(flag.Location, flag.Value);
            spec.SetField(value, flag.Origin, ["options", .. optionPath]);
        }
    }
}
