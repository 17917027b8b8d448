using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Preview;

namespace GitOpsOperator.Domains.Prometheus.Preview;

/// <summary>One entry of <c>alert_relabel_configs</c>. The actions follow model/relabel in Prometheus.</summary>
internal sealed partial class AlertRelabeling(ConfigMapping rule)
{
    private readonly string[] _sourceLabels =
    [
        .. (rule["source_labels"] as ConfigSequence ?? []).Select(ConfigReader.GetText).OfType<string>(),
    ];

    private string Action => GetSetting("action", "replace").ToLowerInvariant();

    private string TargetLabel => GetSetting("target_label", "");

    private string Replacement => GetSetting("replacement", "$1");

    private Regex Pattern => field ??= CompileGoRegex(GetSetting("regex", "(.*)"));

    /// <inheritdoc cref="AlertDelivery.Relabel"/>
    public AlertLabels? Apply(AlertLabels labels)
    {
        try
        {
            var hasUnknownSource = _sourceLabels.Any(labels.IsUnknown);
            return Action switch
            {
                "labeldrop" => labels.Without([.. labels.KnownValues.Keys.Where(name => Pattern.IsMatch(name))]),
                "labelkeep" => labels.Without([.. labels.KnownValues.Keys.Where(name => !Pattern.IsMatch(name))]),
                "labelmap" when labels.HasUnknownLabels => throw CreateUnknownLabelError(),
                "labelmap" => ApplyLabelMap(labels),
                "keepequal" or "dropequal" when labels.IsUnknown(TargetLabel) => throw CreateUnknownLabelError(),
                _ when !hasUnknownSource => ApplyActionToSourceValue(labels),
                "replace" or "lowercase" or "uppercase" or "hashmod" when !TargetLabel.Contains('$') => labels.WithUnknown(TargetLabel),
                _ => throw CreateUnknownLabelError(),
            };
        }
        catch (Exception error) when (error is ArgumentException or RegexMatchTimeoutException)
        {
            throw CreateUnsupportedRuleError();
        }
    }

    private AlertLabels? ApplyActionToSourceValue(AlertLabels labels)
    {
        var sourceValues = _sourceLabels.Select(name => labels.KnownValues.GetValueOrDefault(name, ""));
        var sourceValue = string.Join(GetSetting("separator", ";"), sourceValues);
        if (Action is "keep" or "drop" or "keepequal" or "dropequal")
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
        var isMatch = usesRegex ? Pattern.IsMatch(sourceValue) : sourceValue == labels.KnownValues.GetValueOrDefault(TargetLabel, "");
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
        var match = Pattern.Match(sourceValue);
        return match.Success ? labels.With(ExpandGroupReferences(TargetLabel, match), ExpandGroupReferences(Replacement, match)) : labels;
    }

    private AlertLabels ApplyLabelMap(AlertLabels labels)
    {
        var mappedLabels = labels;
        var matchingLabels = labels.KnownValues.Where(label => Pattern.IsMatch(label.Key));
        foreach (var (name, value) in matchingLabels.OrderBy(label => label.Key, StringComparer.Ordinal))
        {
            var mappedName = ExpandGroupReferences(Replacement, Pattern.Match(name));
            mappedLabels = mappedLabels.With(mappedName, value);
        }

        return mappedLabels;
    }

    private string GetSetting(string key, string defaultValue) => ConfigReader.GetText(rule[key]) ?? defaultValue;

#pragma warning disable CA5351 // Prometheus defines hashmod with MD5.
    private static ulong Hash(string value) => BinaryPrimitives.ReadUInt64BigEndian(MD5.HashData(Encoding.UTF8.GetBytes(value)).AsSpan(8));
#pragma warning restore CA5351

    /// <summary>.NET has no POSIX classes, and numbers named groups after the other groups. Such patterns are rejected.</summary>
    private static Regex CompileGoRegex(string pattern)
    {
        var dotNetPattern = pattern.Replace("(?P<", "(?<", StringComparison.Ordinal);
        var regex = new Regex($@"\A(?s:{dotNetPattern})\z", RegexOptions.None, matchTimeout: TimeSpan.FromSeconds(1));

        var captureGroupNames = regex.GetGroupNames()[1..];
        var hasNumberedGroups = captureGroupNames.Any(name => char.IsAsciiDigit(name[0]));
        var hasNamedGroups = captureGroupNames.Any(name => !char.IsAsciiDigit(name[0]));
        var mixesGroupKinds = hasNumberedGroups && hasNamedGroups;
        var usesPosixClass = pattern.Contains("[:", StringComparison.Ordinal);
        if (mixesGroupKinds || usesPosixClass)
        {
            throw CreateUnsupportedRuleError();
        }

        return regex;
    }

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

    private static AlertRoutingException CreateUnknownLabelError() =>
        new("alert relabeling depends on labels that only a firing alert has") { IsUnknowable = true };

    private static AlertRoutingException CreateUnsupportedRuleError() => new("the preview cannot evaluate an alert relabeling rule");

    [GeneratedRegex(@"\$(?:\$|(?<name>\w+)|\{(?<name>\w+)\})")]
    private static partial Regex ReferenceRegex();
}
