using System.Text.Json.Nodes;
using k8s;
using k8s.Models;

namespace GitOpsOperator.OperatorKit.Applied;

/// <summary>Makes the requests of Flux's kustomize-controller for one EtcdCluster, as its source code describes them.</summary>
internal sealed class FluxKustomization(AppliedWorld world, string name)
{
    public const string Labels = $", labels: {{{NameLabel}: apps, kustomize.toolkit.fluxcd.io/namespace: flux-system}}";

    private const string NameLabel = "kustomize.toolkit.fluxcd.io/name";

    private const string Manager = "kustomize-controller";

    public async Task ApplyAsync(string spec, string metadata = "")
    {
        if (await ExistsAsync())
        {
            await TakeOverFieldsOfKubectlAsync();
        }

        var file = world.Git.Write("flux.yaml", AppliedWorld.Format(name, spec, Labels + metadata));
        await world.KubectlAsync("apply", "--server-side", "--force-conflicts", $"--field-manager={Manager}", "-f", file);
    }

    /// <summary>Flux deletes a removed object only if it still has the Kustomization's labels.</summary>
    public Task PruneAsync() =>
        world.KubectlAsync("delete", "etcdclusters", "-l", $"{NameLabel}=apps", $"--field-selector=metadata.name={name}", "--wait=false");

    private async Task<bool> ExistsAsync() =>
        (await world.KubectlAsync("get", $"etcdcluster/{name}", "--ignore-not-found", "-o", "name")).Trim().Length > 0;

    /// <summary>Flux merges the entries of all managers whose names start with kubectl into its own, so its apply removes them.</summary>
    private async Task TakeOverFieldsOfKubectlAsync()
    {
        static bool IsTaken(V1ManagedFieldsEntry entry) =>
            string.IsNullOrEmpty(entry.Subresource)
            && (entry.Manager == Manager || entry.Manager.StartsWith("kubectl", StringComparison.Ordinal));
        var entries = (await world.ReadAsync(name)).Metadata.ManagedFields;
        var fields = new JsonObject();
        foreach (var entry in entries.Where(IsTaken))
        {
            Merge(fields, JsonNode.Parse(KubernetesJson.Serialize(entry.FieldsV1))!.AsObject());
        }

        var merged = new V1ManagedFieldsEntry
        {
            ApiVersion = entries[0].ApiVersion,
            Manager = Manager,
            Operation = "Apply",
            Time = entries[0].Time,
            FieldsType = "FieldsV1",
            FieldsV1 = fields,
        };
        var value = KubernetesJson.Serialize(entries.Where(entry => !IsTaken(entry)).Append(merged).ToList());
        var patch = $$"""[{"op": "replace", "path": "/metadata/managedFields", "value": {{value}}}]""";
        await world.KubectlAsync("patch", $"etcdcluster/{name}", "--type=json", $"--field-manager={Manager}", "-p", patch);
    }

    private static void Merge(JsonObject target, JsonObject source)
    {
        foreach (var (key, value) in source)
        {
            Merge((target[key] ??= new JsonObject()).AsObject(), value!.AsObject());
        }
    }
}
