using GitOpsOperator.Specs.Yaml;
using GitOpsOperator.Sync.Rendering.Inputs;

namespace GitOpsOperator.Sync.Rendering.Flux;

/// <summary>Translates a Flux Kustomization (https://fluxcd.io/flux/components/kustomize/kustomizations/) into a source.</summary>
internal sealed class FluxKustomization(SourceTree tree, SourceMatcher matcher, FluxCatalog catalog)
{
    /// <summary><c>flux bootstrap</c> and the Flux Operator give this name to the source of the repository that they sync.</summary>
    private const string BootstrapSource = "flux-system";

    /// <summary>The fields of a GitRepository's <c>ref</c>, in order of precedence.</summary>
    private static readonly string[] RefFields = ["commit", "name", "semver", "tag", "branch"];

    /// <returns>Null if the Kustomization does not apply this repository to this cluster. A warning then gives the reason.</returns>
    public ManifestSource? ToSource(DeliveryManifest kustomization)
    {
        var manifest = kustomization.Manifest;
        if (FindFolder(kustomization) is not { } folder)
        {
            return null;
        }

        if ((manifest.At("spec", "patchesStrategicMerge") ?? manifest.At("spec", "patchesJson6902")) is { } removed)
        {
            throw new BuildException(
                removed.Location,
                "cannot follow a patch field that Flux removed in v1. Move the patches to spec.patches"
            );
        }

        if (manifest.IsTrue("spec", "suspend"))
        {
            matcher.Warn(manifest, "is suspended, but the operator still follows it. Suspend or pause the clusters to stop changes");
        }

        return new(folder, (manifest.At("spec", "path") ?? manifest).Location)
        {
            Overrides = ReadOverrides(manifest, folder),
            Variables = FluxVariables.Read(kustomization, catalog),
        };
    }

    private string? FindFolder(DeliveryManifest kustomization)
    {
        var manifest = kustomization.Manifest;
        var reference = manifest.At("spec", "sourceRef");
        var path = manifest.Text("spec", "path");
        if (manifest.At("spec", "kubeConfig") is not null)
        {
            return matcher.SkipOtherCluster(manifest, path, "spec.kubeConfig applies it to another cluster");
        }

        if (reference.Text("kind") != "GitRepository")
        {
            return matcher.Withhold(
                manifest,
                path,
                $"its source has the kind {Shown.Quoted(reference.Text("kind"))}, not GitRepository. If the folder is in this repository "
                    + "and you need its manifests, add a repository entry for the folder"
            );
        }

        var sourceNamespace = reference.Text("namespace") is { Length: > 0 } given ? given : kustomization.Namespace;
        var source = catalog.Find("GitRepository", sourceNamespace, reference.Text("name")).FirstOrDefault()?.Manifest;
        var revision = RefFields.Select(field => source.Text("spec", "ref", field)).FirstOrDefault(text => text.Length > 0) ?? "";
        return matcher.FindFolder(manifest, path, source?.Text("spec", "url"), revision, reference.Text("name") == BootstrapSource);
    }

    private YamlMapping ReadOverrides(YamlMapping manifest, string folder)
    {
        var spec = manifest.At("spec");
        var labels = spec.At("commonMetadata", "labels") is { } pairs
            ? YamlTrees.Sequence(pairs.Location, YamlTrees.Mapping(pairs.Location, ("pairs", pairs)))
            : null;
        return ManifestSource.CreateOverrides(
            manifest.Location,
            ("namespace", spec.At("targetNamespace")),
            ("namePrefix", spec.At("namePrefix")),
            ("nameSuffix", spec.At("nameSuffix")),
            ("patches", spec.At("patches")),
            ("images", spec.At("images")),
            ("components", ManifestSource.ReadComponents(tree, folder, spec)),
            ("labels", labels),
            ("commonAnnotations", spec.At("commonMetadata", "annotations"))
        );
    }
}
