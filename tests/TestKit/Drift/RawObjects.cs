using System.Reflection;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Objects.Writing;
using k8s;
using k8s.Models;

namespace GitOpsOperator.TestKit.Drift;

/// <summary>Reads and edits objects of every kind that the operator can write, as a user does with kubectl.</summary>
public sealed class RawObjects(IKubernetes client, string @namespace)
{
    public static IReadOnlyList<KubernetesEntityAttribute> Kinds { get; } =
    [
        .. typeof(WritableKinds)
            .GetProperties()
            .SelectMany(property => property.PropertyType.GenericTypeArguments)
            .Select(type => type.GetCustomAttribute<KubernetesEntityAttribute>()!),
    ];

    public static string FormatTarget(JsonNode item) => $"{item["kind"]}/{item["metadata"]!["name"]}";

    public async Task<List<JsonNode>> ListOwnedAsync()
    {
        var owned = new List<JsonNode>();
        foreach (var kind in Kinds)
        {
            var list = await client.CustomObjects.ListNamespacedCustomObjectAsync(
                kind.Group,
                kind.ApiVersion,
                @namespace,
                kind.PluralName,
                labelSelector: ObjectLabels.Owner
            );
            foreach (var item in JsonSerializer.SerializeToNode(list)!["items"]!.AsArray())
            {
                item!["kind"] = kind.Kind;
                owned.Add(item);
            }
        }

        return owned;
    }

    public Task ApplyAsync(MatrixEdit edit) => PatchAsync(edit.Target, new(edit.Patch, V1Patch.PatchType.JsonPatch));

    /// <summary>Runs the <c>kubectl patch</c> command that a drift entry suggests, if it suggests one.</summary>
    public Task FollowAdviceAsync(string target, string action) =>
        action.Split(" -p '") is [_, var patch]
            ? PatchAsync(target, new(patch.Split('\'')[0], V1Patch.PatchType.StrategicMergePatch))
            : Task.CompletedTask;

    public Task DeleteAsync(string target)
    {
        var (kind, name) = Parse(target);
        return client.CustomObjects.DeleteNamespacedCustomObjectAsync(kind.Group, kind.ApiVersion, @namespace, kind.PluralName, name);
    }

    public Task PatchAsync(string target, V1Patch patch)
    {
        var (kind, name) = Parse(target);
        return client.CustomObjects.PatchNamespacedCustomObjectAsync(
            patch,
            kind.Group,
            kind.ApiVersion,
            @namespace,
            kind.PluralName,
            name,
            fieldManager: "kubectl-edit"
        );
    }

    private static (KubernetesEntityAttribute Kind, string Name) Parse(string target) =>
        (Kinds.Single(kind => kind.Kind == target.Split('/')[0]), target.Split('/')[1]);
}
