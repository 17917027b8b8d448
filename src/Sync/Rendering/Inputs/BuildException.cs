using GitOpsOperator.Specs;

namespace GitOpsOperator.Sync.Rendering.Inputs;

/// <summary>A folder cannot be rendered. The message states the cause and the fix.</summary>
internal sealed class BuildException(SourceLocation location, string message, string fieldPath = "") : Exception(message)
{
    public Finding Finding => new(FindingSeverity.Error, location, fieldPath, Message, RenderRules.BuildFailed.Id);
}

/// <summary>
/// Reports that rendering exceeded one of the repository's limits. The message completes a sentence whose subject is the revision.
/// </summary>
internal sealed class RenderLimitException(string message) : Exception(message);
