using GitOpsOperator.Demo.Environments;

namespace GitOpsOperator.Demo;

/// <summary>The options of a demo run.</summary>
/// <param name="Example">The folder with the initial content of the repository.</param>
/// <param name="Keep">True to keep the environment running after the last step, until the user interrupts the demo.</param>
/// <param name="All">True to run all steps instead of only the main steps.</param>
/// <param name="UsesGitea">True to host the repository on a real Gitea.</param>
public sealed record DemoOptions(EnvironmentOptions Environment, string Example, bool Keep, bool All = false, bool UsesGitea = false);
