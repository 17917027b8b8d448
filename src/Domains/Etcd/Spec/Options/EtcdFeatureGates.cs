namespace GitOpsOperator.Domains.Etcd.Spec;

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

    public static string? FindError(string value, EtcdVersion version)
    {
        foreach (var (name, state) in ParseGates(value))
        {
            if (state is null || !EtcdFlagValueValidator.IsBoolean(state))
            {
                return $"Use {name}=true or {name}=false, and separate multiple feature gates with commas";
            }

            var gate = Gates.FirstOrDefault(gate => gate.Name == name);
            if (gate is null)
            {
                return $"Feature gate {name} does not exist in etcd {version.MinorRelease}. Valid feature gates: "
                    + $"{string.Join(", ", ListNames(version))}";
            }

            if (gate.FirstMinor > version.Minor)
            {
                return $"Feature gate {name} requires etcd 3.{gate.FirstMinor} or later. Remove the feature gate or upgrade etcd";
            }
        }

        return null;
    }

    /// <param name="value">The value of the Boolean flag. Null counts as true.</param>
    public static string? FindReplacement(string flag, string? value, EtcdVersion version)
    {
        bool IsSameFlag(string legacyFlag) => flag == legacyFlag || flag == EtcdFlags.GetAlternateName(legacyFlag);
        var replacement = Gates.FirstOrDefault(gate => gate.Switch is not null && IsSameFlag(gate.Switch));
        var state = value is null || EtcdFlagValueValidator.IsTrue(value) ? "true" : "false";
        return replacement is not null && replacement.FirstMinor <= version.Minor ? $"{Flag}: {replacement.Name}={state}" : null;
    }

    /// <summary>
    /// Suggests the Boolean flags to use instead of <c>feature-gates</c> in an etcd release that does not support feature gates. Returns
    /// null if any of the specified gates has no equivalent flag in that release.
    /// </summary>
    public static string? SuggestFlags(string flag, string? value, EtcdVersion version)
    {
        if (flag != Flag || value is null)
        {
            return null;
        }

        var switches = ParseGates(value)
            .Select(setting => (Gates.FirstOrDefault(gate => gate.Name == setting.Name)?.Switch, setting.State))
            .ToArray();
        var areAllSupported = switches.All(pair => pair is { Switch: { } name, State: not null } && EtcdFlags.Supports(version, name));
        var suggestions = switches.Select(pair => $"{pair.Switch}: {pair.State}");
        return switches.Length > 0 && areAllSupported ? $"Use {string.Join(", ", suggestions)} instead" : null;
    }

    /// <summary>
    /// Returns true if the <c>feature-gates</c> value enables the gate, false if the value disables the gate, and null if the value omits
    /// the gate.
    /// </summary>
    public static bool? IsEnabled(string value, string gate) =>
        ParseGates(value)
            .Where(setting => setting.Name == gate)
            .Select(setting => (bool?)EtcdFlagValueValidator.IsTrue(setting.State ?? ""))
            .LastOrDefault();

    public static string? FindByFlag(string flag) => Gates.Where(gate => gate.Switch == flag).Select(gate => gate.Name).FirstOrDefault();

    private static IEnumerable<string> ListNames(EtcdVersion version) =>
        Gates.Where(gate => gate.FirstMinor <= version.Minor).Select(gate => gate.Name);

    /// <summary>
    /// Splits a <c>feature-gates</c> value into gate names and states in the same way as etcd (pkg/featuregate/feature_gate.go).
    /// </summary>
    private static IEnumerable<(string Name, string? State)> ParseGates(string value) =>
        value
            .Split(',')
            .Where(part => part.Length > 0)
            .Select(part => part.Split('=', 2, StringSplitOptions.TrimEntries))
            .Select(pair => (pair[0], pair.Length > 1 ? pair[1] : null));

    /// <param name="FirstMinor">The minor version of etcd 3 that introduced the gate.</param>
    /// <param name="Switch">The equivalent Boolean flag in releases that predate the gate. Null if no such flag existed.</param>
    private sealed record FeatureGate(string Name, int FirstMinor, string? Switch = null);
}
