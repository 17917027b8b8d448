namespace GitOpsOperator.Operator.Outputs.Viewers;

/// <summary>A user or client that reads the web UI with a token.</summary>
/// <param name="TokenFile">
/// The file of valid tokens, one per line. Multiple tokens allow rotation. The file is read on every request.
/// </param>
/// <param name="Repositories">
/// The names of the repositories whose clusters, pull requests and errors the viewer may see, or null for all repositories.
/// </param>
internal sealed record Viewer(string TokenFile, ImmutableArray<string>? Repositories)
{
    /// <summary>A viewer with access to all repositories. Every request uses this viewer if no viewers are configured.</summary>
    public static Viewer Unrestricted { get; } = new("", null);

    public bool CanViewAll => Repositories is null;

    public bool CanView(string repository) => Repositories is null || Repositories.Value.Contains(repository);
}
