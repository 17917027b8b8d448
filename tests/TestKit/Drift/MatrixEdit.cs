namespace GitOpsOperator.TestKit.Drift;

public enum EditOperation
{
    Change,
    Add,
    Remove,
}

/// <summary>One manual edit of the drift matrix. It reads raw JSON, so its result is independent of the operator's comparison.</summary>
/// <param name="Original">The object before the edit.</param>
/// <param name="Path">The JSON pointer of the edited field.</param>
/// <param name="Value">The new value, or null to remove the field.</param>
public sealed record MatrixEdit(JsonNode Original, string Path, JsonNode? Value)
{
    private const string Template = "/spec/template";
    private const string Container = Template + "/spec/containers/0";

    public string Target => RawObjects.FormatTarget(Original);

    public string Patch =>
        new JsonArray(
            new JsonObject
            {
                ["op"] = Value is null ? "remove" : "add",
                ["path"] = Path,
                ["value"] = Value?.DeepClone(),
            }
        ).ToJsonString();

    /// <summary>Returns no edit if Kubernetes allows none that affects a server. Throws for an unknown kind, so none is omitted.</summary>
    public static IEnumerable<MatrixEdit> Create(JsonNode item, EditOperation operation) =>
        ChooseField(item, operation) is var (path, value) ? [new(item, path, JsonNode.Parse(value))] : [];

    /// <summary>Returns whether an object, or a pod that was created from it, has the edit.</summary>
    public bool IsPresentIn(JsonNode item)
    {
        var isOwnPod =
            $"{item["kind"]}" == "Pod"
            && $"{item["spec"]!["hostname"]}".StartsWith($"{Original["metadata"]!["name"]}-", StringComparison.Ordinal);
        if (isOwnPod && Path.StartsWith(Template, StringComparison.Ordinal))
        {
            return JsonNode.DeepEquals(Read(item, Path[Template.Length..]), Value);
        }

        return RawObjects.FormatTarget(item) == Target && JsonNode.DeepEquals(Read(item, Path), Value);
    }

    private static (string Path, string Value)? ChooseField(JsonNode item, EditOperation operation) =>
        ($"{item["kind"]}", operation) switch
        {
            ("StatefulSet", EditOperation.Change) when Read(item, $"{Container}/args") is null => ($"{Container}/command/0", "\"env\""),
            ("StatefulSet" or "DaemonSet", EditOperation.Change) => ($"{Container}/args/0", "\"--max-request-bytes=1024\""),
            ("StatefulSet" or "DaemonSet", EditOperation.Add) when Read(item, $"{Container}/env") is null => (
                $"{Container}/env",
                """[{"name":"GOGC","value":"1"}]"""
            ),
            ("StatefulSet" or "DaemonSet", EditOperation.Add) => ($"{Container}/env/0", """{"name":"GOGC","value":"1"}"""),
            ("StatefulSet", EditOperation.Remove) when Read(item, $"{Container}/livenessProbe") is null => (
                $"{Container}/readinessProbe",
                "null"
            ),
            ("StatefulSet" or "DaemonSet", EditOperation.Remove) => ($"{Container}/livenessProbe", "null"),
            ("Pod", EditOperation.Change) => ("/spec/containers/0/image", $"\"mirror.example/{Read(item, "/spec/containers/0/image")}\""),
            ("Pod", EditOperation.Remove) => ("/metadata/labels/app.kubernetes.io~1managed-by", "null"),
            ("Service", EditOperation.Change) => ("/spec/ports/0/targetPort", "1"),
            ("Service", EditOperation.Add) => ("/spec/sessionAffinity", "\"ClientIP\""),
            ("Service" or "PodDisruptionBudget", EditOperation.Remove) => ("/spec/selector", "null"),
            ("PodDisruptionBudget", EditOperation.Change) => (
                Read(item, "/spec/minAvailable") is null ? "/spec/maxUnavailable" : "/spec/minAvailable",
                "9"
            ),
            ("PodDisruptionBudget", EditOperation.Add) => ("/spec/selector/matchLabels/added", "\"1\""),
            ("NetworkPolicy", EditOperation.Change) => ("/spec/ingress/0/ports/0/port", "1"),
            ("NetworkPolicy", EditOperation.Add) => ("/spec/egress", """[{"ports":[{"port":1,"protocol":"TCP"}]}]"""),
            ("NetworkPolicy", EditOperation.Remove) => ("/spec/ingress", "null"),
            ("Secret", not EditOperation.Change) when $"{item["type"]}" == "kubernetes.io/tls" => null,
            ("ConfigMap" or "Secret", EditOperation.Change) => (FindLastKey(item), "\"ZWRpdGVk\""),
            ("ConfigMap" or "Secret", EditOperation.Add) => ("/data/ETCD_MAX_REQUEST_BYTES", "\"1024\""),
            ("ConfigMap" or "Secret", EditOperation.Remove) => (FindLastKey(item), "null"),
            ("Pod", EditOperation.Add) or ("PersistentVolumeClaim", _) => null,
            _ => throw new NotSupportedException($"The drift matrix has no edit for {RawObjects.FormatTarget(item)}. Add one here"),
        };

    private static string FindLastKey(JsonNode item) =>
        $"/data/{item["data"]!.AsObject().Select(entry => entry.Key).Max(StringComparer.Ordinal)}";

    private static JsonNode? Read(JsonNode item, string path) =>
        path.Split('/')
            .Skip(1)
            .Aggregate((JsonNode?)item, (node, name) =>
                node is JsonArray items ? items.FirstOrDefault() : node?[name.Replace("~1", "/", StringComparison.Ordinal)]
            );
}
