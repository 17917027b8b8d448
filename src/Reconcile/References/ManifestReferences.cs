using System.Text.RegularExpressions;
using k8s.Models;

namespace GitOpsOperator.Reconcile.References;

/// <summary>
/// Compares the objects that a manifest names with the objects that a change removes or edits. All kinds name their references alike, so
/// the paths of the fields are enough.
/// </summary>
public static partial class ManifestReferences
{
    /// <returns>Sentences without periods.</returns>
    public static IEnumerable<string> ListLost(ClusterManifest manifest, ProposedObjects proposed)
    {
        var namespaceName = manifest.Key.Namespace;
        if (proposed.Removes(V1Namespace.KubeKind, namespaceName, namespaceName))
        {
            yield return $"this change removes Namespace {namespaceName} from Git. Pruning it deletes the cluster with its data";
        }

        var references = proposed.Removed.IsEmpty && proposed.DeclaredData.IsEmpty ? [] : List(manifest);
        foreach (var (path, kind, name, key) in references)
        {
            if (proposed.Removes(kind, namespaceName, name))
            {
                yield return $"{path} needs {kind} {name}, which this change removes from Git";
            }
            else if (!proposed.MayHaveKey(new(IsSecret: kind == V1Secret.KubeKind, namespaceName, name), key))
            {
                yield return $"{path} needs key {key} of {kind} {name}, which its manifest in Git lacks";
            }
        }
    }

    /// <summary>Lists the Secrets and ConfigMaps that a cluster without a plan uses, and whose content the change sets.</summary>
    public static IEnumerable<string> ListUncheckedEdits(ClusterManifest manifest, ProposedObjects proposed) =>
        from reference in proposed.DeclaredData.IsEmpty ? [] : List(manifest).DistinctBy(reference => (reference.Kind, reference.Name))
        where reference.Kind is V1Secret.KubeKind or V1ConfigMap.KubeKind
        where proposed.Contains(reference.Kind, manifest.Key.Namespace, reference.Name)
        select $"the effect of the new content of {reference.Kind} {reference.Name} on {manifest.Key}, which uses it in {reference.Path}";

    private static IEnumerable<Reference> List(ClusterManifest manifest)
    {
        foreach (var (path, name) in manifest.Fields)
        {
            var key = SelectorName().Match(path) is { Success: true } selector
                ? manifest.Fields.GetValueOrDefault($"{path[..selector.Index]}.key")
                : null;
            var kind = ReferenceField().Match(path).Groups.Values.Skip(1).FirstOrDefault(group => group.Success)?.Name;
            if (kind is not null || key is not null)
            {
                yield return new(path, kind ?? V1Secret.KubeKind, name, key);
            }
        }
    }

    [GeneratedRegex(@"\.(?:name|secret|secretName)$")]
    private static partial Regex SelectorName();

    /// <summary>Each group is named after the kind that the field refers to.</summary>
    [GeneratedRegex(
        @"(?:(?<Secret>[sS]ecret(?:s\[\d+\]|Name|Ref|KeyRef)?)|(?<ConfigMap>[cC]onfigMap(?:s\[\d+\]|Ref|KeyRef)?)"
            + @"|(?<ServiceAccount>serviceAccountName)|(?<PriorityClass>priorityClassName)|(?<PersistentVolumeClaim>claimName))(?:\.name)?$"
    )]
    private static partial Regex ReferenceField();

    private sealed record Reference(string Path, string Kind, string Name, string? Key);
}
