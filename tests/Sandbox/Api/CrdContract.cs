using System.Text.Json;
using k8s.Autorest;
using static GitOpsOperator.Sandbox.Tests.Api.Samples;

namespace GitOpsOperator.Sandbox.Tests.Api;

public sealed class CrdsInProcess(InProcessApi api) : CrdContract(api);

[Tier(Tier.Long)]
public sealed class CrdsOnRealKubernetes(RealApi api) : CrdContract(api);

/// <summary>Tests CRDs and custom resources.</summary>
public abstract class CrdContract(ApiUnderTest api)
{
    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Custom_resource_can_be_created_read_and_listed()
    {
        using var world = await WorldAsync();
        await world.CreateAsync("""{"metadata": {"name": "a"}, "spec": {"size": 3}}""");
        var created = await world.ReadAsync("a");
        Assert.Equal(
            (3, 1),
            (
                created.GetProperty("spec").GetProperty("size").GetInt32(),
                created.GetProperty("metadata").GetProperty("generation").GetInt32()
            )
        );
        var listed = await world.ListAsync();
        Assert.Equal(
            "a",
            Assert.Single(listed.GetProperty("items").EnumerateArray()).GetProperty("metadata").GetProperty("name").GetString()
        );
        Assert.Equal("ShelfList", listed.GetProperty("kind").GetString());
    }

    [Theory]
    [InlineData("""{"size": "three"}""", "spec.size", "FieldValueTypeInvalid")]
    [InlineData("""{"size": 9}""", "spec.size", "FieldValueInvalid")]
    [InlineData("""{"colour": "red"}""", "spec.size", "FieldValueRequired")]
    [InlineData("""{"size": 1, "colour": "blue"}""", "spec.colour", "FieldValueNotSupported")]
    [InlineData("""{"size": 1, "name": "UPPER"}""", "spec.name", "FieldValueInvalid")]
    public async Task Schema_violation_is_rejected_with_the_field_path(string spec, string field, string reason)
    {
        using var world = await WorldAsync();
        var refusal = await RefusalAsync(() => world.CreateAsync($$"""{"metadata": {"name": "a"}, "spec": {{spec}} }"""));
        Assert.Equal((422, "Invalid"), (refusal.Code, refusal.Reason));
        var cause = Assert.Single(refusal.Details.Causes, cause => cause.Field == field);

        // The reason for a type error differs between Kubernetes releases.
        Assert.Contains(cause.Reason, new[] { reason, "FieldValueInvalid" });
    }

    [Fact]
    public async Task Unknown_field_is_pruned_unless_the_schema_preserves_it()
    {
        using var world = await WorldAsync();
        await world.CreateAsync(
            """{"metadata": {"name": "a"}, "spec": {"size": 1, "unheard": true, "anything": {"of": ["any", {"kind": 1}]}}}"""
        );
        var spec = (await world.ReadAsync("a")).GetProperty("spec");
        Assert.False(spec.TryGetProperty("unheard", out _));
        Assert.Equal("""{"of":["any",{"kind":1}]}""", JsonSerializer.Serialize(spec.GetProperty("anything")));
    }

    [Fact]
    public async Task Status_is_written_separately_and_does_not_increment_the_generation()
    {
        using var world = await WorldAsync();
        await world.ApplyAsync("a", """{"spec": {"size": 1}, "status": {"phase": "ignored"}}""", "one");
        Assert.Equal("New", (await world.ReadAsync("a")).GetProperty("status").GetProperty("phase").GetString());

        await world.ApplyStatusAsync(
            "a",
            """{"spec": {"size": 7}, "status": {"phase": "Ready", "conditions": [{"type": "Ready", "status": "True"}]}}""",
            "one"
        );
        await world.ApplyStatusAsync("a", """{"status": {"conditions": [{"type": "Sound", "status": "False"}]}}""", "two");
        var read = await world.ReadAsync("a");
        Assert.Equal(
            (1, 1),
            (read.GetProperty("spec").GetProperty("size").GetInt32(), read.GetProperty("metadata").GetProperty("generation").GetInt32())
        );
        Assert.Equal("Ready", read.GetProperty("status").GetProperty("phase").GetString());
        Assert.Equal(
            ["Ready", "Sound"],
            read.GetProperty("status")
                .GetProperty("conditions")
                .EnumerateArray()
                .Select(condition => condition.GetProperty("type").GetString())
                .Order()
        );

        await world.ApplyAsync("a", """{"spec": {"size": 2}}""", "one");
        Assert.Equal(2, (await world.ReadAsync("a")).GetProperty("metadata").GetProperty("generation").GetInt32());
    }

    [Fact]
    public async Task Scale_subresource_changes_the_field_that_the_CRD_names()
    {
        using var world = await WorldAsync();
        await world.CreateAsync("""{"metadata": {"name": "a"}, "spec": {"size": 1}}""");

        await world.ScaleAsync("a", 3);

        Assert.Equal("""{"size":3}""", JsonSerializer.Serialize((await world.ReadAsync("a")).GetProperty("spec")));
        Assert.Equal(422, (await RefusalAsync(() => world.ScaleAsync("a", 9))).Code);
    }

