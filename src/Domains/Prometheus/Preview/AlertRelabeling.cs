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
    private readonly string[] _sources = [.. (rule["source_labels"] as ConfigSequence ?? []).Select(ConfigReader.GetText).OfType<string>()];

    private string Action => GetSetting("action", "replace").ToLowerInvariant();

    private string Target => GetSetting("target_label", "");

    private string Replacement => GetSetting("replacement", "$1");

    private Regex Pattern => field ??= Compile(GetSetting("regex", "(.*)"));

    /// <inheritdoc cref="AlertDelivery.Relabel"/>
    public AlertLabels? Apply(AlertLabels labels)
    {
        try
        {
            return Action switch
            {
                "labeldrop" => labels.Without([.. labels.Known.Keys.Where(name => Pattern.IsMatch(name))]),
                "labelkeep" => labels.Without([.. labels.Known.Keys.Where(name => !Pattern.IsMatch(name))]),
                "labelmap" when !labels.HasUnknownLabels => MapNames(labels),
                "keepequal" or "dropequal" when labels.IsUnknown(Target) => throw CreateUndecided(),
                not "labelmap" when !_sources.Any(labels.IsUnknown) => ApplyToValue(labels),
                "replace" or "lowercase" or "uppercase" or "hashmod" when !Target.Contains('$') => labels.WithUnknown(Target),
                _ => throw CreateUndecided(),
            };
        }
        catch (Exception error) when (error is ArgumentException or RegexMatchTimeoutException)
        {
            throw CreateUnsupported();
        }
    }

    private AlertLabels? ApplyToValue(AlertLabels labels)
    {
        var value = string.Join(GetSetting("separator", ";"), _sources.Select(name => labels.Known.GetValueOrDefault(name, "")));
        return Action switch
        {
            "keep" => Pattern.IsMatch(value) ? labels : null,
            "drop" => Pattern.IsMatch(value) ? null : labels,
            "keepequal" => value == labels.Known.GetValueOrDefault(Target, "") ? labels : null,
            "dropequal" => value == labels.Known.GetValueOrDefault(Target, "") ? null : labels,
            "lowercase" => labels.With(Target, value.ToLowerInvariant()),
            "uppercase" => labels.With(Target, value.ToUpperInvariant()),
            "hashmod" when ulong.TryParse(GetSetting("modulus", ""), out var modulus) && modulus > 0 => labels.With(
                Target,
                $"{Hash(value) % modulus}"
            ),
            "replace" => Pattern.Match(value) is { Success: true } match
                ? labels.With(Expand(Target, match), Expand(Replacement, match))
                : labels,
            _ => throw CreateUnsupported(),
        };
    }

    private AlertLabels MapNames(AlertLabels labels) =>
        labels
            .Known.Where(label => Pattern.IsMatch(label.Key))
            .OrderBy(label => label.Key, StringComparer.Ordinal)
            .Aggregate(labels, (result, label) => result.With(Expand(Replacement, Pattern.Match(label.Key)), label.Value));

    private string GetSetting(string key, string defaultValue) => ConfigReader.GetText(rule[key]) ?? defaultValue;

#pragma warning disable CA5351 // Prometheus defines hashmod with MD5.
    private static ulong Hash(string value) => BinaryPrimitives.ReadUInt64BigEndian(MD5.HashData(Encoding.UTF8.GetBytes(value)).AsSpan(8));
#pragma warning restore CA5351

    /// <summary>.NET has no POSIX classes, and numbers named groups after the other groups. Such patterns are rejected.</summary>
    private static Regex Compile(string pattern)
    {
        var regex = new Regex(
            $@"\A(?s:{pattern.Replace("(?P<", "(?<", StringComparison.Ordinal)})\z",
            RegexOptions.None,
            TimeSpan.FromSeconds(1)
        );
        var mixesGroups = regex.GetGroupNames().Skip(1).DistinctBy(name => char.IsAsciiDigit(name[0])).Count() > 1;
        return mixesGroups || pattern.Contains("[:", StringComparison.Ordinal) ? throw CreateUnsupported() : regex;
    }

    /// <summary>As in Go, a reference takes the longest possible name, and an unknown group is empty.</summary>
    private static string Expand(string template, Match match) =>
        ReferenceRegex()
            .Replace(
                template,
                reference =>
                    reference.Groups["name"].Value switch
                    {
                        "" => "$",
                        var name when int.TryParse(name, out var number) => match.Groups[number].Value,
                        var name => match.Groups[name].Value,
                    }
            );

    private static AlertRoutingException CreateUndecided() => new("alert relabeling depends on labels that only a firing alert has");

    private static AlertRoutingException CreateUnsupported() => new("the preview cannot evaluate an alert relabeling rule");

    [GeneratedRegex(@"\$(?:\$|(?<name>\w+)|\{(?<name>\w+)\})")]
    private static partial Regex ReferenceRegex();
}
