using GitOpsOperator.Sync.Rendering.Inputs;

namespace GitOpsOperator.Cli.Folders;

/// <summary>The flags that tell a command which Flux and Argo CD sources refer to a checkout.</summary>
internal sealed class IdentityOptions(Command command)
{
    private readonly Option<string[]> _destinations = command.AddOption<string[]>(
        "--argo-destination",
        "Name or server URL of your Kubernetes cluster in Argo CD. Can be repeated. Defaults to in-cluster"
    );
    private readonly Option<string[]> _urls = command.AddOption<string[]>(
        "--repository-url",
        "Another URL that Flux or Argo CD uses for this repository. Can be repeated"
    );

    public RepositoryIdentity Read(ParseResult parsed) =>
        new([.. parsed.GetValue(_urls) ?? []], Ref: null) { ArgoDestinations = parsed.GetValue(_destinations) ?? [] };
}
