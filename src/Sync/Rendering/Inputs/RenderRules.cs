namespace GitOpsOperator.Sync.Rendering.Inputs;

public static class RenderRules
{
    /// <summary>Marks advice about a manifest that is not a source, such as a HelmRelease.</summary>
    internal const string ForeignKindCause = "foreign kind";

    public static readonly Rule BuildFailed = new("build-failed", "A Kustomize build failed, so no changes are applied.");

    public static readonly Rule RemoteBase = new("remote-base", "A Kustomize build skipped a remote base, remote component or submodule.");

    public static readonly Rule PluginSkipped = new("plugin-skipped", "A Kustomize build skipped a generator plugin.");

    public static readonly Rule HelmSkipped = new("helm-skipped", "A Helm chart was not rendered.");

    public static readonly Rule HelmMigration = new("helm-migration", "A Helm release can be migrated to the operator.");

    public static readonly Rule SourceSkipped = new("source-skipped", "A Flux Kustomization or an Argo CD Application was skipped.");

    public static readonly Rule SourceSuspended = new("source-suspended", "A manifest is not applied while Flux suspends its source.");

    public static readonly Rule SourceDiffers = new(
        "source-differs",
        "The operator rendered a Flux Kustomization or an Argo CD Application, but Flux or Argo CD might render it differently."
    );

    public static readonly Rule PatchSkipped = new("patch-skipped", "A file was skipped because it is a patch, not a complete manifest.");

    public static readonly Rule SecretInManifest = new("secret-in-manifest", "A build copied a Secret's value into a manifest.");

    public static readonly Rule ManifestOmitted = new(
        "manifest-omitted",
        "A file has a supported manifest, but the operator does not read it."
    );

    /// <summary>Returns true if the finding names a source or file that was not read.</summary>
    public static bool IsOmission(Finding finding)
    {
        Rule[] omissionRules = [SourceSkipped, RemoteBase, HelmSkipped, HelmMigration, PluginSkipped, ManifestOmitted];
        return finding.Cause != ForeignKindCause && omissionRules.Any(rule => rule.Id == finding.Rule);
    }

    /// <param name="cause">Distinguishes warnings of one rule that need different fixes.</param>
    internal static Finding CreateWarning(Rule rule, SourceLocation location, string message, string cause = "") =>
        new(FindingSeverity.Warning, location, "", message, rule.Id) { Cause = cause };
}
