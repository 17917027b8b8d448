namespace GitOpsOperator.Sandbox.Api.Access;

/// <summary>A role's permission to use one verb on one resource.</summary>
/// <param name="Role">The role's kind and name, such as <c>ClusterRole/gitops-operator</c>.</param>
/// <param name="Namespace">The namespace in which the rule applies, or null for all namespaces.</param>
/// <param name="Name">The name of the object to which the rule applies, or null for all objects.</param>
internal sealed record AccessRule(string Role, string? Namespace, string Verb, string Group, string Resource, string? Name)
{
    public bool Allows(AccessRequest request) =>
        (Verb == "*" || Verb == request.Verb)
        && (Group == "*" || Group == request.Group)
        && (Resource == "*" || Resource == request.Resource)
        && (Namespace is null || Namespace == request.Namespace)
        && (Name is null || Name == request.Name);

    public override string ToString()
    {
        var resource = Group.Length == 0 ? Resource : $"{Resource}.{Group}";
        return $"{Role}: {Verb} {resource}{(Name is null ? "" : $" {Name}")}";
    }
}
