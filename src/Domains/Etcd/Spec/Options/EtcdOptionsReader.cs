using System.Collections.Immutable;
using System.Text.RegularExpressions;
using GitOpsOperator.Specs;
using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>Reads <c>spec.options</c>.</summary>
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
        var read = new EtcdOptions
        {
            QuotaBackendBytes = quota is { } bytes && bytes.Units <= long.MaxValue ? (long)bytes.Units : null,
            AutoCompaction = ReadCompaction(options),
        };
        read = EtcdOptions.Numbers.Aggregate(read, (all, option) => option.With(all, options[option.Name].WholeNumber));
        read = read with { ExtraFlags = ReadFlags(options, version) };
        var heartbeat = read.HeartbeatInterval ?? DefaultHeartbeat;
        var election = read.ElectionTimeout ?? DefaultElection;
        if (election < EtcdOptions.HeartbeatsPerElection * heartbeat)
        {
            options.Error(
                read.ElectionTimeout is null ? "heartbeatInterval" : "electionTimeout",
                $"the election timeout ({election} ms) must be at least {EtcdOptions.HeartbeatsPerElection} times the "
                    + $"heartbeat interval ({heartbeat} ms), or etcd fails to start. Increase electionTimeout",
                EtcdRules.OptionValue
            );
        }

        return read;
    }

    private static EtcdAutoCompaction? ReadCompaction(SpecSection options)
    {
        if (options.GetSection("autoCompaction") is not { } compaction)
        {
            return null;
        }

        var mode = compaction["mode"].Text;
        var retention = compaction["retention"].Text;
        var fits = mode switch
        {
            "revision" => retention is not null && Revisions().IsMatch(retention),
            "periodic" => retention is not null && Duration().IsMatch(retention),
            _ => false,
        };
        if (fits)
        {
            return new(mode!, retention!);
        }

        compaction.Error(
            mode is "revision" or "periodic" ? "retention" : "mode",
            $"invalid compaction setting: {options.GetAdvice("autoCompaction")}",
            EtcdRules.OptionValue
        );
        return null;
    }

    private static ImmutableSortedDictionary<string, string> ReadFlags(SpecSection options, EtcdVersion? version)
    {
        var read = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        if (options.GetEntries("extraFlags") is not { } flags)
        {
            return read.ToImmutable();
        }

        foreach (var entry in flags.Mapping.Entries)
        {
            var name = entry.Key.Text;
            if (!FlagName().IsMatch(name))
            {
                flags.Findings.Error(
                    entry.Key.Location,
                    flags.PathOf(name),
                    $"invalid flag name {DisplayText.Quoted(name)}: {options.GetAdvice("extraFlags")}",
                    EtcdRules.OptionValue
                );
            }
            else if (EtcdOwnedFlags.Instead(name) is { } instead)
            {
                flags.Findings.Error(entry.Key.Location, flags.PathOf(name), $"cannot set this flag: {instead}", EtcdRules.OwnedFlag);
            }
            else if (
                entry.Value is not YamlScalar { Type: not ScalarType.Null } value
                || value.Text.Length > MaxValueLength
                || value.Text.Any(char.IsControl)
            )
            {
                flags.Findings.Error(
                    entry.Value.Location,
                    flags.PathOf(name),
                    $"invalid flag value. Specify a single line of at most {MaxValueLength} characters",
                    EtcdRules.OptionValue
                );
            }
            else
            {
                CheckFlag(flags, name, value, version);
                read[name] = value.Text;
            }
        }

        foreach (var conflict in version is { } release ? EtcdFlagConflicts.Conflicts(read, release) : [])
        {
            flags.Error(
                conflict.Flag,
                $"etcd would fail to start, because this flag {conflict.Reason}. {conflict.Advice}",
                EtcdRules.EtcdFlag
            );
        }

        return read.ToImmutable();
    }

    /// <summary>
    /// Returns a hint for an unknown field in <c>spec.options</c>. The field may be an etcd flag, because other operators accept flags as
    /// fields.
    /// </summary>
    public static string? FlagHere(string field)
    {
        if (FlagOf(field) is var flag && (!FlagName().IsMatch(flag) || !flag.Contains('-', StringComparison.Ordinal)))
        {
            return EtcdForeignFieldNames.FindFieldHint(field);
        }

        return EtcdOwnedFlags.Instead(flag) is { } instead ? instead : $"use extraFlags: {{{flag}: …}} to set an etcd flag";
    }

    /// <summary>
    /// Converts a command-line argument (<c>--snapshot-count</c>) or environment variable (<c>ETCD_SNAPSHOT_COUNT</c>) to a flag name.
    /// </summary>
    private static string FlagOf(string field)
    {
        const string Prefix = "ETCD_";
        return field.StartsWith(Prefix, StringComparison.Ordinal)
            ? field[Prefix.Length..].ToLowerInvariant().Replace('_', '-')
            : field.TrimStart('-').Replace('_', '-');
    }

    private static void CheckFlag(Fields flags, string name, YamlScalar value, EtcdVersion? version)
    {
        if (version is not { } release || EtcdReleases.Find(release) is not { } known)
        {
            // The missing or unknown version has already been reported as an error.
            return;
        }

        if (EtcdFlags.Refusal(name, release, value.Text) is { } refusal)
        {
            // Report a warning instead of an error if the etcd patch version is newer than any that the operator knows, because that
            // version may have added the flag.
            var severity = release > known.Latest ? FindingSeverity.Warning : FindingSeverity.Error;
            flags.Findings.Add(severity, flags.LocationOf(name), flags.PathOf(name), refusal, EtcdRules.EtcdFlag);
        }
        else if (EtcdFlagValueValidator.Refusal(name, value.Text, release) is { } allowed)
        {
            flags.Error(name, $"etcd would fail to start with the value {DisplayText.Quoted(value.Text)}. {allowed}", EtcdRules.EtcdFlag);
        }
        else if (EtcdFlagValueValidator.Caveat(name, value.Text) is { } caveat)
        {
            flags.Warn(name, caveat, EtcdRules.EtcdFlag);
        }
    }

    [GeneratedRegex(@"\A[a-z][a-z0-9]*(?:-[a-z0-9]+)*\z", RegexOptions.CultureInvariant)]
    private static partial Regex FlagName();

    [GeneratedRegex(@"\A(?:0|[1-9][0-9]{0,17})\z", RegexOptions.CultureInvariant)]
    private static partial Regex Revisions();

    /// <summary>Matches a retention period. etcd interprets a number without a unit as hours.</summary>
    [GeneratedRegex(@"\A(?:0|[1-9][0-9]{0,8})(?:ms|s|m|h)?\z", RegexOptions.CultureInvariant)]
    private static partial Regex Duration();
}
