using System.Text.RegularExpressions;
using GitOpsOperator.Specs;
using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Sync.Rendering.Inputs;

/// <summary>Recognizes the manifests of Flux and Argo CD that determine which folders are applied.</summary>
internal static partial class DeliveryManifests
{
    public const string FluxKustomizeGroup = "kustomize.toolkit.fluxcd.io";
    public const string FluxSourceGroup = "source.toolkit.fluxcd.io";
    public const string ArgoGroup = "argoproj.io";

    /// <summary>Returns false if the text certainly contains no such manifest. The text is not parsed.</summary>
    public static bool MayContain(string text, ManifestFilter filter) =>
        Has(text, $"{FluxKustomizeGroup}/v")
        || (Has(text, $"{FluxSourceGroup}/v") && Has(text, "GitRepository"))
        || (Has(text, $"{ArgoGroup}/v") && Has(text, "Application"))
        || (Has(text, "HelmRelease") && filter.MigratableCharts.Any(chart => Has(text, chart)))
        || Has(text, "ResourceSet");

    /// <summary>
    /// Parses a YAML document. A manifest that decides what is applied must be well formed, or some settings would be lost.
    /// </summary>
    /// <param name="isTemplate">True if the file has Helm expressions. A document with an unquoted expression is then ignored.</param>
    /// <exception cref="BuildException">Such a manifest has a syntax error.</exception>
    public static YamlNode? Parse(string path, DocumentSplitter.Part part, bool isTemplate)
    {
        var document = YamlTrees.Parse(path, part);
        var error = document.Findings.Take(null, 1).FirstOrDefault(finding => finding.Severity == FindingSeverity.Error);
        if (
            isTemplate
            && error is not null
            && (error.Rule == DocumentRules.Template.Id || path.Contains("templates/", StringComparison.Ordinal))
        )
        {
            return null;
        }

        var isMalformed = error is not null && (!document.IsWhole || error.Rule == DocumentRules.DuplicateKey.Id);
        return isMalformed && DecidingKind().IsMatch(part.Text)
            ? throw new BuildException(error!.Location, $"cannot follow the manifest: {error.Message}", error.Field)
            : document.Root;
    }

    public static bool IsOne(YamlMapping manifest) =>
        (manifest.Group(), manifest.Text("kind"))
            is
                (FluxKustomizeGroup, "Kustomization")
                or
                (FluxSourceGroup, "GitRepository")
                or
                ("helm.toolkit.fluxcd.io", "HelmRelease")
                or
                (ArgoGroup, "Application")
        || IsTemplate(manifest);

    /// <summary>Returns true if a controller generates other manifests from this one at run time.</summary>
    public static bool IsTemplate(YamlMapping manifest) =>
        (manifest.Group(), manifest.Text("kind")) is (ArgoGroup, "ApplicationSet") or ("fluxcd.controlplane.io", "ResourceSet");

    private static bool Has(string text, string marker) => text.Contains(marker, StringComparison.Ordinal);

    [GeneratedRegex(
        """^ {0,2}["']?kind["']?: *["']?(?:Kustomization|GitRepository|Application|ConfigMap)\b""",
        RegexOptions.CultureInvariant | RegexOptions.Multiline
    )]
    private static partial Regex DecidingKind();
}

/// <summary>A manifest of Flux or Argo CD, or a ConfigMap or Secret that may provide variables.</summary>
/// <param name="Manifest">Its nodes point to the source files.</param>
/// <param name="Inputs">The files that determine the manifest's content.</param>
/// <param name="UnresolvedExpressions">The variables that remain in the manifest because they have no value.</param>
internal sealed record DeliveryManifest(YamlMapping Manifest, IReadOnlyList<string> Inputs, IReadOnlyList<string> UnresolvedExpressions)
{
    public string Kind => Manifest.Text("kind");

    public string Namespace => Manifest.Text("metadata", "namespace");

    public string Name => Manifest.Text("metadata", "name");
}
