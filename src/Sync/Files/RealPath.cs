namespace GitOpsOperator.Sync.Files;

/// <summary>Resolves symbolic links, so that folder paths can be compared. On macOS, even the temporary folder is behind a link.</summary>
public static class RealPath
{
    public static string Resolve(string path)
    {
        var folder = new DirectoryInfo(Path.GetFullPath(path));
        if (folder.Parent is not { } parent)
        {
            return folder.FullName;
        }

        var pathInRealParent = Path.Combine(Resolve(parent.FullName), folder.Name);
        var linkTarget = Directory.Exists(pathInRealParent) ? Directory.ResolveLinkTarget(pathInRealParent, returnFinalTarget: true) : null;
        return linkTarget is null ? pathInRealParent : Resolve(linkTarget.FullName);
    }
}
