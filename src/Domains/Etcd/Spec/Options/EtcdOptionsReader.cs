using System.Text.RegularExpressions;
using GitOpsOperator.Specs.Findings;
using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Etcd.Spec.Options;

internal static partial class EtcdOptionsReader
{
    private const int MaxValueLength = 1024;

    /// <summary>etcd's own defaults for the heartbeat interval and the election timeout, in milliseconds.</summary>
    private const int DefaultHeartbeatMilliseconds = 100;
    private const int DefaultElectionTimeoutMilliseconds = 1000;

    /// <param name="version">The etcd version, which determines the valid flags. Null if the version is unknown.</param>
    public static EtcdOptions Read(SpecSection spec, EtcdVersion? version)
    {
        if (spec.GetSection("options") is not { } section)
        {
            return EtcdOptions.None;
        }

        var options = new EtcdOptions { QuotaBackendBytes = ReadQuotaBytes(section), AutoCompaction = ReadCompaction(section) };
        foreach (var numericOption in EtcdOptions.NumericOptions)
        {
            options = numericOption.WithValue(options, section[numericOption.Name].WholeNumber);
        }

        options = options with { ExtraFlags = ReadExtraFlags(section, version) };
        ValidateElectionTimeout(section, options);
        return options;
    }

    private static long? ReadQuotaBytes(SpecSection options) =>
        options.GetQuantity("quotaBackendBytes") is { } quota && quota.Units <= long.MaxValue ? (long)quota.Units : null;

    private static void ValidateElectionTimeout(SpecSection section, EtcdOptions options)
    {
        var heartbeatInterval = options.HeartbeatInterval ?? DefaultHeartbeatMilliseconds;
        var electionTimeout = options.ElectionTimeout ?? DefaultElectionTimeoutMilliseconds;
        if (electionTimeout >= EtcdOptions.HeartbeatsPerElection * heartbeatInterval)
        {
            return;
        }

        var fieldName = options.ElectionTimeout is null ? "heartbeatInterval" : "electionTimeout";
        section.AddError(
            fieldName,
            $"the election timeout ({electionTimeout} ms) must be at least {EtcdOptions.HeartbeatsPerElection} times the "
                + $"heartbeat interval ({heartbeatInterval} ms), or etcd fails to start. Increase electionTimeout",
            EtcdValidationRules.OptionValue
        );
    }

    private static EtcdAutoCompaction? ReadCompaction(SpecSection options)
    {
        if (options.GetSection("autoCompaction") is not { } compaction)
        {
            return null;
        }

        var mode = compaction["mode"].Text;
        var retention = compaction["retention"].Text;
        if (mode is not null && retention is not null && IsValidCompaction(mode, retention))
        {
            return new(mode, retention);
        }

        var invalidFieldName = mode is "revision" or "periodic" ? "retention" : "mode";
        compaction.AddError(
            invalidFieldName,
            $"invalid compaction setting: {options.GetAdvice("autoCompaction")}",
            EtcdValidationRules.OptionValue
        );
        return null;
    }

    private static bool IsValidCompaction(string mode, string retention) =>
        mode switch
        {
            "revision" => RevisionsRegex().IsMatch(retention),
            "periodic" => DurationRegex().IsMatch(retention),
            _ => false,
        };

    private static ImmutableSortedDictionary<string, string> ReadExtraFlags(SpecSection options, EtcdVersion? version)
    {
        var extraFlags = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        if (options.GetEntries("extraFlags") is not { } flagsSection)
        {
            return extraFlags.ToImmutable();
        }

        foreach (var (key, valueNode) in flagsSection.Mapping.Entries)
        {
            if (ValidateFlagName(options, flagsSection, key) && ReadFlagValue(flagsSection, key.Text, valueNode, version) is { } value)
            {
                extraFlags[key.Text] = value;
            }
        }

        if (version is not null)
        {
            ReportFlagConflicts(flagsSection, extraFlags, version.Value);
        }

        return extraFlags.ToImmutable();
    }

