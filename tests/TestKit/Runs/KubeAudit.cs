using System.Text.RegularExpressions;
using GitOpsOperator.Demo.Environments;
using GitOpsOperator.Sandbox.Api.Access;

namespace GitOpsOperator.TestKit.Runs;

/// <summary>The audit log of a real kube-apiserver.</summary>
internal static partial class KubeAudit
{
    private const string Operator = $"system:serviceaccount:{OperatorAccess.Namespace}:{OperatorAccess.Account}";

    /// <summary>Returns the RBAC rules that allowed the operator's requests, in the format of <see cref="AccessRule"/>.</summary>
    public static IEnumerable<string> UsedRules(string log) =>
        // Skip the last line, because the server may still be writing it.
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

        // A server-side apply that creates an object also needs the create permission, but the audit log records only the patch verb.
        if ((int?)entry["responseStatus"]?["code"] == 201)
        {
            yield return (rule with { Verb = "create" }).ToString();
        }
    }

    [GeneratedRegex("^RBAC: allowed by .+ of (ClusterRole|Role) \"([^\"]+)\"")]
    private static partial Regex AllowingRole();
}
