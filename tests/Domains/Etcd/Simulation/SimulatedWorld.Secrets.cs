using System.Text;
using System.Text.Json.Nodes;
using GitOpsOperator.Sandbox.Api;

namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary><content>Lets tests read and change Secrets as a user would.</content></summary>
internal abstract partial class SimulatedWorld
{
    private static readonly ResourceKind Secrets = Kinds.Find("", "v1", "secrets")!;

    public DateTimeOffset Now => Time.GetUtcNow();

    /// <summary>The recent events, for use in failure messages.</summary>
    public string Transcript => string.Join('\n', _messages);

    /// <summary>Advances the clock without simulating any rounds.</summary>
    public void Skip(TimeSpan time) => Time.Advance(time);

    public V1Secret? Secret(string name) =>
        Kubernetes.Store.Get(Secrets, SimulatedKubernetes.Namespace, name) is { } stored
            ? KubernetesJson.Deserialize<V1Secret>(new MemoryStream(stored.Json))
            : null;

    /// <summary>Creates a Secret or replaces its data, as <c>kubectl</c> does.</summary>
    public void PutSecret(string name, params (string Key, string Text)[] data)
    {
        var writes = new Writes(Kubernetes.Store, Time);
        var content = new JsonObject(data.Select(entry => KeyValuePair.Create(entry.Key, (JsonNode?)Base64(entry.Text))));
        if (Secret(name) is not null)
        {
            writes.Patch(
                Secrets,
                SimulatedKubernetes.Namespace,
                name,
                stored =>
                {
                    stored["data"] = content;
                    return stored;
                },
                new("kubectl")
            );
            return;
        }

        var body = JsonNode.Parse(KubernetesJson.Serialize(new V1Secret { Metadata = new V1ObjectMeta { Name = name } }))!.AsObject();
        body["data"] = content;
        writes.Create(Secrets, SimulatedKubernetes.Namespace, body, new("kubectl"));
    }

    public void DeleteSecret(string name) => Kubernetes.Delete(Secrets, name);

    private static string Base64(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));
}
