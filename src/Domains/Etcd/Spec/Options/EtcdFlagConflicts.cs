namespace GitOpsOperator.Domains.Etcd.Spec.Options;

/// <summary>Detects flags that are valid individually but that etcd rejects in combination.</summary>
internal static class EtcdFlagConflicts
{
    private const string CheckpointFlag = "experimental-enable-lease-checkpoint";
    private const string PersistFlag = "experimental-enable-lease-checkpoint-persist";
    private const string CheckpointGate = "LeaseCheckpoint";
    private const string PersistGate = "LeaseCheckpointPersist";

    /// <summary>The gate that enables all alpha features, including both lease checkpoint gates.</summary>
    private const string AllAlphaGate = "AllAlpha";

    private const string EnableV2Flag = "enable-v2";
    private const string V2DeprecationFlag = "v2-deprecation";
    private const string MinTlsFlag = "tls-min-version";
    private const string MaxTlsFlag = "tls-max-version";

    public static IEnumerable<FlagConflict> FindConflicts(IReadOnlyDictionary<string, string> flags, EtcdVersion version)
    {
        var duplicates = flags.Keys.Select(flag => FindDuplicateSetting(flags, flag, version));
        FlagConflict?[] featureConflicts = [FindCheckpointConflict(flags, version), FindV2Conflict(flags, version)];
        return duplicates.Concat(featureConflicts).OfType<FlagConflict>().Concat(FindTls13Conflicts(flags, version));
    }

    /// <summary>
    /// Returns the flags that conflict with <c>tls-min-version: TLS1.3</c>. The cipher suites of TLS 1.3 are not configurable.
    /// </summary>
    private static IEnumerable<FlagConflict> FindTls13Conflicts(IReadOnlyDictionary<string, string> flags, EtcdVersion version)
    {
        if (!EtcdFlags.Supports(version, MinTlsFlag) || flags.GetValueOrDefault(MinTlsFlag) != "TLS1.3")
        {
            yield break;
        }

        if (flags.GetValueOrDefault(EtcdCipherSuites.Flag) is { Length: > 0 })
        {
            yield return new(EtcdCipherSuites.Flag, $"cannot be combined with {MinTlsFlag}: TLS1.3", "Remove this flag");
        }

        if (flags.GetValueOrDefault(MaxTlsFlag) == "TLS1.2")
        {
            yield return new(MaxTlsFlag, $"is lower than {MinTlsFlag}", "Remove this flag");
        }
    }

    /// <summary>Detects a setting that is specified twice. etcd 3.6 accepts some settings under both an old and a new name.</summary>
    private static FlagConflict? FindDuplicateSetting(IReadOnlyDictionary<string, string> flags, string flag, EtcdVersion version)
    {
        var isExperimental = flag.StartsWith(EtcdFlags.Experimental, StringComparison.Ordinal);
        if (!isExperimental || !EtcdFlags.Supports(version, flag))
        {
            return null;
        }

        var stableName = EtcdFlags.GetAlternateName(flag);
        if (flags.ContainsKey(stableName) && EtcdFlags.Supports(version, stableName))
        {
            return new(flag, $"duplicates the {stableName} flag", "Remove this flag");
        }

        var gate = EtcdFeatureGates.FindGateNameForFlag(flag);
        var isGateSet = gate is not null && EtcdFlags.Supports(version, EtcdFeatureGates.Flag) && FindGateState(flags, gate) is not null;
        return isGateSet ? new(flag, $"duplicates the {gate} feature gate", "Remove this flag") : null;
    }

    private static FlagConflict? FindCheckpointConflict(IReadOnlyDictionary<string, string> flags, EtcdVersion version)
    {
        var persistsWithoutCheckpoints =
            IsEnabledByFlagOrGate(flags, PersistFlag, PersistGate, version)
            && !IsEnabledByFlagOrGate(flags, CheckpointFlag, CheckpointGate, version);
        if (!persistsWithoutCheckpoints)
        {
            return null;
        }

        var usesFeatureGates = EtcdFlags.Supports(version, EtcdFeatureGates.Flag) && flags.ContainsKey(EtcdFeatureGates.Flag);
        return usesFeatureGates
            ? new(EtcdFeatureGates.Flag, $"enables {PersistGate} without {CheckpointGate}", $"Add {CheckpointGate}=true")
            : new(PersistFlag, $"requires {CheckpointFlag}", $"Add {CheckpointFlag}: true");
    }

    private static bool IsEnabledByFlagOrGate(
        IReadOnlyDictionary<string, string> flags,
        string flagName,
        string gateName,
        EtcdVersion version
    )
    {
        if (IsFlagEnabled(flags, flagName, version))
        {
            return true;
        }

        var isGateEnabled = FindGateState(flags, gateName) ?? FindGateState(flags, AllAlphaGate);
        return isGateEnabled ?? false;
    }

    private static bool? FindGateState(IReadOnlyDictionary<string, string> flags, string gate) =>
        flags.TryGetValue(EtcdFeatureGates.Flag, out var gates) ? EtcdFeatureGates.FindGateState(gates, gate) : null;

    private static bool IsFlagEnabled(IReadOnlyDictionary<string, string> flags, string name, EtcdVersion version) =>
        EtcdFlags.Supports(version, name) && flags.TryGetValue(name, out var value) && EtcdFlagValueValidator.IsTrue(value);

    /// <summary>
    /// Detects a conflict between <c>enable-v2</c> and <c>v2-deprecation</c>. etcd 3.5 serves the v2 API only if <c>v2-deprecation</c> is
    /// <c>not-yet</c>.
    /// </summary>
    private static FlagConflict? FindV2Conflict(IReadOnlyDictionary<string, string> flags, EtcdVersion version)
    {
        var deprecationStage = flags.GetValueOrDefault(V2DeprecationFlag, "not-yet");
        var hasConflict =
            IsFlagEnabled(flags, EnableV2Flag, version) && EtcdFlags.Supports(version, V2DeprecationFlag) && deprecationStage != "not-yet";
        return hasConflict
            ? new(EnableV2Flag, $"cannot be combined with {V2DeprecationFlag}: {deprecationStage}", "Remove this flag")
            : null;
    }
}

/// <param name="Flag">The flag in the conflicting pair that should be removed from the manifest.</param>
internal sealed record FlagConflict(string Flag, string Reason, string Advice);
