namespace GitOpsOperator.Preview.Tests.Installations;

/// <summary>A change of one manifest.</summary>
/// <param name="Resource">The manifest, as <c>Kind namespace/name</c>.</param>
/// <param name="Patch">Comma-separated JSON Patch operations in YAML's flow style, or null to delete the manifest.</param>
internal sealed record ManifestEdit(string Resource, string? Patch)
{
    /// <summary>Sets a field, or inserts an item into a list. The index <c>-</c> appends the item.</summary>
    public static ManifestEdit Set(string resource, string path, string value) =>
        new(resource, $"{{op: add, path: '/{path}', value: {value}}}");

    public static ManifestEdit Remove(string resource, string path) => new(resource, $"{{op: remove, path: '/{path}'}}");

    public static ManifestEdit Move(string resource, string from, string to) =>
        new(resource, $"{{op: move, from: '/{from}', path: '/{to}'}}");

    public static ManifestEdit Delete(string resource) => new(resource, null);

    public ManifestEdit ThenSet(string path, string value) => this with { Patch = $"{Patch}, {Set(Resource, path, value).Patch}" };

    public override string ToString() => $"{Resource} {Patch ?? "deleted"}";
}
