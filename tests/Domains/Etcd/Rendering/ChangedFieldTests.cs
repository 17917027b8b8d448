using System.Text.Json;
using System.Text.Json.Nodes;
using GitOpsOperator.Drift.Comparison;

namespace GitOpsOperator.Domains.Etcd.Tests.Rendering;

/// <summary>
/// Drift detection compares typed objects before it falls back to a field-by-field JSON comparison. The typed comparison must not miss any
/// difference that the JSON comparison would find. These tests change and remove each field individually.
/// </summary>
public sealed class ChangedFieldTests
{
    [Fact]
    public void Every_changed_StatefulSet_field_is_detected() =>
        FindsEachChange(EtcdRendering.RenderStatefulSet(EtcdTestStates.Desired(3).ToTarget(), 1, isVoter: true), atLeast: 100);

    [Fact]
    public void Every_changed_Service_field_is_detected() =>
        FindsEachChange(EtcdRendering.RenderClientService(EtcdTestStates.Desired(3).ToTarget()), atLeast: 15);

    [Fact]
    public void Extra_selector_label_is_detected()
    {
        var rendered = EtcdRendering.RenderClientService(EtcdTestStates.Desired(3).ToTarget());
        var live = Copy(rendered);
        live.Spec.Selector["tier"] = "web";

        Assert.Equal("spec.selector.tier", Assert.Single(ObjectDrift.Compare(rendered, live)).Path);
    }

    private static void FindsEachChange<T>(T rendered, int atLeast)
        where T : IKubernetesObject<V1ObjectMeta>
    {
        Assert.Empty(ObjectDrift.Compare(rendered, Copy(rendered)));

        var paths = Fields(rendered).Descendants().Select(node => node.GetPath()).ToList();
        var found = 0;
        foreach (var path in paths)
        {
            foreach (var change in (Action<JsonNode>[])[ChangeValue, TakeAway])
            {
                var changed = Fields(rendered);
                change(changed.Descendants().First(node => node.GetPath() == path));
                var live = KubernetesJson.Deserialize<T>(changed.ToJsonString());
                var expected = ObjectComparison.Compare(Fields(rendered), Fields(live)).Select(difference => $"{difference.Path}");

                Assert.Equal(expected, ObjectDrift.Compare(rendered, live).Select(fact => fact.Path));
                found += expected.Count();
            }
        }

        Assert.True(found >= atLeast, $"Only {found} changes were found");
    }

    private static void ChangeValue(JsonNode node)
    {
        if (node is JsonValue value)
        {
            value.ReplaceWith(
                value.GetValueKind() switch
                {
                    JsonValueKind.Number => JsonValue.Create(value.GetValue<long>() + 1),
                    JsonValueKind.String => JsonValue.Create($"1{value}"),
                    _ => JsonValue.Create(!value.GetValue<bool>()),
                }
            );
        }
    }

    private static void TakeAway(JsonNode node)
    {
        if (node.Parent is JsonArray list)
        {
            list.Remove(node);
        }
        else if (node.GetPath() is not "$.metadata")
        {
            node.Parent!.AsObject().Remove(node.GetPropertyName());
        }
    }

    private static T Copy<T>(T item) => KubernetesJson.Deserialize<T>(KubernetesJson.Serialize(item));

    private static JsonObject Fields<T>(T item) => JsonNode.Parse(KubernetesJson.Serialize(item))!.AsObject();
}

file static class JsonNodes
{
    public static IEnumerable<JsonNode> Descendants(this JsonNode node) =>
        (
            node switch
            {
                JsonObject fields => fields.Select(field => field.Value),
                JsonArray items => items,
                _ => [],
            }
        )
            .OfType<JsonNode>()
            .SelectMany(child => child.Descendants().Prepend(child));
}
