using GitOpsOperator.Specs;

namespace GitOpsOperator.Sync.Rendering.Inputs;

/// <summary>The rule IDs of findings about Kustomize, Flux and Argo CD.</summary>
public static class RenderRules
{
    public static readonly Rule BuildFailed = new("build-failed", "A Kustomize build failed, so no cluster is changed.");

    public static readonly Rule RemoteBase = new("remote-base", "A remote base or a Git submodule was left out of a Kustomize build.");

    public static readonly Rule PluginSkipped = new("plugin-skipped", "A Kustomize generator plugin was left out of a build.");

    public static readonly Rule HelmSkipped = new("helm-skipped", "A Helm chart was not rendered.");

    public static readonly Rule HelmMigration = new("helm-migration", "Helm installs a chart that the migration guide covers.");

    public static readonly Rule SourceSkipped = new("source-skipped", "A Flux Kustomization or an Argo CD Application was not followed.");

    public static readonly Rule SourceDiffers = new(
        "source-differs",
        "A Flux Kustomization or an Argo CD Application was followed, but the result may differ from that tool's."
    );

    public static readonly Rule PatchSkipped = new("patch-skipped", "A file that a command was given is a patch, not a complete manifest.");

    public static readonly Rule SecretInManifest = new("secret-in-manifest", "A build copied the value of a Secret into a manifest.");

    internal static Finding Warn(Rule rule, SourceLocation location, string message) =>
        new(FindingSeverity.Warning, location, "", message, rule.Id);
}
