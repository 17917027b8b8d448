using System.Collections.Immutable;
using Cel;

namespace GitOpsOperator.Distribution.Tests.Deploy.Admission;

/// <summary>An API server request, as it is presented to an admission policy.</summary>
/// <param name="Operation">CREATE, UPDATE or DELETE.</param>
/// <param name="Object">The new object, or null for a deletion.</param>
/// <param name="OldObject">The existing object, or null for a creation.</param>
internal sealed record AdmissionRequest(string Operation, JsonObject? Object, JsonObject? OldObject)
{
    public string User { get; init; } = "system:serviceaccount:gitops-operator-system:gitops-operator";

    /// <summary>The annotations of the object's namespace.</summary>
    public ImmutableDictionary<string, string> Annotations { get; init; } = ImmutableDictionary<string, string>.Empty;
}

/// <summary>
/// Evaluates the policies in deploy/admission with a CEL library. The order is the same as in Kubernetes: resource rules, match conditions,
/// variables and validations.
/// </summary>
/// <param name="privileges">The pod privileges that the policy allows, as a CEL list.</param>
internal sealed class AdmissionPolicies(string privileges = "[]")
{
    private readonly CelEnvironment _cel = WithKubernetesFunctions();

    private readonly ImmutableArray<JsonNode> _policies =
    [
        .. Manifests
            .Read(
                File.ReadAllText(Checkout.File("deploy", "admission", "policy.yaml"))
                    .Replace("expression: \"[]\"", $"expression: \"{privileges}\"", StringComparison.Ordinal)
            )
            .Where(item => item.Key.StartsWith("ValidatingAdmissionPolicy ", StringComparison.Ordinal))
            .Select(item => item.Value["spec"]!),
    ];

    private static CelEnvironment WithKubernetesFunctions()
    {
        var environment = new CelEnvironment([], "");
        environment.RegisterFunction("join", [typeof(object[]), typeof(string)], arguments =>
            string.Join((string)arguments[1]!, (object[])arguments[0]!)
        );
        return environment;
    }

    /// <returns>The reasons for denying the request, or an empty array if the request is allowed.</returns>
    public ImmutableArray<string> Refusals(AdmissionRequest request)
    {
        var item = request.Object ?? request.OldObject!;
        var metadata = item["metadata"]!;
        var (group, resource) = GetResource(item);
        var known = new Dictionary<string, object?>
        {
            ["request"] = new Dictionary<string, object?>
            {
                ["operation"] = request.Operation,
                ["name"] = metadata["name"]?.ToString() ?? "",
                ["namespace"] = metadata["namespace"]?.ToString() ?? "",
                ["resource"] = new Dictionary<string, object?> { ["group"] = group, ["resource"] = resource },
                ["userInfo"] = new Dictionary<string, object?> { ["username"] = request.User },
            },
            ["object"] = Value(request.Object),
            ["oldObject"] = Value(request.OldObject),
            ["namespaceObject"] = Value(
                new JsonObject { ["metadata"] = new JsonObject { ["annotations"] = JsonSerializer.SerializeToNode(request.Annotations) } }
            ),
        };
        return
        [
            .. _policies
                .Where(policy =>
                    policy["matchConstraints"]!["resourceRules"]!.AsArray().Any(rule => Matches(rule!, group, resource, request))
                )
                .SelectMany(policy => Refusals(policy, new(known))),
        ];
    }

    private IEnumerable<string> Refusals(JsonNode policy, Dictionary<string, object?> known)
    {
        if (policy["matchConditions"]!.AsArray().Any(condition => !True(condition!["expression"]!, known)))
        {
            yield break;
        }

        var variables = new Dictionary<string, object?>();
        known["variables"] = variables;
        foreach (var variable in policy["variables"]!.AsArray())
        {
            variables[variable!["name"]!.ToString()] = Evaluate(variable["expression"]!, known);
        }

        foreach (var validation in policy["validations"]!.AsArray().Where(validation => !True(validation!["expression"]!, known)))
        {
            yield return validation!["message"]?.ToString() ?? (string)Evaluate(validation["messageExpression"]!, known)!;
        }
    }

    private bool True(JsonNode expression, Dictionary<string, object?> known) => Assert.IsType<bool>(Evaluate(expression, known));

    private object? Evaluate(JsonNode expression, Dictionary<string, object?> known) => _cel.Compile(expression.ToString())(known);

    private static bool Matches(JsonNode rule, string group, string resource, AdmissionRequest request)
    {
        return Has("apiGroups", group) && Has("apiVersions", "v1") && Has("resources", resource) && Has("operations", request.Operation);

        bool Has(string field, string value) => rule[field]!.AsArray().Any(entry => entry!.ToString() == value);
    }

    private static (string Group, string Resource) GetResource(JsonObject item)
    {
        var version = item["apiVersion"]!.ToString();
        return (version.Contains('/', StringComparison.Ordinal) ? version.Split('/')[0] : "", Plural($"{item["kind"]}".ToLowerInvariant()));
    }

    private static string Plural(string kind) => kind.EndsWith('y') ? $"{kind[..^1]}ies" : $"{kind}s";

    private static object? Value(JsonNode? node) =>
        node switch
        {
            null => null,
            // For an empty object, has(volume.emptyDir) is true in Kubernetes but false in the CEL library, so a dummy entry is added.
            JsonObject { Count: 0 } => new Dictionary<string, object?> { [""] = null },
            JsonObject map => map.ToDictionary(entry => entry.Key, entry => Value(entry.Value)),
            JsonArray list => list.Select(Value).ToArray(),
            _ => node.GetValueKind() switch
            {
                JsonValueKind.True => true,
                JsonValueKind.False => false,
                JsonValueKind.Number => (object)node.AsValue().GetValue<JsonElement>().GetDouble(),
                _ => node.ToString(),
            },
        };
}
