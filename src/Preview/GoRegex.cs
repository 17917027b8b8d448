using System.Collections.Concurrent;
using System.Text.RegularExpressions;

namespace GitOpsOperator.Preview;

/// <summary>Evaluates the patterns of Prometheus and Alertmanager, which must match a whole value.</summary>
public static class GoRegex
{
    private const int MaxCachedPatterns = 2000;

    private static readonly ConcurrentDictionary<string, Regex?> RegexesByPattern = [];

    /// <summary>Returns null if .NET cannot evaluate the pattern as Go does.</summary>
    public static Match? Match(string pattern, string value)
    {
        try
        {
            return RegexesByPattern.GetOrAdd(pattern, Compile)?.Match(value);
        }
        catch (Exception error) when (error is ArgumentException or RegexMatchTimeoutException)
        {
            // Go accepts some patterns that .NET rejects, and never backtracks. Such a pattern must not cost time again.
            RegexesByPattern[pattern] = null;
            return null;
        }
    }

    /// <summary>.NET has no POSIX classes, and numbers named groups after the other groups.</summary>
    private static Regex? Compile(string pattern)
    {
        if (RegexesByPattern.Count > MaxCachedPatterns)
        {
            RegexesByPattern.Clear();
        }

        var dotNetPattern = pattern.Replace("(?P<", "(?<", StringComparison.Ordinal);
        var regex = new Regex($@"\A(?s:{dotNetPattern})\z", RegexOptions.None, matchTimeout: TimeSpan.FromSeconds(1));
        var mixesGroupKinds = regex.GetGroupNames()[1..].DistinctBy(name => char.IsAsciiDigit(name[0])).Count() > 1;
        return mixesGroupKinds || pattern.Contains("[:", StringComparison.Ordinal) ? null : regex;
    }
}
