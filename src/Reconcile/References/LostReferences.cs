using System.Text.RegularExpressions;
using k8s.Models;

namespace GitOpsOperator.Reconcile.References;

/// <summary>
/// Finds the objects and keys that a manifest names and that a change removes from Git. All kinds name their references alike, so the
/// paths of the fields are enough.
/// </summary>
public static partial class LostReferences
{
    /// <returns>Sentences without periods.</returns>
    public static IEnumerable<string> List(ClusterManifest manifest, ProposedObjects proposed)
    {
        var namespaceName = manifest.Key.Namespace;
        if (proposed.Removes(V1Namespace.KubeKind, namespaceName, namespaceName))
        {
            yield return $"this change removes Namespace {namespaceName} from Git. Pruning it deletes the cluster with its data";
        }

        if (proposed.Removed.IsEmpty && proposed.DeclaredData.IsEmpty)
        {
            yield break;
        }

        foreach (var (path, name) in manifest.Fields)
        {
            var key = SelectorName().Match(path) is { Success: true } selector
                ? manifest.Fields.GetValueOrDefault($"{path[..selector.Index]}.key")
                : null;
            var kind = ReferenceField().Match(path).Groups.Values.Skip(1).FirstOrDefault(group => group.Success)?.Name;
            kind ??= key is null ? "" : V1Secret.KubeKind;
            if (proposed.Removes(kind, namespaceName, name))
            {
                yield return $"{path} needs {kind} {name}, which this change removes from Git";
            }
            else if (key is not null && !proposed.MayHaveKey(new(IsSecret: kind == V1Secret.KubeKind, namespaceName, name), key))
            {
                yield return $"{path} needs key {key} of {kind} {name}, which its manifest in Git lacks";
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
}
