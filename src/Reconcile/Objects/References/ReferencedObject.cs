namespace GitOpsOperator.Reconcile.Objects.References;

/// <param name="IsSecret">True if the object is a Secret, or false if it is a ConfigMap.</param>
public readonly record struct ReferencedObject(bool IsSecret, string Namespace, string Name)
{
    public override string ToString() => $"{(IsSecret ? "Secret" : "ConfigMap")} {Namespace}/{Name}";
}
