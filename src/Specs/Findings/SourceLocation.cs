namespace GitOpsOperator.Specs.Findings;

/// <summary>A position in a file of the repository. Line and column numbers start at 1.</summary>
public readonly record struct SourceLocation(string Path, int Line, int Column)
{
    public override string ToString() => $"{Path}:{Line}:{Column}";
}
