namespace GitOpsOperator.Drift.Cache;

/// <summary>
/// Compares the resource versions of two objects of the same kind. Every known API server uses increasing integers. If either version is
/// not an integer, neither version counts as newer.
/// </summary>
public static class ObjectVersion
{
    public static bool IsNewer(string? version, string? other) => TryParseBoth(version, other, out var left, out var right) && left > right;

    /// <summary>Returns true if the resource version <c>version</c> is equal to or newer than <c>desired</c>.</summary>
    public static bool IsAtLeast(string? version, string? desired) =>
        TryParseBoth(version, desired, out var left, out var right) ? left >= right : version is not null && version == desired;

    private static bool TryParseBoth(string? version, string? other, out ulong left, out ulong right)
    {
        right = 0;
        return ulong.TryParse(version, NumberStyles.None, CultureInfo.InvariantCulture, out left)
            && ulong.TryParse(other, NumberStyles.None, CultureInfo.InvariantCulture, out right);
    }
}
