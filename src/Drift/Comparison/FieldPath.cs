using System.Text.Json.Nodes;

namespace GitOpsOperator.Drift.Comparison;

/// <summary>The path of a field. List items are identified by their Kubernetes merge keys rather than by position.</summary>
public sealed record FieldPath(ImmutableArray<FieldPath.Segment> Segments)
{
    public static readonly FieldPath Root = new([]);

    /// <summary>A path segment, which is either a field name or a list item.</summary>
    /// <param name="Item">
    /// The list item, or null if the segment is a field name. The item is matched against the <c>k:{…}</c> entries in <c>managedFields</c>.
    /// </param>
    public sealed record Segment(string Name, JsonNode? Item);

    /// <summary>The name of the last field in the path. Empty for the root.</summary>
    public string Field => Segments.LastOrDefault(segment => segment.Item is null)?.Name ?? "";

    /// <summary>The name of the field that contains <see cref="Field"/>.</summary>
    public string Parent => Segments.Where(segment => segment.Item is null).Reverse().Skip(1).FirstOrDefault()?.Name ?? "";

    public FieldPath WithField(string field) => new(Segments.Add(new(field, null)));

    public FieldPath WithItem(string key, JsonNode item) => new(Segments.Add(new(key, item)));

    public override string ToString()
    {
        var text = "";
        foreach (var segment in Segments)
        {
            text += segment switch
            {
                { Item: not null } => $"[{segment.Name}]",
                _ when segment.Name.AsSpan().ContainsAny("./") => $"[{segment.Name}]",
                _ when text.Length == 0 => segment.Name,
                _ => $".{segment.Name}",
            };
        }

        return text;
    }
}
