using System.Collections.ObjectModel;
using GitOpsOperator.Operator.Configuration.Reading;
using GitOpsOperator.Operator.Outputs.Viewers;

namespace GitOpsOperator.Operator.Configuration;

/// <summary>Grants the holder of a token read access to the web UI.</summary>
public sealed class ViewerConfiguration
{
    /// <summary>
    /// Path to a file that contains the viewer's token. In a browser, enter the token as the password. The file is read again on each
    /// request. Each line is accepted as a token, so you can list the old and new tokens during a rotation.
    /// </summary>
    public string TokenFile { get; set; } = "";

    /// <summary>
    /// Names of the repositories whose clusters, pull requests and errors the viewer can see. If omitted, the viewer can see all
    /// repositories. An empty list hides all repositories.
    /// </summary>
    [PresentWhenEmpty]
    public Collection<string>? Repositories { get; set; }

    /// <summary>
    /// Namespaces whose clusters the viewer can see, such as <c>team-a</c> or <c>team-a-*</c>. If omitted, the viewer can see all
    /// namespaces. If set, the viewer sees no pull requests, rollouts or details of repository errors.
    /// </summary>
    [PresentWhenEmpty]
    public Collection<string>? Namespaces { get; set; }

    internal Viewer Viewer => new(TokenFile, Repositories?.ToImmutableArray(), Namespaces?.ToImmutableArray());

    internal IEnumerable<string> Validate(string path, IEnumerable<string> configuredRepositoryNames)
    {
        if (TokenFile.Length == 0)
        {
            yield return $"{path}.tokenFile: missing token file. Each viewer needs a token to access the web UI";
        }

        foreach (var unknownName in (Repositories ?? []).Except(configuredRepositoryNames))
        {
            yield return $"{path}.repositories: unknown repository '{unknownName}'. Specify the name of a configured repository, "
                + "or omit the option to allow all repositories";
        }
    }
}
