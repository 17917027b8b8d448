namespace GitOpsOperator.Monitoring.Rendering.Containers;

/// <summary>
/// Recognizes the deprecated prometheus-operator fields that specify parts of an image reference. This operator ignores these fields.
/// </summary>
public static class DeprecatedImageFields
{
    private static readonly string[] Names = ["baseImage", "sha", "tag"];

    /// <summary>Returns the validation message for a deprecated image field, or null for any other field.</summary>
    public static string? FindWarning(string path)
    {
        var nameStart = path.LastIndexOf('.') + 1;
        var fieldName = path[nameStart..];
        if (!Names.Contains(fieldName))
        {
            return null;
        }

        return "this field is ignored, so the pods may run a different image than you intended. "
            + $"Set the full image reference in {path[..nameStart]}image, such as "
            + "registry.example.com/name:v1.2.3";
    }
}
