namespace GitOpsOperator.Specs.Kubernetes;

/// <summary>
/// An error that would cause the API server to reject an object, even though all of the object's fields have the correct types.
/// </summary>
/// <param name="Node">The invalid value, or the enclosing structure if the field is missing.</param>
internal readonly record struct StructureError(string Field, YamlNode Node, string Message, Rule Rule)
{
    /// <summary>The path from the validated structure to the field's parent, or null if the field is in the structure itself.</summary>
    public string? Parent { get; init; }

    public static StructureError ForValue(YamlMapping structure, string field, string message) =>
        new(field, structure[field] ?? structure, message, ManifestRules.FieldValue);

    public static StructureError ForMissing(YamlMapping structure, string field, string message) =>
        new(field, structure[field] ?? structure, $"missing required field. {DisplayText.AsSentence(message)}", ManifestRules.MissingField);
}
