namespace GitOpsOperator.Cli.Folders;

/// <summary>A temporary directory for one command. The directory is deleted when this object is disposed.</summary>
internal sealed class ScratchFolder : IDisposable
{
    public string Path { get; } = Directory.CreateTempSubdirectory("gitops-operator-").FullName;

    public string MirrorPath => System.IO.Path.Combine(Path, "mirror");

    public void Dispose() => Directory.Delete(Path, recursive: true);
}
