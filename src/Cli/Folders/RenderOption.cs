using GitOpsOperator.Sync.Rendering;

namespace GitOpsOperator.Cli.Folders;

internal sealed class RenderOption : Option<string?>
{
    public RenderOption()
        : base("--render")
    {
        Description =
            "How to read the folder. Use kustomize to build Kustomize folders and follow Flux and Argo CD references. Use plain to read "
            + "each YAML file unchanged. Defaults to the repository's setting, or to kustomize if there is none";
        AcceptOnlyFromAmong("kustomize", "plain", "kustomizeV2");
    }

    /// <returns>Null if the option is not given.</returns>
    public RenderMode? Read(ParseResult parsed) =>
        parsed.GetValue(this) is { } name ? Enum.Parse<RenderMode>(name, ignoreCase: true) : null;
}
