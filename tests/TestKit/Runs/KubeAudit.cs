using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using GitOpsOperator.Demo.Environments;
using GitOpsOperator.Sandbox.Api.Access;

namespace GitOpsOperator.TestKit.Runs;

/// <summary>The audit log of a real kube-apiserver.</summary>
internal static partial class KubeAudit
{
    private const string Operator = $"system:serviceaccount:{OperatorAccess.Namespace}:{OperatorAccess.Account}";

    /// <summary>Returns the rules that allowed the operator's requests, spelled as by <see cref="AccessRule"/>.</summary>
    public static IEnumerable<string> UsedRules(string log) =>
        // The server may be in the middle of the last line.
        log.Split('\n').SkipLast(1).Select(line => JsonNode.Parse(line)!).SelectMany(UsedRules);

    private static IEnumerable<string> UsedRules(JsonNode entry)
    {
        var role = AllowingRole().Match($"{entry["annotations"]?["authorization.k8s.io/reason"]}");
        if ($"{entry["user"]?["username"]}" != Operator || !role.Success || entry["objectRef"] is not { } target)
        {
            yield break;
        }

        var resource = $"{target["resource"]}/{target["subresource"]}".TrimEnd('/');
        var rule = new AccessRule($"{role.Groups[1]}/{role.Groups[2]}", null, $"{entry["verb"]}", $"{target["apiGroup"]}", resource, null);
        yield return rule.ToString();

        // An apply that creates the object needs the right to create, too, and the log names only the patch.
        if ((int?)entry["responseStatus"]?["code"] == 201)
        {
            yield return (rule with { Verb = "create" }).ToString();
        }
    }

    [GeneratedRegex("^RBAC: allowed by .+ of (ClusterRole|Role) \"([^\"]+)\"")]
    private static partial Regex AllowingRole();
}
