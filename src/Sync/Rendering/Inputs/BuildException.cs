namespace GitOpsOperator.Sync.Rendering.Inputs;

/// <summary>Thrown when a folder cannot be rendered. The message states the cause and the fix.</summary>
internal sealed class BuildException(SourceLocation location, string message, string fieldPath = "") : Exception(message)
{
    public Finding Finding => new(FindingSeverity.Error, location, fieldPath, Message, RenderRules.BuildFailed.Id);
}

/// <summary>
/// Thrown when rendering exceeds one of the repository's limits. The caller puts the revision's name before the message to form a sentence.
/// </summary>
internal sealed class RenderLimitException(string message) : Exception(message);