    [Fact]
    public async Task Deleting_a_CRD_removes_its_kind_and_objects()
    {
        using var world = await WorldAsync();
        await world.CreateAsync("""{"metadata": {"name": "a"}, "spec": {"size": 1}}""");
        await world.DeleteDefinitionAsync();
        await EventuallyAsync(() => IsDeletedAsync(() => world.ListAsync()), "the kind is gone", Ct);

        await world.DefineAsync();
        Assert.Empty((await world.ListAsync()).GetProperty("items").EnumerateArray());
    }

    private Task<World> WorldAsync() => World.OpenAsync(api);

    /// <summary>Defines a separate CRD for each test, because CRDs are cluster-scoped.</summary>
    private sealed class World(ApiSession session, string group) : IDisposable
    {
        private const string Plural = "shelves";

        public static async Task<World> OpenAsync(ApiUnderTest api)
        {
            var session = await ApiSession.OpenAsync(api, Ct);
            var world = new World(session, $"{session.Namespace}.example.com");
            await world.DefineAsync();
            return world;
        }

        public async Task DefineAsync()
        {
            var definition = KubernetesYaml.Deserialize<V1CustomResourceDefinition>(
                $$"""
                apiVersion: apiextensions.k8s.io/v1
                kind: CustomResourceDefinition
                metadata:
                  name: {{Plural}}.{{group}}
                spec:
                  group: {{group}}
                  scope: Namespaced
                  names: {kind: Shelf, plural: {{Plural}}, singular: shelf, listKind: ShelfList}
                  versions:
                    - name: v1
                      served: true
                      storage: true
                      subresources:
                        status: {}
                        scale: {specReplicasPath: .spec.size, statusReplicasPath: .status.replicas}
                      schema:
                        openAPIV3Schema:
                          type: object
                          properties:
                            spec:
                              type: object
                              required: [size]
                              properties:
                                size: {type: integer, minimum: 1, maximum: 7}
                                colour: {type: string, enum: [red, green]}
                                name: {type: string, pattern: "^[a-z]+$"}
                                anything: {type: object, x-kubernetes-preserve-unknown-fields: true}
                            status:
                              type: object
                              default: {phase: New}
                              properties:
                                phase: {type: string}
                                replicas: {type: integer}
                                conditions:
                                  type: array
                                  x-kubernetes-list-type: map
                                  x-kubernetes-list-map-keys: [type]
                                  items:
                                    type: object
                                    required: [type, status]
                                    properties: 
                                      type: {type: string}
                                      status: {type: string}
                """
            );
            await session.Client.ApiextensionsV1.CreateCustomResourceDefinitionAsync(definition, cancellationToken: Ct);
            await EventuallyAsync(IsServedAsync, "the kind is served", Ct);
        }

        /// <summary>Returns whether the kind is served. Newer API servers return 429 until the storage for a new kind is ready.</summary>
        private async Task<bool> IsServedAsync()
        {
            try
            {
                return !await IsDeletedAsync(() => ListAsync());
            }
            catch (HttpOperationException e) when (e.Response.StatusCode == HttpStatusCode.TooManyRequests)
            {
                return false;
            }
        }

        public async Task DeleteDefinitionAsync() =>
            await session.Client.ApiextensionsV1.DeleteCustomResourceDefinitionAsync($"{Plural}.{group}", cancellationToken: Ct);

        public async Task CreateAsync(string body) =>
            await session.Client.CustomObjects.CreateNamespacedCustomObjectAsync(
                CreateObject(body),
                group,
                "v1",
                session.Namespace,
                Plural,
                cancellationToken: Ct
            );

        public async Task<JsonElement> ReadAsync(string name) =>
            (JsonElement)
                await session.Client.CustomObjects.GetNamespacedCustomObjectAsync(group, "v1", session.Namespace, Plural, name, Ct);

        public async Task<JsonElement> ListAsync() =>
            (JsonElement)
                await session.Client.CustomObjects.ListNamespacedCustomObjectAsync(
                    group,
                    "v1",
                    session.Namespace,
                    Plural,
                    cancellationToken: Ct
                );

        public async Task ApplyAsync(string name, string body, string manager) =>
            await session.Client.CustomObjects.PatchNamespacedCustomObjectAsync(
                new V1Patch(Named(body, name), V1Patch.PatchType.ApplyPatch),
                group,
                "v1",
                session.Namespace,
                Plural,
                name,
                fieldManager: manager,
                force: true,
                cancellationToken: Ct
            );

        public async Task ApplyStatusAsync(string name, string body, string manager) =>
            await session.Client.CustomObjects.PatchNamespacedCustomObjectStatusAsync(
                new V1Patch(Named(body, name), V1Patch.PatchType.ApplyPatch),
                group,
                "v1",
                session.Namespace,
                Plural,
                name,
                fieldManager: manager,
                force: true,
                cancellationToken: Ct
            );

        public async Task ScaleAsync(string name, int replicas) =>
            await session.Client.CustomObjects.PatchNamespacedCustomObjectScaleAsync(
                new V1Patch(new { spec = new { replicas } }, V1Patch.PatchType.MergePatch),
                group,
                "v1",
                session.Namespace,
                Plural,
                name,
                cancellationToken: Ct
            );

        public void Dispose() => session.Dispose();

        private Dictionary<string, object?> Named(string body, string name) => new(CreateObject(body)) { ["metadata"] = new { name } };

        private Dictionary<string, object?> CreateObject(string body) =>
            new(JsonSerializer.Deserialize<Dictionary<string, object?>>(body)!) { ["apiVersion"] = $"{group}/v1", ["kind"] = "Shelf" };
    }
}
