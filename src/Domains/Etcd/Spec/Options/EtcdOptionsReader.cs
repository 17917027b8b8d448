using System.Text.RegularExpressions;
using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Etcd.Spec;

internal static partial class EtcdOptionsReader
{
    private const int MaxValueLength = 1024;

    /// <summary>etcd's own defaults for the heartbeat interval and the election timeout, in milliseconds.</summary>
    private const int DefaultHeartbeat = 100;
    private const int DefaultElection = 1000;

    /// <param name="version">The etcd version, which determines the valid flags. Null if the version is unknown.</param>
    public static EtcdOptions Read(SpecSection spec, EtcdVersion? version)
    {
        if (spec.GetSection("options") is not { } options)
        {
            return EtcdOptions.None;
        }

        var quota = options.GetQuantity("quotaBackendBytes");
        var parsed = new EtcdOptions
        {
            QuotaBackendBytes = quota is { } bytes && bytes.Units <= long.MaxValue ? (long)bytes.Units : null,
            AutoCompaction = ReadCompaction(options),
        };
        parsed = EtcdOptions.Numbers.Aggregate(parsed, (result, option) => option.WithValue(result, options[option.Name].WholeNumber));
        parsed = parsed with { ExtraFlags = ReadFlags(options, version) };
        var heartbeat = parsed.HeartbeatInterval ?? DefaultHeartbeat;
        var election = parsed.ElectionTimeout ?? DefaultElection;
        if (election < EtcdOptions.HeartbeatsPerElection * heartbeat)
        {
            options.AddError(
                parsed.ElectionTimeout is null ? "heartbeatInterval" : "electionTimeout",
                $"the election timeout ({election} ms) must be at least {EtcdOptions.HeartbeatsPerElection} times the "
                    + $"heartbeat interval ({heartbeat} ms), or etcd fails to start. Increase electionTimeout",
                EtcdValidationRules.OptionValue
            );
        }

        return parsed;
    }

    private static EtcdAutoCompaction? ReadCompaction(SpecSection options)
    {
        if (options.GetSection("autoCompaction") is not { } compaction)
        {
            return null;
        }

        var mode = compaction["mode"].Text;
        var retention = compaction["retention"].Text;
        var isValid = mode switch
        {
            "revision" => retention is not null && RevisionsRegex().IsMatch(retention),
            "periodic" => retention is not null && DurationRegex().IsMatch(retention),
            _ => false,
        };
        if (isValid)
        {
            return new(mode!, retention!);
        }

        compaction.AddError(
            mode is "revision" or "periodic" ? "retention" : "mode",
            $"invalid compaction setting: {options.GetAdvice("autoCompaction")}",
            EtcdValidationRules.OptionValue
        );
        return null;
    }

    private static ImmutableSortedDictionary<string, string> ReadFlags(SpecSection options, EtcdVersion? version)
    {
        var extraFlags = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        if (options.GetEntries("extraFlags") is not { } flags)
        {
            return extraFlags.ToImmutable();
        }

        foreach (var entry in flags.Mapping.Entries)
        {
            var name = entry.Key.Text;
            var path = flags.GetPath(name);
            if (!FlagNameRegex().IsMatch(name))
            {
                var message = $"invalid flag name {DisplayText.Quote(name)}: {options.GetAdvice("extraFlags")}";
                flags.Findings.AddError(entry.Key.Location, path, message, EtcdValidationRules.OptionValue);
            }
            else if (EtcdOwnedFlags.FindAdvice(name) is { } advice)
            {
                flags.Findings.AddError(entry.Key.Location, path, $"cannot set this flag: {advice}", EtcdValidationRules.OwnedFlag);
            }
            else if (entry.Value is YamlScalar { Type: not ScalarType.Null } value && IsShortLine(value.Text))
            {
                CheckFlag(flags, name, value, version);
                extraFlags[name] = value.Text;
            }
            else
            {
                var message = $"invalid flag value. Specify a single line of at most {MaxValueLength} characters";
                flags.Findings.AddError(entry.Value.Location, path, message, EtcdValidationRules.OptionValue);
            }
        }

        var conflicts = version is { } release ? EtcdFlagConflicts.FindConflicts(extraFlags, release) : [];
        foreach (var conflict in conflicts)
        {
            var message = $"etcd would fail to start, because this flag {conflict.Reason}. {conflict.Advice}";
            flags.AddError(conflict.Flag, message, EtcdValidationRules.EtcdFlag);
        }

        return extraFlags.ToImmutable();
    }

    private static bool IsShortLine(string text) => text.Length <= MaxValueLength && !text.Any(char.IsControl);

    /// <summary>
    /// Returns a hint for an unknown field in <c>spec.options</c>. The field may be an etcd flag, because other operators accept flags as
    /// fields.
    /// </summary>
    public static string? FindFlagHint(string field)
    {
        var flag = ToFlagName(field);
        if (!FlagNameRegex().IsMatch(flag) || !flag.Contains('-', StringComparison.Ordinal))
        {
            return EtcdForeignFieldNames.FindFieldHint(field);
        }

        return EtcdOwnedFlags.FindAdvice(flag) ?? $"use extraFlags: {{{flag}: …}} to set an etcd flag";
    }

    /// <summary>
    /// Converts a command-line argument (<c>--snapshot-count</c>) or environment variable (<c>ETCD_SNAPSHOT_COUNT</c>) to a flag name.
    /// </summary>
    private static string ToFlagName(string field)
    {
        const string Prefix = "ETCD_";
        return field.StartsWith(Prefix, StringComparison.Ordinal)
            ? field[Prefix.Length..].ToLowerInvariant().Replace('_', '-')
            : field.TrimStart('-').Replace('_', '-');
    }

    private static void CheckFlag(Fields flags, string name, YamlScalar value, EtcdVersion? version)
    {
        if (version is not { } release || EtcdReleases.Find(release) is not { } knownRelease)
        {
            // The missing or unknown version has already been reported as an error.
            return;
        }

        if (EtcdFlags.FindError(name, release, value.Text) is { } error)
        {
            // Report a warning instead of an error if the etcd patch version is newer than any that the operator knows, because that
            // version may have added the flag.
            var severity = release > knownRelease.Latest ? FindingSeverity.Warning : FindingSeverity.Error;
            flags.Findings.Add(severity, flags.GetLocation(name), flags.GetPath(name), error, EtcdValidationRules.EtcdFlag);
        }
        else if (EtcdFlagValueValidator.FindError(name, value.Text, release) is { } advice)
        {
            flags.AddError(
                name,
                $"etcd would fail to start with the value {DisplayText.Quote(value.Text)}. {advice}",
                EtcdValidationRules.EtcdFlag
            );
        }
        else if (EtcdFlagValueValidator.FindWarning(name, value.Text) is { } warning)
        {
            flags.Warn(name, warning, EtcdValidationRules.EtcdFlag);
        }
    }

    [GeneratedRegex(@"\A[a-z][a-z0-9]*(?:-[a-z0-9]+)*\z", RegexOptions.CultureInvariant)]
    private static partial Regex FlagNameRegex();

    [GeneratedRegex(@"\A(?:0|[1-9][0-9]{0,17})\z", RegexOptions.CultureInvariant)]
    private static partial Regex RevisionsRegex();

    /// <summary>Matches a retention period. etcd interprets a number without a unit as hours.</summary>
    [GeneratedRegex(@"\A(?:0|[1-9][0-9]{0,8})(?:ms|s|m|h)?\z", RegexOptions.CultureInvariant)]
    private static partial Regex DurationRegex();
}
