using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Sync.Rendering.Flux;

/// <summary>
/// Determines which folder a Flux Kustomization applies, and with which settings. See
/// https://fluxcd.io/flux/components/kustomize/kustomizations/
/// </summary>
internal sealed class FluxKustomization(SourceTree tree, SourceMatcher matcher, FluxCatalog catalog)
{
    /// <summary>
    /// The name of the GitRepository that <c>flux bootstrap</c> and the Flux Operator create to sync a Kubernetes cluster.
    /// </summary>
    private const string BootstrapSource = "flux-system";

    /// <summary>The fields of a GitRepository's <c>ref</c>, in order of precedence.</summary>
    private static readonly string[] RefFields = ["commit", "name", "semver", "tag", "branch"];

    private static readonly string[] AppliedFields =
    [
        "path",
        "targetNamespace",
        "namePrefix",
        "nameSuffix",
        "patches",
        "images",
        "components",
        "commonMetadata",
        "postBuild",
    ];

    /// <returns>
    /// The folder and its settings. If the Kustomization refers to another repository or Kubernetes cluster, the method adds a warning and
    /// returns null.
    /// </returns>
    public ManifestSource? ResolveSourceOrSkip(DeliveryManifest kustomization)
    {
        var manifest = kustomization.Manifest;
        var gitRepository = FindGitRepository(kustomization);
        if (ResolveFolderOrSkip(manifest, gitRepository) is not { } folder)
        {
            return null;
        }

        RejectMisplacedFields(manifest);
        var legacyPatches = manifest.Find("spec", "patchesStrategicMerge") ?? manifest.Find("spec", "patchesJson6902");
        if (legacyPatches is not null)
        {
            throw new BuildException(
                legacyPatches.Location,
                "this patch field was removed in the Flux v1 API. Move the patches to spec.patches"
            );
        }

        return new(folder, (manifest.Find("spec", "path") ?? manifest).Location)
        {
            Overrides = ReadOverrides(manifest, folder),
            Variables = FluxVariables.Read(kustomization, catalog),
            Hold = FindSuspension(manifest) ?? FindSuspension(gitRepository),
        };
    }

    private static ManifestHold? FindSuspension(YamlMapping? manifest) =>
        manifest is not null && manifest.IsTrue("spec", "suspend")
            ? new(
                RenderRules.SourceSuspended,
                $"{SourceMatcher.Describe(manifest)} is suspended in Flux. To resume, remove its spec.suspend"
            )
            : null;

    /// <summary>The Flux Operator generates the root Kustomization, so that manifest and its patched settings are not in Git.</summary>
    public void WarnOfPatchedRoot(YamlMapping instance)
    {
        var patches = instance.GetItems("spec", "kustomize", "patches");
        var patchedField = patches.Select(FindPatchedKustomizationField).FirstOrDefault(field => field is not null);
        if (patchedField is not null)
        {
            matcher.Warn(
                instance,
                $"patches {patchedField} in the root Kustomization, but the operator ignores that patch. "
                    + "Move the setting to a kustomization.yaml or a Flux Kustomization in Git"
            );
        }
    }

    private static string? FindPatchedKustomizationField(YamlNode patch)
    {
        var patchText = patch.GetText("patch");
        var targetKindOrPatchText = patch.Find("target") is { } target ? target.GetText("kind") : patchText;
        if (!targetKindOrPatchText.Contains("Kustomization", StringComparison.Ordinal))
        {
            return null;
        }

        return AppliedFields.Except(["path"]).FirstOrDefault(field => patchText.Contains(field, StringComparison.Ordinal));
    }

    private YamlMapping? FindGitRepository(DeliveryManifest kustomization)
    {
        var reference = kustomization.Manifest.Find("spec", "sourceRef");
        var sourceNamespace = reference.GetText("namespace") is { Length: > 0 } specifiedNamespace
            ? specifiedNamespace
            : kustomization.Namespace;
        return catalog
            .FindDefinitionsAndRecordLookup("GitRepository", sourceNamespace, reference.GetText("name"), kustomization)
            .FirstOrDefault()
            ?.Manifest;
    }

