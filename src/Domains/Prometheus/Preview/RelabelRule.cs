using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace GitOpsOperator.Domains.Prometheus.Preview;

/// <summary>One relabeling rule for targets, series or alerts. The actions follow model/relabel in Prometheus.</summary>
internal sealed partial class RelabelRule(ConfigMapping rule)
{
    /// <summary>A text that is the same for equal rules.</summary>
    public string Text => field ??= ConfigWriter.Write(rule);

    public ImmutableArray<string> SourceLabels { get; } =
    [.. (rule["source_labels"] as ConfigSequence ?? []).Select(ConfigReader.GetText).OfType<string>()];

    public string Action => field ??= GetSetting("action", "replace").ToLowerInvariant();

    public string TargetLabel => field ??= GetSetting("target_label", "");

    public bool IsFilter => Action is "keep" or "drop" or "keepequal" or "dropequal";

    /// <summary>True if the rule sets the one label that <see cref="TargetLabel"/> names.</summary>
    public bool SetsTargetLabel => Action is "replace" or "lowercase" or "uppercase" or "hashmod" && !TargetLabel.Contains('$');

    private string Replacement => field ??= GetSetting("replacement", "$1");

    private string Pattern => field ??= GetSetting("regex", "(.*)");

    /// <summary>Returns null if a rule drops the labels.</summary>
    /// <exception cref="RelabelingException">The result is unknown.</exception>
    public static AlertLabels? ApplyAll(IEnumerable<RelabelRule> rules, AlertLabels labels)
    {
        AlertLabels? result = labels;
        foreach (var relabeling in rules.TakeWhile(_ => result is not null))
        {
            result = relabeling.Apply(result!);
        }

        return result;
    }

    /// <inheritdoc cref="ApplyAll"/>
    public AlertLabels? Apply(AlertLabels labels) =>
        Action switch
        {
            "labeldrop" or "labelkeep" => labels.Without([.. labels.KnownValues.Keys.Where(MayWrite)]),
            "labelmap" when labels.HasUnknownLabels => throw CreateUnknownLabelError(),
            "labelmap" => ApplyLabelMap(labels),
            "keepequal" or "dropequal" when labels.IsUnknown(TargetLabel) => throw CreateUnknownLabelError(),
            _ when !SourceLabels.Any(labels.IsUnknown) => ApplyActionToSourceValue(labels),
            _ when SetsTargetLabel => labels.WithUnknown(TargetLabel),
            _ => throw CreateUnknownLabelError(),
        };

    /// <summary>Returns true if the rule can set or remove a label.</summary>
    public bool MayWrite(string name) =>
        Action switch
        {
            "labeldrop" => MatchPattern(name).Success,
            "labelkeep" => !MatchPattern(name).Success,
            _ => SetsTargetLabel ? name == TargetLabel : !IsFilter,
        };

    private AlertLabels? ApplyActionToSourceValue(AlertLabels labels)
    {
        var sourceValues = SourceLabels.Select(name => labels.KnownValues.GetValueOrDefault(name, ""));
        var sourceValue = string.Join(GetSetting("separator", ";"), sourceValues);
        if (IsFilter)
        {
            return PassesFilter(labels, sourceValue) ? labels : null;
        }

        return Action switch
        {
            "lowercase" => labels.With(TargetLabel, sourceValue.ToLowerInvariant()),
            "uppercase" => labels.With(TargetLabel, sourceValue.ToUpperInvariant()),
            "hashmod" => labels.With(TargetLabel, ComputeHashMod(sourceValue)),
            "replace" => ReplaceTargetLabel(labels, sourceValue),
            _ => throw CreateUnsupportedRuleError(),
        };
    }

    private bool PassesFilter(AlertLabels labels, string sourceValue)
    {
        var usesRegex = Action is "keep" or "drop";
        var isMatch = usesRegex ? MatchPattern(sourceValue).Success : sourceValue == labels.KnownValues.GetValueOrDefault(TargetLabel, "");
        var keepsMatches = Action is "keep" or "keepequal";
        return isMatch == keepsMatches;
    }

    private string ComputeHashMod(string sourceValue)
    {
        if (ulong.TryParse(GetSetting("modulus", ""), out var modulus) && modulus > 0)
        {
            return $"{Hash(sourceValue) % modulus}";
        }

        throw CreateUnsupportedRuleError();
    }

    private AlertLabels ReplaceTargetLabel(AlertLabels labels, string sourceValue)
    {
        var match = MatchPattern(sourceValue);
        return match.Success ? labels.With(ExpandGroupReferences(TargetLabel, match), ExpandGroupReferences(Replacement, match)) : labels;
    }

    private AlertLabels ApplyLabelMap(AlertLabels labels)
    {
        var mappedLabels = labels;
        var matchingLabels = labels.KnownValues.Where(label => MatchPattern(label.Key).Success);
        foreach (var (name, value) in matchingLabels.OrderBy(label => label.Key, StringComparer.Ordinal))
        {
            var mappedName = ExpandGroupReferences(Replacement, MatchPattern(name));
            mappedLabels = mappedLabels.With(mappedName, value);
        }

        return mappedLabels;
    }

    private string GetSetting(string key, string defaultValue) => ConfigReader.GetText(rule[key]) ?? defaultValue;

#pragma warning disable CA5351 // Prometheus defines hashmod with MD5.
    private static ulong Hash(string value) => BinaryPrimitives.ReadUInt64BigEndian(MD5.HashData(Encoding.UTF8.GetBytes(value)).AsSpan(8));
#pragma warning restore CA5351

    private Match MatchPattern(string value) => GoRegex.Match(Pattern, value) ?? throw CreateUnsupportedRuleError();

    /// <summary>As in Go, a reference takes the longest possible name, and an unknown group is empty.</summary>
    private static string ExpandGroupReferences(string template, Match match) =>
        ReferenceRegex().Replace(template, reference => ResolveGroupReference(reference.Groups["name"].Value, match));

    private static string ResolveGroupReference(string groupName, Match match)
    {
        var isEscapedDollar = groupName.Length == 0;
        if (isEscapedDollar)
        {
            return "$";
        }

        return int.TryParse(groupName, out var groupNumber) ? match.Groups[groupNumber].Value : match.Groups[groupName].Value;
    }

    private static RelabelingException CreateUnknownLabelError() => new("alert relabeling depends on labels that only a firing alert has");

    private static RelabelingException CreateUnsupportedRuleError() => new("the preview cannot evaluate a relabeling rule");

    [GeneratedRegex(@"\$(?:\$|(?<name>\w+)|\{(?<name>\w+)\})")]
    private static partial Regex ReferenceRegex();
}
