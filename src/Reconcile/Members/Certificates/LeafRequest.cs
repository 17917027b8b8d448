using System.Net;

namespace GitOpsOperator.Reconcile.Members.Certificates;

/// <param name="CommonName">The user name of the certificate's holder. Empty if the holder is not a user.</param>
/// <param name="Names">The DNS names and IP addresses of the server. Empty for a client-only certificate.</param>
public sealed record LeafRequest(string CommonName, ImmutableArray<string> Names)
{
    /// <summary>
    /// Additional subject alternative names to include in every new certificate. Certificates from earlier operator releases may lack these
    /// names. The operator keeps such a certificate until its regular renewal.
    /// </summary>
    public ImmutableArray<string> OptionalNames { get; init; } = [];

    /// <summary>The organizational unit, or null. A certificate without names needs one, because RFC 5280 requires a subject.</summary>
    public string? Unit { get; init; }

    public string AllNames => JoinNames(Names.Concat(OptionalNames));

    /// <summary>
    /// Returns whether a certificate with the given names satisfies this request. The names use the format of <see cref="AllNames"/>.
    /// </summary>
    public bool IsMetBy(string commaSeparatedNames)
    {
        var actualNames = commaSeparatedNames.Split(',', StringSplitOptions.RemoveEmptyEntries);
        var hasAllRequiredNames = Names.All(actualNames.Contains);
        var hasOnlyRequestedNames = actualNames.All(name => Names.Contains(name) || OptionalNames.Contains(name));
        return hasAllRequiredNames && hasOnlyRequestedNames;
    }

    /// <summary>Returns whether a client that connects to a name accepts a certificate with the given comma-separated names.</summary>
    public static bool CoversName(string certificateNames, string name) =>
        certificateNames.Split(',').Any(pattern => pattern == name || MatchesWildcard(pattern, name));

    /// <summary>A wildcard matches one label (RFC 6125, 6.4.3), and never an IP address.</summary>
    private static bool MatchesWildcard(string pattern, string name) =>
        pattern.StartsWith("*.", StringComparison.Ordinal) && name[(name.IndexOf('.') + 1)..] == pattern[2..] && !IPAddress.IsValid(name);

    public static string JoinNames(IEnumerable<string> names) => string.Join(',', names.Distinct().Order(StringComparer.Ordinal));
}
