using System.Diagnostics.CodeAnalysis;

namespace GitOpsOperator.Specs.Reading;

/// <summary>Suggests a known name for a misspelled name.</summary>
public static class NearestName
{
    /// <summary>Returns the closest known name, or null if no name is close enough. At most a third of the characters may differ.</summary>
    public static string? Find(string name, IReadOnlyCollection<string> validNames)
    {
        const int MaxNameLength = 60;
        const int MinPrefixLength = 4;
        if (name.Length > MaxNameLength || validNames.Count == 0)
        {
            return null;
        }

        var completions = validNames.Where(validName => validName.StartsWith(name, StringComparison.OrdinalIgnoreCase)).ToArray();
        if (name.Length >= MinPrefixLength && completions is [var onlyCompletion])
        {
            return onlyCompletion;
        }

        var (nearestName, distance) = validNames
            .Select(validName => (Name: validName, Distance: ComputeDistance(name.ToLowerInvariant(), validName.ToLowerInvariant())))
            .OrderBy(candidate => candidate.Distance)
            .ThenBy(candidate => candidate.Name, StringComparer.Ordinal)
            .First();
        var maxDistance = Math.Max(1, Math.Min(name.Length, nearestName.Length) / 3);
        return distance <= maxDistance ? nearestName : null;
    }

    /// <summary>Returns a hint for the end of a message: either a suggestion for the intended name or the list of valid names.</summary>
    public static string FormatHint(string name, IReadOnlyCollection<string> validNames) =>
        Find(name, validNames) is { } nearest
            ? $"did you mean \"{nearest}\"?"
            : $"valid names are {string.Join(", ", validNames.Order(StringComparer.Ordinal))}";

    /// <summary>Returns the edit distance, counting insertions, deletions, substitutions and swaps of adjacent characters.</summary>
    [SuppressMessage("Performance", "CA1814:Prefer jagged arrays over multidimensional", Justification = "The table is rectangular.")]
    public static int ComputeDistance(string left, string right)
    {
        var distances = new int[left.Length + 1, right.Length + 1];
        for (var i = 0; i <= left.Length; i++)
        {
            for (var j = 0; j <= right.Length; j++)
            {
                if (i == 0 || j == 0)
                {
                    distances[i, j] = i + j;
                    continue;
                }

                var insertionOrDeletion = Math.Min(distances[i - 1, j], distances[i, j - 1]) + 1;
                var substitution = distances[i - 1, j - 1] + (left[i - 1] == right[j - 1] ? 0 : 1);
                distances[i, j] = Math.Min(insertionOrDeletion, substitution);
                var isSwap = i > 1 && j > 1 && left[i - 1] == right[j - 2] && left[i - 2] == right[j - 1];
                if (isSwap)
                {
                    distances[i, j] = Math.Min(distances[i, j], distances[i - 2, j - 2] + 1);
                }
            }
        }

        return distances[left.Length, right.Length];
    }
}
