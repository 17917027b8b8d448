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

    private const string FormerApi = "enable-v2";
    private const string Deprecation = "v2-deprecation";
    private const string MinTls = "tls-min-version";
    private const string MaxTls = "tls-max-version";

    /// <summary>Returns the flags that conflict with another flag in the given release.</summary>
    public static IEnumerable<FlagConflict> Conflicts(IReadOnlyDictionary<string, string> flags, EtcdVersion version) =>
        flags
            .Keys.Select(flag => FindDuplicateSetting(flags, flag, version))
            .Concat([WithoutCheckpoint(flags, version), WithoutStore(flags, version)])
            .OfType<FlagConflict>()
            .Concat(BesideNewestTls(flags, version));

    /// <summary>
    /// Returns the flags that conflict with <c>tls-min-version: TLS1.3</c>. The cipher suites of TLS 1.3 are not configurable.
    /// </summary>
    private static IEnumerable<FlagConflict> BesideNewestTls(IReadOnlyDictionary<string, string> flags, EtcdVersion version)
    {
        if (!EtcdFlags.Has(version, MinTls) || flags.GetValueOrDefault(MinTls) != "TLS1.3")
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
        var other = EtcdFlags.OtherName(flag);
        if (!EtcdFlags.Has(version, flag) || flag.Length < other.Length)
        {
            return null;
        }

        if (flags.ContainsKey(other) && EtcdFlags.Has(version, other))
        {
            return new(flag, $"duplicates the {other} flag", "Remove this flag");
        }

        return
            EtcdFeatureGates.FindByFlag(flag) is { } gate
            && EtcdFlags.Has(version, EtcdFeatureGates.Flag)
            && flags.TryGetValue(EtcdFeatureGates.Flag, out var gates)
            && EtcdFeatureGates.IsOn(gates, gate) is not null
            ? new(flag, $"duplicates the {gate} feature gate", "Remove this flag")
            : null;
    }

    private static FlagConflict? WithoutCheckpoint(IReadOnlyDictionary<string, string> flags, EtcdVersion version)
    {
        if (!IsOn(flags, PersistSwitch, Persist, version) || IsOn(flags, CheckpointSwitch, Checkpoint, version))
        {
            return null;
        }

        return EtcdFlags.Has(version, EtcdFeatureGates.Flag) && flags.ContainsKey(EtcdFeatureGates.Flag)
            ? new(EtcdFeatureGates.Flag, $"enables {Persist} without {Checkpoint}", $"Add {Checkpoint}=true")
            : new(PersistSwitch, $"requires {CheckpointSwitch}", $"Add {CheckpointSwitch}: true");
    }

    private static bool IsOn(IReadOnlyDictionary<string, string> flags, string name, string gate, EtcdVersion version) =>
        IsOn(flags, name, version)
        || (
            flags.TryGetValue(EtcdFeatureGates.Flag, out var gates)
            && (EtcdFeatureGates.IsOn(gates, gate) ?? EtcdFeatureGates.IsOn(gates, AllAlpha)) == true
        );

    private static bool IsOn(IReadOnlyDictionary<string, string> flags, string name, EtcdVersion version) =>
        EtcdFlags.Has(version, name) && flags.TryGetValue(name, out var value) && EtcdFlagValueValidator.IsOn(value);

    /// <summary>
    /// Detects a conflict between <c>enable-v2</c> and <c>v2-deprecation</c>. etcd 3.5 serves the v2 API only if <c>v2-deprecation</c> is
    /// <c>not-yet</c>.
    /// </summary>
    private static FlagConflict? WithoutStore(IReadOnlyDictionary<string, string> flags, EtcdVersion version) =>
        IsOn(flags, FormerApi, version)
        && EtcdFlags.Has(version, Deprecation)
        && flags.TryGetValue(Deprecation, out var stage)
        && stage != "not-yet"
            ? new(FormerApi, $"cannot be combined with {Deprecation}: {stage}", "Remove this flag")
            : null;
}

/// <param name="Flag">The flag in the conflicting pair that should be removed from the manifest.</param>
internal sealed record FlagConflict(string Flag, string Reason, string Advice);
