using GitOpsOperator.Reconcile.Objects.Writing;

namespace GitOpsOperator.Reconcile.Objects.References;

/// <summary>Builds the message for a referenced Secret or ConfigMap that the operator has no permission to read.</summary>
public static class DeniedRead
{
    /// <param name="secretsRole">The ClusterRole in <c>deploy/</c> that grants access to Secrets.</param>
    public static string Describe(ReferencedObject referencedObject, string secretsRole)
    {
        var account = Impersonation.Account is { } impersonated ? $"service account {impersonated}" : "the operator";
        var (resource, role) = referencedObject.IsSecret ? ("secrets", secretsRole) : ("configmaps", "gitops-operator");
        return $"cannot read {referencedObject}: {account} needs permission to get {resource} in namespace {referencedObject.Namespace}. "
            + $"ClusterRole {role} grants this permission";
    }
}
