namespace GitOpsOperator.Specs.Manifests;

/// <summary>The names of the source that consists of the objects which users apply with kubectl or Helm.</summary>
public static class AppliedSource
{
    /// <summary>Appears wherever a repository's name does. No repository can have this name, because of its uppercase letter.</summary>
    public const string Name = "appliedObjects";

    /// <summary>Recorded on a cluster's objects instead of a repository's URL.</summary>
    public const string Url = "kubernetes://applied-objects";

    /// <summary>Names the source that may take over a cluster: <see cref="Applied"/> or <see cref="Git"/>.</summary>
    public const string Annotation = "gitops-operator.dev/source";

    public const string Applied = "Applied";

    public const string Git = "Git";
}
