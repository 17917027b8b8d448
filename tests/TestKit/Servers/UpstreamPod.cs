using k8s;
using k8s.Models;
using YamlDotNet.Serialization;

namespace GitOpsOperator.TestKit.Servers;

/// <summary>Compares a pod template with the template of prometheus-operator. List order is ignored.</summary>
internal static class UpstreamPod
{
    /// <param name="fixture">YAML with the upstream <c>template</c>, and the path prefixes of all intended <c>differences</c>.</param>
    public static void AssertOnlyIntendedDifferences(string fixture, V1PodTemplateSpec template)
    {
        var yaml = new Deserializer();
        var upstream = yaml.Deserialize<Dictionary<string, object>>(fixture);
        var intended = ((List<object>)upstream["differences"]).Cast<string>().ToList();
        var differing = Flatten("", upstream["template"]).ToHashSet();
        differing.SymmetricExceptWith(Flatten("", yaml.Deserialize<object>(KubernetesJson.Serialize(template))));

        Assert.DoesNotContain(differing, path => !intended.Exists(prefix => path.StartsWith(prefix, StringComparison.Ordinal)));
        Assert.All(intended, prefix => Assert.Contains(differing, path => path.StartsWith(prefix, StringComparison.Ordinal)));
    }

    private static IEnumerable<string> Flatten(string path, object node) =>
        node switch
        {
            Dictionary<object, object> fields => fields.SelectMany(field => Flatten($"{path}.{field.Key}", field.Value)),
            List<object> items => items.SelectMany(item => Flatten($"{path}[{GetKey(item)}]", item)),
            _ => [$"{path}={node}"],
        };

    private static object GetKey(object item) =>
        item is Dictionary<object, object> fields ? fields.GetValueOrDefault("mountPath") ?? fields["name"] : item;
}
