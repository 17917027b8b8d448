using System.Text;

namespace GitOpsOperator.Drift.Comparison.Adoption;

/// <summary>A manifest field with the value that keeps a manual edit.</summary>
/// <param name="Path">The dotted path, such as <c>spec.storage.size</c>.</param>
/// <param name="Value">One line of YAML, which replaces the field's whole value.</param>
public sealed record ManifestLine(string Path, string Value)
{
    /// <summary>Quotes every value except a whole number, because YAML would interpret words such as <c>no</c>.</summary>
    public static ManifestLine FromScalar(string path, string value) =>
        new(path, value is "0" or [>= '1' and <= '9', ..] && value.All(char.IsAsciiDigit) ? value : JsonSerializer.Serialize(value));

    /// <summary>Returns null if there are no lines. If members disagree, the largest amount wins, because a volume cannot shrink.</summary>
    public static string? RenderYaml(IEnumerable<ManifestLine> lines)
    {
        var text = new StringBuilder();
        var writtenPaths = new HashSet<string>();
        foreach (var line in lines.OrderBy(line => $"{line.Path}.", StringComparer.Ordinal).ThenByDescending(ParseAmount))
        {
            var names = line.Path.Split('.');
            foreach (var (depth, name) in names.Index())
            {
                if (writtenPaths.Add(string.Join('.', names[..(depth + 1)])))
                {
                    text.Append(' ', 2 * depth).Append(depth == names.Length - 1 ? $"{name}: {line.Value}\n" : $"{name}:\n");
                }
            }
        }

        return text.Length == 0 ? null : text.ToString();
    }

    private static Quantity? ParseAmount(ManifestLine line) => Quantity.TryParse(line.Value, out var amount) ? amount : null;
}
