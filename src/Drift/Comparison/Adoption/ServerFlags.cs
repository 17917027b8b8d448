namespace GitOpsOperator.Drift.Comparison.Adoption;

/// <summary>Reads a container's arguments of the form <c>--name=value</c> or <c>--name value</c>.</summary>
public static class ServerFlags
{
    /// <summary>Returns the last value of each flag, by its name without dashes.</summary>
    public static Dictionary<string, string> Parse(IEnumerable<string>? arguments) =>
        JoinValues(arguments ?? [])
            .Where(IsFlag)
            .GroupBy(GetName)
            .ToDictionary(flag => flag.Key, flag => flag.Last().Split('=', 2).ElementAtOrDefault(1) ?? "");

    /// <summary>A user appends a flag that the operator renders elsewhere. Only the order of a repeated flag matters.</summary>
    internal static bool AreReordered(FieldDifference difference)
    {
        if (difference.Path.Field != "args" || difference.Live is not JsonArray)
        {
            return false;
        }

        var (gitFlags, liveFlags) = (List(difference.Git), List(difference.Live));
        return gitFlags.Concat(liveFlags).All(IsFlag)
            && gitFlags.OrderBy(GetName, StringComparer.Ordinal).SequenceEqual(liveFlags.OrderBy(GetName, StringComparer.Ordinal));
    }

    internal static List<string> List(JsonNode? arguments) => JoinValues((arguments as JsonArray ?? []).Select(argument => $"{argument}"));

    private static List<string> JoinValues(IEnumerable<string> arguments)
    {
        List<string> joined = [];
        foreach (var argument in arguments)
        {
            if (joined is [.., var flag] && IsFlag(flag) && !flag.Contains('=', StringComparison.Ordinal) && !argument.StartsWith('-'))
            {
                joined[^1] = $"{flag}={argument}";
            }
            else
            {
                joined.Add(argument);
            }
        }

        return joined;
    }

    private static bool IsFlag(string argument) => argument is ['-', '-', _, ..];

    private static string GetName(string flag) => flag[2..].Split('=')[0];
}
