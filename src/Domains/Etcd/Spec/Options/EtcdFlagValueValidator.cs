using System.Text.RegularExpressions;

namespace GitOpsOperator.Domains.Etcd.Spec.Options;

/// <summary>Validates the values of etcd flags. etcd fails to start if a value is invalid.</summary>
internal static partial class EtcdFlagValueValidator
{
    private const string V2Deprecation = "v2-deprecation";
    private const string LogLevel = "log-level";

    /// <summary>
    /// The flags that accept a fixed set of values. Values are case-sensitive, except for log levels, which etcd parses with the zap
    /// library.
    /// </summary>
    private static readonly ImmutableDictionary<string, ImmutableArray<string>> AllowedValuesByFlag = new Dictionary<
        string,
        ImmutableArray<string>
    >
    {
        ["log-format"] = ["json", "console"],
        [LogLevel] = ["debug", "info", "warn", "error", "dpanic", "panic", "fatal"],
        ["tls-min-version"] = ["TLS1.2", "TLS1.3"],
        ["tls-max-version"] = ["TLS1.2", "TLS1.3"],
    }.ToImmutableDictionary();

    /// <summary>
    /// Checks a flag's value for an etcd release. If the release rejects the value, returns a description of the valid values. Returns null
    /// if the value is valid or the flag is unknown.
    /// </summary>
    public static string? FindError(string flagName, string value, EtcdVersion version) =>
        flagName switch
        {
            EtcdFeatureGates.Flag => EtcdFeatureGates.FindError(value, version),
            V2Deprecation => FindChoiceError(ListDeprecationStages(version), value),
            "compact-hash-check-time" or "experimental-compact-hash-check-time" when IsZeroDuration(value) =>
                "Specify a duration greater than 0, such as 1m",
            _ => FindChoiceOrTypeError(flagName, value),
        };

    /// <summary>Patch releases add flags, feature gates and deprecation stages. They do not change the values of other flags.</summary>
    public static bool MayGainValues(string flagName) => flagName is EtcdFeatureGates.Flag or V2Deprecation;

    private static string? FindChoiceOrTypeError(string flagName, string value)
    {
        if (!AllowedValuesByFlag.TryGetValue(flagName, out var choices))
        {
            return FindTypeError(EtcdFlags.FindType(flagName), value);
        }

        if (value.Length == 0)
        {
            return null;
        }

        var isLogLevelInAnyCase = flagName == LogLevel && choices.Contains(value, StringComparer.OrdinalIgnoreCase);
        return isLogLevelInAnyCase ? null : FindChoiceError(choices, value);
    }

    public static string? FindWarning(string flagName, string value) =>
        flagName switch
        {
            "enable-v2" when IsTrue(value) => "data written through the v2 API prevents etcd 3.6 from starting "
                + "(https://etcd.io/docs/v3.6/upgrades/upgrade_3_6/). Remove this flag after all clients have moved to the v3 API",
            EtcdCipherSuites.Flag => EtcdCipherSuites.FindWarning(value),
            _ => null,
        };

    /// <summary>Returns whether Go's strconv.ParseBool accepts the value.</summary>
    public static bool IsBoolean(string value) => BooleanRegex().IsMatch(value);

    /// <summary>Returns whether Go's strconv.ParseBool parses the value as true.</summary>
    public static bool IsTrue(string value) => value is "1" or "t" or "T" or "true" or "TRUE" or "True";

    private static string? FindTypeError(string? type, string value) =>
        type switch
        {
            "boolean" when !IsBoolean(value) => "Specify true or false",
            "count" when !uint.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out _) => "Specify a non-negative integer",
            "integer" when !long.TryParse(value, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out _) =>
                "Specify an integer",
            "duration" when !DurationRegex().IsMatch(value) => "Specify a duration such as 500ms or 5m",
            _ => null,
        };

    /// <summary>Returns the values of <c>v2-deprecation</c> that the release accepts (server/etcdmain/config.go).</summary>
    private static ImmutableArray<string> ListDeprecationStages(EtcdVersion version)
    {
        ImmutableArray<string> stages = ["write-only", "write-only-drop-data", "gone"];
        if (version.Minor < 6)
        {
            stages = stages.Insert(0, "not-yet");
        }

        return SupportsSkipCheckStage(version) ? stages.Add("write-only-skip-check") : stages;
    }

    private static bool SupportsSkipCheckStage(EtcdVersion version) =>
        version.Minor switch
        {
            5 => version >= new EtcdVersion(3, 5, 32),
            6 => version >= new EtcdVersion(3, 6, 13),
            var minor => minor > 6,
        };

    private static string? FindChoiceError(ImmutableArray<string> choices, string value) =>
        choices.Contains(value) ? null : $"Valid values: {string.Join(", ", choices)}";

    private static bool IsZeroDuration(string value) => DurationRegex().IsMatch(value) && !value.Any(digit => digit is >= '1' and <= '9');

    [GeneratedRegex(@"\A(?:1|0|t|f|T|F|true|false|TRUE|FALSE|True|False)\z", RegexOptions.CultureInvariant)]
    private static partial Regex BooleanRegex();

    /// <summary>Matches a duration in the format of Go's time.ParseDuration.</summary>
    [GeneratedRegex(@"\A-?(?:0|(?:[0-9]+(?:\.[0-9]*)?(?:ns|us|µs|ms|s|m|h))+)\z", RegexOptions.CultureInvariant)]
    private static partial Regex DurationRegex();
}
