namespace GitOpsOperator.Distribution.Tests.Documentation;

/// <summary>Generates the JSON schema for editors from the CRD in deploy/. The schema also rejects unknown fields.</summary>
public sealed class ManifestSchemaTests
{
    [Fact]
    public void Editor_schema_matches_the_CRD()
    {
        var definition = Manifests.Parse(File.ReadAllText(Checkout.File("deploy", "definitions.yaml")).Split("\n---\n")[0])!;
        var version = definition["spec"]!["versions"]![0]!;
        var schema = version["schema"]!["openAPIV3Schema"]!.DeepClone().AsObject();
        var properties = schema["properties"]!.AsObject();
        properties.Remove("status");
        properties["apiVersion"] = new JsonObject { ["const"] = $"{definition["spec"]!["group"]}/{version["name"]}" };
        properties["kind"] = new JsonObject { ["const"] = definition["spec"]!["names"]!["kind"]!.DeepClone() };
        schema["required"] = new JsonArray("apiVersion", "kind", "metadata", "spec");
        Close(schema);
        schema.Insert(0, "$schema", "http://json-schema.org/draft-07/schema#");

        GeneratedPage.Matches(
            schema.ToJsonString(
                new JsonSerializerOptions
                {
                    WriteIndented = true,
                    Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
                }
            ) + "\n",
            "src",
            "Domains",
            "Etcd",
            "Spec",
            "document.schema.json"
        );
    }

    /// <summary>Forbids additional properties in every object that lists its properties, and removes Kubernetes keywords.</summary>
    private static void Close(JsonNode? node)
    {
        switch (node)
        {
            case JsonObject map:
                if (map["properties"] is JsonObject && map["additionalProperties"] is null)
                {
                    map["additionalProperties"] = false;
                }

                if (map["x-kubernetes-int-or-string"] is not null)
                {
                    map.Insert(0, "type", new JsonArray("integer", "string"));
                }

                map.Remove("nullable");
                foreach (var key in map.Select(entry => entry.Key).Where(key => key.StartsWith("x-", StringComparison.Ordinal)).ToList())
                {
                    map.Remove(key);
                }

                foreach (var (_, value) in map)
                {
                    Close(value);
                }

                break;
            case JsonArray list:
                foreach (var value in list)
                {
                    Close(value);
                }

                break;
        }
    }
}
