namespace GitOpsOperator.Drift.Cache;

/// <summary>
/// Compares the resource versions of two objects of the same kind. Every known API server uses increasing integers. If either version is
/// not an integer, neither version counts as newer.
/// </summary>
public static class ObjectVersion
{
    public static bool IsNewer(string? version, string? other) =>
        ParseVersion(version) is { } versionNumber && versionNumber > ParseVersion(other);

    /// <summary>Returns true if the first resource version is equal to or newer than the second.</summary>
    public static bool IsAtLeast(string? version, string? minimumVersion)
    {
        if (ParseVersion(version) is { } versionNumber && ParseVersion(minimumVersion) is { } minimumNumber)
        {
            return versionNumber >= minimumNumber;
        }

        return version is not null && version == minimumVersion;
    }

    private static ulong? ParseVersion(string? version) =>
        ulong.TryParse(version, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
}
