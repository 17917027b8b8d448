namespace GitOpsOperator.Sync.Rendering;

/// <summary>Sets an Application's destination namespace on the manifests that have no namespace, as Argo CD does.</summary>
internal static class DefaultNamespace
{
    public static void Apply(YamlDocument document, YamlScalar? @namespace)
    {
        if (@namespace is null || document.Root is not YamlMapping root)
        {
            return;
        }

        if (root.Find("items") is YamlSequence list)
        {
            var namespacedItems = list.Items.Select(item => item is YamlMapping manifest ? Apply(manifest, @namespace) : item);
            document.ReplaceRoot(root.With("items", YamlTrees.ToSequence(list.Location, namespacedItems)));
        }
        else
        {
            document.ReplaceRoot(Apply(root, @namespace));
        }
    }

    public static YamlMapping Apply(YamlMapping manifest, YamlScalar? @namespace) =>
        @namespace is { Text.Length: > 0 } && manifest.Find("metadata") is YamlMapping metadata && metadata.Find("namespace") is null
            ? manifest.With("metadata", metadata.With("namespace", @namespace))
            : manifest;
}
