namespace GitOpsOperator.Operator.Commands;

/// <summary>A temporary directory for one command. Disposing it deletes the directory.</summary>
internal sealed class ScratchFolder : IDisposable
{
    public string Path { get; } = Directory.CreateTempSubdirectory("gitops-operator-").FullName;

    public void Dispose() => Directory.Delete(Path, recursive: true);
}