    private string? ResolveFolderOrSkip(YamlMapping manifest, YamlMapping? gitRepository)
    {
        var path = TreePath.Confine(manifest.GetText("spec", "path"));
        if (matcher.Identity.IsPreview && manifest.GetText("spec", "sourceRef", "kind") != "GitRepository")
        {
            // A CI job often pushes this repository, or one of its folders, as an OCI artifact.
            var parents = TreePath.ListFromRoot(TreePath.GetParent(manifest.Location.Path)).ToList();
            var siblings = parents.SelectMany(
                parent => tree.Find(parent)?.Entries ?? [],
                (parent, entry) => TreePath.GetChild(parent, entry.Name)
            );
            var candidates = parents.Concat(siblings).Select(root => TreePath.Join(root, path));
            var folder = candidates.FirstOrDefault(candidate => candidate is not null && tree.IsFolder(candidate));
            return matcher.ResolveFolderOrSkip(manifest, folder ?? path, url: null, revision: "", skipReason: null);
        }

        return matcher.ResolveFolderOrSkip(
            manifest,
            path,
            gitRepository?.GetText("spec", "url"),
            ReadRevision(gitRepository),
            matcher.Identity.IsPreview ? null : FindReasonToSkip(manifest),
            manifest.GetText("spec", "sourceRef", "name") == BootstrapSource
        );
    }

    public static string ReadRevision(YamlMapping? gitRepository) =>
        RefFields.Select(field => gitRepository.GetText("spec", "ref", field)).FirstOrDefault(text => text.Length > 0) ?? "";

    private static string? FindReasonToSkip(YamlMapping manifest)
    {
        if (manifest.Find("spec", "kubeConfig") is not null)
        {
            return "spec.kubeConfig targets another Kubernetes cluster";
        }

        var kind = manifest.GetText("spec", "sourceRef", "kind");
        return kind == "GitRepository"
            ? null
            : $"the source kind is {DisplayText.Quote(kind)}, not GitRepository. {SourceMatcher.Workaround}";
    }

    /// <summary>
    /// Rejects misspelled and misindented fields, as the Kubernetes API server does. Ignoring such a field could, for example, move an etcd
    /// cluster to another namespace or reduce its replica count.
    /// </summary>
    private static void RejectMisplacedFields(YamlMapping manifest)
    {
        var misindentedKeys = manifest.Entries.Select(entry => entry.Key).Where(key => AppliedFields.Contains(key.Text));
        var misspelledKeys = manifest.GetEntries("spec").Select(entry => entry.Key).Where(key => IsMisspelledField(key.Text));
        if (misindentedKeys.Concat(misspelledKeys).FirstOrDefault() is { } field)
        {
            throw new BuildException(field.Location, $"unknown field {DisplayText.Quote(field.Text)}. Check its spelling and indentation");
        }
    }

    private static bool IsMisspelledField(string name)
    {
        const int MinNameLength = 7;
        const int MaxEditDistance = 2;
        return name.Length >= MinNameLength
            && !AppliedFields.Contains(name)
            && AppliedFields.Any(field => NearestName.ComputeDistance(name, field) <= MaxEditDistance);
    }

    private YamlMapping ReadOverrides(YamlMapping manifest, string folder)
    {
        var spec = manifest.Find("spec");
        var labels = spec.Find("commonMetadata", "labels") is { } pairs
            ? YamlTrees.ToSequence(pairs.Location, YamlTrees.ToMapping(pairs.Location, ("pairs", pairs)))
            : null;
        return ManifestSource.CreateOverrides(
            manifest.Location,
            ("namespace", spec.Find("targetNamespace")),
            ("namePrefix", spec.Find("namePrefix")),
            ("nameSuffix", spec.Find("nameSuffix")),
            ("patches", spec.Find("patches")),
            ("images", spec.Find("images")),
            ("components", ManifestSource.ReadComponents(tree, folder, spec)),
            ("labels", labels),
            ("commonAnnotations", spec.Find("commonMetadata", "annotations"))
        );
    }
}
