namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>Detects flags that are valid individually but that etcd rejects in combination.</summary>
internal static class EtcdFlagConflicts
{
    private const string CheckpointSwitch = "experimental-enable-lease-checkpoint";
    private const string PersistSwitch = "experimental-enable-lease-checkpoint-persist";
    private const string Checkpoint = "LeaseCheckpoint";
    private const string Persist = "LeaseCheckpointPersist";

    /// <summary>The gate that enables all alpha features, including both lease checkpoint gates.</summary>
    private const string AllAlpha = "AllAlpha";

    private const string EnableV2 = "enable-v2";
    private const string Deprecation = "v2-deprecation";
    private const string MinTls = "tls-min-version";
    private const string MaxTls = "tls-max-version";

    public static IEnumerable<FlagConflict> FindConflicts(IReadOnlyDictionary<string, string> flags, EtcdVersion version) =>
        flags
            .Keys.Select(flag => FindDuplicateSetting(flags, flag, version))
            .Concat([FindCheckpointConflict(flags, version), FindV2Conflict(flags, version)])
            .OfType<FlagConflict>()
            .Concat(FindTls13Conflicts(flags, version));

    /// <summary>
    /// Returns the flags that conflict with <c>tls-min-version: TLS1.3</c>. The cipher suites of TLS 1.3 are not configurable.
    /// </summary>
    private static IEnumerable<FlagConflict> FindTls13Conflicts(IReadOnlyDictionary<string, string> flags, EtcdVersion version)
    {
        if (!EtcdFlags.Supports(version, MinTls) || flags.GetValueOrDefault(MinTls) != "TLS1.3")
        {
            yield break;
        }

        if (flags.GetValueOrDefault(EtcdCipherSuites.Flag) is { Length: > 0 })
        {
            yield return new(EtcdCipherSuites.Flag, $"cannot be combined with {MinTls}: TLS1.3", "Remove this flag");
        }

        if (flags.GetValueOrDefault(MaxTls) == "TLS1.2")
        {
            yield return new(MaxTls, $"is lower than {MinTls}", "Remove this flag");
        }
    }

    /// <summary>Detects a setting that is specified twice. etcd 3.6 accepts some settings under both an old and a new name.</summary>
    private static FlagConflict? FindDuplicateSetting(IReadOnlyDictionary<string, string> flags, string flag, EtcdVersion version)
    {
        var alternateName = EtcdFlags.GetAlternateName(flag);
        var isStableName = flag.Length < alternateName.Length;
        if (!EtcdFlags.Supports(version, flag) || isStableName)
        {
            return null;
        }

        if (flags.ContainsKey(alternateName) && EtcdFlags.Supports(version, alternateName))
        {
            return new(flag, $"duplicates the {alternateName} flag", "Remove this flag");
        }

        var gate = EtcdFeatureGates.FindByFlag(flag);
        var isGateSet = gate is not null && EtcdFlags.Supports(version, EtcdFeatureGates.Flag) && FindGateState(flags, gate) is not null;
        return isGateSet ? new(flag, $"duplicates the {gate} feature gate", "Remove this flag") : null;
    }

    private static FlagConflict? FindCheckpointConflict(IReadOnlyDictionary<string, string> flags, EtcdVersion version)
    {
        if (!IsEnabled(flags, PersistSwitch, Persist, version) || IsEnabled(flags, CheckpointSwitch, Checkpoint, version))
        {
            return null;
        }

        return EtcdFlags.Supports(version, EtcdFeatureGates.Flag) && flags.ContainsKey(EtcdFeatureGates.Flag)
            ? new(EtcdFeatureGates.Flag, $"enables {Persist} without {Checkpoint}", $"Add {Checkpoint}=true")
            : new(PersistSwitch, $"requires {CheckpointSwitch}", $"Add {CheckpointSwitch}: true");
    }

    private static bool IsEnabled(IReadOnlyDictionary<string, string> flags, string name, string gate, EtcdVersion version) =>
        IsEnabled(flags, name, version) || (FindGateState(flags, gate) ?? FindGateState(flags, AllAlpha) ?? false);

    private static bool? FindGateState(IReadOnlyDictionary<string, string> flags, string gate) =>
        flags.TryGetValue(EtcdFeatureGates.Flag, out var gates) ? EtcdFeatureGates.IsEnabled(gates, gate) : null;

    private static bool IsEnabled(IReadOnlyDictionary<string, string> flags, string name, EtcdVersion version) =>
        EtcdFlags.Supports(version, name) && flags.TryGetValue(name, out var value) && EtcdFlagValueValidator.IsTrue(value);

    /// <summary>
    /// Detects a conflict between <c>enable-v2</c> and <c>v2-deprecation</c>. etcd 3.5 serves the v2 API only if <c>v2-deprecation</c> is
    /// <c>not-yet</c>.
    /// </summary>
    private static FlagConflict? FindV2Conflict(IReadOnlyDictionary<string, string> flags, EtcdVersion version)
    {
        var stage = flags.GetValueOrDefault(Deprecation, "not-yet");
        var conflicts = IsEnabled(flags, EnableV2, version) && EtcdFlags.Supports(version, Deprecation) && stage != "not-yet";
        return conflicts ? new(EnableV2, $"cannot be combined with {Deprecation}: {stage}", "Remove this flag") : null;
    }
}

/// <param name="Flag">The flag in the conflicting pair that should be removed from the manifest.</param>
internal sealed record FlagConflict(string Flag, string Reason, string Advice);
