using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Prometheus.Spec;

/// <summary>The source locations of a PrometheusRule's expressions, organized by rule group.</summary>
public sealed record RuleLocations(ImmutableArray<ImmutableArray<SourceLocation>> Groups)
{
    public static readonly RuleLocations None = new([]);

    /// <summary>Returns the location of a rule's expression, or null if the rule does not exist. Both indexes are zero-based.</summary>
    public SourceLocation? Find(int group, int rule) =>
        group >= 0 && group < Groups.Length && rule >= 0 && rule < Groups[group].Length ? Groups[group][rule] : null;

    public bool Equals(RuleLocations? other) =>
        other is not null && Groups.SelectMany(group => group).SequenceEqual(other.Groups.SelectMany(group => group));

    public override int GetHashCode() => Groups.Length;

    internal static RuleLocations Read(YamlMapping spec) =>
        new([.. ListItems(spec, "groups").Select(group => ListItems(group, "rules").Select(LocateExpression).ToImmutableArray())]);

    private static SourceLocation LocateExpression(YamlNode rule) => ((rule as YamlMapping)?["expr"] ?? rule).Location;

    private static List<YamlNode> ListItems(YamlNode parent, string field) =>
        ((parent as YamlMapping)?[field] as YamlSequence)?.Items ?? [];
}
