namespace GitOpsOperator.Domains.Etcd.Spec.Options;

/// <summary>
/// The names that each etcd release accepts in the <c>feature-gates</c> flag. etcd fails to start with any other name. The list is based on
/// server/features/etcd_features.go in etcd-io/etcd v3.6.14 and v3.7.1.
/// </summary>
internal static class EtcdFeatureGates
{
    public const string Flag = "feature-gates";

    private static readonly ImmutableArray<FeatureGate> Gates =
    [
        new("AllAlpha", 6),
        new("AllBeta", 6),
        new("CompactHashCheck", 6, "experimental-compact-hash-check-enabled"),
        new("FastLeaseKeepAlive", 7),
        new("InitialCorruptCheck", 6, "experimental-initial-corrupt-check"),
        new("LeaseCheckpoint", 6, "experimental-enable-lease-checkpoint"),
        new("LeaseCheckpointPersist", 6, "experimental-enable-lease-checkpoint-persist"),
        new("PriorityRequest", 7),
        new("SetMemberLocalAddr", 6),
        new("StopGRPCServiceOnDefrag", 6, "experimental-stop-grpc-service-on-defrag"),
        new("TxnModeWriteWithSharedBuffer", 6, "experimental-txn-mode-write-with-shared-buffer"),
    ];

    public static string? FindError(string flagValue, EtcdVersion version)
    {
        foreach (var (name, gateValue) in ParseGates(flagValue))
        {
            if (gateValue is null || !EtcdFlagValueValidator.IsBoolean(gateValue))
            {
                return $"Use {name}=true or {name}=false, and separate multiple feature gates with commas";
            }

            var gate = Gates.FirstOrDefault(gate => gate.Name == name);
            if (gate is null)
            {
                return $"Feature gate {name} does not exist in etcd {version.MinorRelease}. Valid feature gates: "
                    + $"{string.Join(", ", ListSupportedGateNames(version))}";
            }

            if (gate.FirstMinor > version.Minor)
            {
                return $"Feature gate {name} requires etcd 3.{gate.FirstMinor} or later. Remove the feature gate or upgrade etcd";
            }
        }

        return null;
    }

    /// <param name="flagValue">The value of the Boolean flag. Null counts as true.</param>
    public static string? SuggestGateToReplaceFlag(string flag, string? flagValue, EtcdVersion version)
    {
        var replacementGate = Gates.FirstOrDefault(gate => gate.LegacyFlag is not null && IsSameFlag(flag, gate.LegacyFlag));
        if (replacementGate is null || replacementGate.FirstMinor > version.Minor)
        {
            return null;
        }

        var gateValue = flagValue is null || EtcdFlagValueValidator.IsTrue(flagValue) ? "true" : "false";
        return $"{Flag}: {replacementGate.Name}={gateValue}";
    }

    private static bool IsSameFlag(string flag, string legacyFlag) => flag == legacyFlag || flag == EtcdFlags.GetAlternateName(legacyFlag);

    /// <summary>
    /// Suggests the Boolean flags to use instead of <c>feature-gates</c> in an etcd release that does not support feature gates. Returns
    /// null if any of the specified gates has no equivalent flag in that release.
    /// </summary>
    public static string? SuggestLegacyFlags(string flag, string? flagValue, EtcdVersion version)
    {
        if (flag != Flag || flagValue is null)
        {
            return null;
        }

        var suggestions = new List<string>();
        foreach (var (gateName, gateValue) in ParseGates(flagValue))
        {
            var legacyFlag = Gates.FirstOrDefault(gate => gate.Name == gateName)?.LegacyFlag;
            if (legacyFlag is null || gateValue is null || !EtcdFlags.Supports(version, legacyFlag))
            {
                return null;
            }

            suggestions.Add($"{legacyFlag}: {gateValue}");
        }

        return suggestions.Count > 0 ? $"Use {string.Join(", ", suggestions)} instead" : null;
    }

    /// <summary>
    /// Returns true if the <c>feature-gates</c> value enables the gate, false if the value disables the gate, and null if the value omits
    /// the gate.
    /// </summary>
    public static bool? FindGateState(string flagValue, string gateName)
    {
        var lastSetting = ParseGates(flagValue).LastOrDefault(setting => setting.Name == gateName);
        return lastSetting is null ? null : EtcdFlagValueValidator.IsTrue(lastSetting.Value ?? "");
    }

    public static string? FindGateNameForFlag(string flag) =>
        Gates.Where(gate => gate.LegacyFlag == flag).Select(gate => gate.Name).FirstOrDefault();

    private static IEnumerable<string> ListSupportedGateNames(EtcdVersion version) =>
        Gates.Where(gate => gate.FirstMinor <= version.Minor).Select(gate => gate.Name);

    /// <summary>
    /// Splits a <c>feature-gates</c> value into gate names and states in the same way as etcd (pkg/featuregate/feature_gate.go).
    /// </summary>
    public static IEnumerable<GateSetting> ParseGates(string flagValue)
    {
        foreach (var assignment in flagValue.Split(',', StringSplitOptions.RemoveEmptyEntries))
        {
            var nameAndValue = assignment.Split('=', 2, StringSplitOptions.TrimEntries);
            yield return new GateSetting(Name: nameAndValue[0], Value: nameAndValue.ElementAtOrDefault(1));
        }
    }

    /// <param name="Value">The text after the equals sign. Null if the setting has no equals sign.</param>
    public sealed record GateSetting(string Name, string? Value);

    /// <param name="FirstMinor">The minor version of etcd 3 that introduced the gate.</param>
    /// <param name="LegacyFlag">The equivalent Boolean flag in releases that predate the gate. Null if no such flag existed.</param>
    private sealed record FeatureGate(string Name, int FirstMinor, string? LegacyFlag = null);
}