    /// <summary>Reports a malformed or reserved name. Returns true if the name is allowed.</summary>
    private static bool ValidateFlagName(SpecSection options, Fields flagsSection, YamlScalar key)
    {
        var path = flagsSection.GetPath(key.Text);
        if (!FlagNameRegex().IsMatch(key.Text))
        {
            var message = $"invalid flag name {DisplayText.Quote(key.Text)}: {options.GetAdvice("extraFlags")}";
            flagsSection.Findings.AddError(key.Location, path, message, EtcdValidationRules.OptionValue);
            return false;
        }

        if (EtcdOwnedFlags.FindAdviceIfReserved(key.Text) is { } advice)
        {
            flagsSection.Findings.AddError(key.Location, path, $"cannot set this flag: {advice}", EtcdValidationRules.OwnedFlag);
            return false;
        }

        return true;
    }

    private static string? ReadFlagValue(Fields flagsSection, string name, YamlNode valueNode, EtcdVersion? version)
    {
        if (valueNode is not YamlScalar { Type: not ScalarType.Null } value || !IsShortLine(value.Text))
        {
            var message = $"invalid flag value. Specify a single line of at most {MaxValueLength} characters";
            flagsSection.Findings.AddError(valueNode.Location, flagsSection.GetPath(name), message, EtcdValidationRules.OptionValue);
            return null;
        }

        // A missing version has already been reported as an error.
        if (version is not null)
        {
            ValidateFlagForVersion(flagsSection, name, value, version.Value);
        }

        return value.Text;
    }

    private static void ReportFlagConflicts(
        Fields flagsSection,
        ImmutableSortedDictionary<string, string>.Builder flags,
        EtcdVersion version
    )
    {
        foreach (var conflict in EtcdFlagConflicts.FindConflicts(flags, version))
        {
            var message = $"etcd would fail to start, because this flag {conflict.Reason}. {conflict.Advice}";
            flagsSection.AddError(conflict.Flag, message, EtcdValidationRules.EtcdFlag);
        }
    }

    private static bool IsShortLine(string text) => text.Length <= MaxValueLength && !text.Any(char.IsControl);

    /// <summary>
    /// Returns a hint for an unknown field in <c>spec.options</c>. The field may be an etcd flag, because other operators accept flags as
    /// fields.
    /// </summary>
    public static string? FindFlagHint(string field)
    {
        var flag = ToFlagName(field);
        var looksLikeFlag = FlagNameRegex().IsMatch(flag) && flag.Contains('-', StringComparison.Ordinal);
        if (!looksLikeFlag)
        {
            return EtcdForeignFieldNames.FindFieldHint(field);
        }

        return EtcdOwnedFlags.FindAdviceIfReserved(flag) ?? $"use extraFlags: {{{flag}: …}} to set an etcd flag";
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

    private static void ValidateFlagForVersion(Fields flagsSection, string name, YamlScalar value, EtcdVersion version)
    {
        if (EtcdReleases.Find(version) is not { } release)
        {
            // The unknown version has already been reported as an error.
            return;
        }

        var error = EtcdFlags.FindUnsupportedFlagError(name, version, value.Text);
        var advice = EtcdFlagValueValidator.FindError(name, value.Text, version);
        var uncertainError = error ?? (EtcdFlagValueValidator.MayGainValues(name) ? advice : null);
        if (version > release.Latest && uncertainError is not null)
        {
            flagsSection.Warn(
                name,
                $"cannot check this flag or its value, because etcd {version} is newer than the operator's list of flags. etcd "
                    + $"{release.Latest} would fail to start with it. {uncertainError}",
                EtcdValidationRules.EtcdFlag
            );
        }
        else if (error is not null)
        {
            var location = flagsSection.GetLocation(name);
            flagsSection.Findings.Add(FindingSeverity.Error, location, flagsSection.GetPath(name), error, EtcdValidationRules.EtcdFlag);
        }
        else if (advice is not null)
        {
            flagsSection.AddError(
                name,
                $"etcd would fail to start with the value {DisplayText.Quote(value.Text)}. {advice}",
                EtcdValidationRules.EtcdFlag
            );
        }
        else if (EtcdFlagValueValidator.FindWarning(name, value.Text) is { } warning)
        {
            flagsSection.Warn(name, warning, EtcdValidationRules.EtcdFlag);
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
