namespace GitOpsOperator.Domains.Alertmanager.Configuration;

/// <summary>A template file that Alertmanager loads from a user's ConfigMap or Secret instead of from the operator's Secret.</summary>
/// <param name="Path">The path of the file in the pod.</param>
internal sealed record MountedTemplate(ReferencedObject Source, string Key, string Path, string Text)
{
    public string FileName => Path[(Path.LastIndexOf('/') + 1)..];

    /// <summary>Omits the text, because it may come from a Secret.</summary>
    public override string ToString() => $"template {Key} in {Source}";
}
