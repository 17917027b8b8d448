namespace GitOpsOperator.TestKit.ModelChecks;

/// <summary>Edits the fields of a manifest.</summary>
internal static class ManifestPatch
{
    /// <summary>Merges mappings recursively, like a JSON merge patch. A null value removes a field.</summary>
    public static void Merge(JsonObject into, JsonObject fields)
    {
        foreach (var (name, value) in fields)
        {
            if (value is null)
            {
                into.Remove(name);
            }
            else if (value is JsonObject more)
            {
                Merge((into[name] ??= new JsonObject()).AsObject(), more);
            }
            else
            {
                into[name] = value.DeepClone();
            }
        }
    }
}
