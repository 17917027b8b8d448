namespace GitOpsOperator.Sync.Rendering.Inputs;

/// <summary>
/// The reason why Flux or Kustomize would not apply a manifest as the operator has read it. The manifest becomes invalid, so its last
/// accepted version remains active and it does not count as removed.
/// </summary>
internal sealed record ManifestHold(Rule Rule, string Reason)
{
    /// <summary>A component can patch a nested Kustomization. However, Flux keeps reconciling the children of a suspended one.</summary>
    public bool AffectsNestedSources => Rule != RenderRules.SourceSuspended;

    public void AddErrorTo(YamlDocument document)
    {
        IEnumerable<YamlNode?> manifests = document.Root.Find("items") is YamlSequence list ? [.. list.Items] : [document.Root];
        foreach (var manifest in manifests.OfType<YamlMapping>().Where(mapping => mapping.IsComplete))
        {
            document.Findings.AddError(manifest.Location, "", $"cannot apply this manifest: {Reason}", Rule);
        }
    }
}
