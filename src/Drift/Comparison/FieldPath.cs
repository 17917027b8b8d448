namespace GitOpsOperator.Drift.Comparison;

/// <summary>The path of a field. List items are identified by their Kubernetes merge keys rather than by position.</summary>
public sealed record FieldPath(ImmutableArray<FieldPath.Segment> Segments)
{
    public static readonly FieldPath Root = new([]);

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
            var needsBrackets = segment.Item is not null || segment.Name.AsSpan().ContainsAny("./");
            var separator = text.Length == 0 ? "" : ".";
            text += needsBrackets ? $"[{segment.Name}]" : separator + segment.Name;
        }

        return text;
    }
}
