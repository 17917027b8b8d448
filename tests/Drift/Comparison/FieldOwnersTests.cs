using System.Text.Json;
using System.Text.Json.Nodes;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Drift.Owners;

namespace GitOpsOperator.Drift.Tests.Comparison;

public sealed class FieldOwnersTests
{
    private static readonly JsonNode Container = JsonNode.Parse("""{"name":"etcd","ports":[{"containerPort":2379}]}""")!;

    [Fact]
    public void Owner_of_a_list_item_field_is_found_by_the_item_keys()
    {
        var owners = Owners(
            """{"f:spec":{"f:containers":{"k:{\"name\":\"etcd\"}":{".":{},"f:image":{},"f:ports":{"k:{\"containerPort\":2379,"""
                + """\"protocol\":\"TCP\"}":{"f:name":{}}}}}}}"""
        );
        var container = FieldPath.Root.WithField("spec").WithField("containers").WithItem("etcd", Container);
        Assert.Equal("kubectl-edit", owners.FindOtherManager(container.WithField("image"))?.Manager);
        Assert.Null(owners.FindOtherManager(container.WithField("args")));
        Assert.Null(
            owners.FindOtherManager(
                FieldPath
                    .Root.WithField("spec")
                    .WithField("containers")
                    .WithItem("other", JsonNode.Parse("""{"name":"other"}""")!)
                    .WithField("image")
            )
        );

        // The API server includes the default protocol in the key, even if the list item omits the protocol.
        Assert.NotNull(owners.FindOtherManager(container.WithField("ports").WithItem("2379", Container["ports"]![0]!).WithField("name")));
    }

    [Fact]
    public void Owner_of_an_atomic_field_owns_its_nested_fields() =>
        Assert.NotNull(
            Owners("""{"f:spec":{"f:selector":{}}}""")
                .FindOtherManager(FieldPath.Root.WithField("spec").WithField("selector").WithField("a"))
        );

    [Fact]
    public void Other_owner_is_null_for_absent_own_or_malformed_managedFields()
    {
        Assert.Null(new FieldOwners(new V1ObjectMeta()).FindOtherManager(FieldPath.Root.WithField("spec")));
        Assert.Null(
            Owners("""{"f:spec":{"f:replicas":{}}}""", ObjectLabels.FieldManager)
                .FindOtherManager(FieldPath.Root.WithField("spec").WithField("replicas"))
        );
        Assert.Null(Owners("""{"f:spec":{"k:broken":{}}}""").FindOtherManager(FieldPath.Root.WithField("spec").WithItem("x", Container)));
    }

    private static FieldOwners Owners(string fields, string manager = "kubectl-edit") =>
        new(
            new V1ObjectMeta
            {
                ManagedFields =
                [
                    new V1ManagedFieldsEntry
                    {
                        Manager = manager,
                        Operation = "Update",
                        Time = DateTime.UnixEpoch,
                        FieldsV1 = JsonSerializer.Deserialize<JsonElement>(fields),
                    },
                ],
            }
        );
}
