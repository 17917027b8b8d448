using System.Text.Json.Nodes;

namespace GitOpsOperator.Sandbox.Api;

/// <summary>
/// Rejects pods whose ServiceAccount does not exist
/// (https://kubernetes.io/docs/reference/access-authn-authz/service-accounts-admin/#serviceaccount-admission-controller).
/// </summary>
internal static class ServiceAccounts
{
    /// <summary>Kubernetes creates this account in every namespace. The sandbox does not, so the check skips it.</summary>
    private const string Default = "default";

    public static void Check(Store store, ResourceKind kind, string ns, JsonObject node)
    {
        if (
            kind == Kinds.Pod
            && node.Text("spec", "serviceAccountName") is { Length: > 0 } account and not Default
            && !store.List(Kinds.ServiceAccount, ns).Objects.Any(known => known.Name == account)
        )
        {
            throw ApiException.Forbidden(
                kind,
                node.Text("metadata", "name") ?? "",
                $"error looking up service account {ns}/{account}: serviceaccount \"{account}\" not found"
            );
        }
    }
}
