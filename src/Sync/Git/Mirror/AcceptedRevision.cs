namespace GitOpsOperator.Sync.Git.Mirror;

/// <summary>
/// Stores the last accepted revision of the remote repository in a file. The file is kept when the local mirror is rebuilt. Without the
/// file, the operator could not detect a force push after a rebuild.
/// </summary>
/// <param name="source">The repository URL and ref. A revision that was stored for a different URL or ref is ignored.</param>
internal sealed class AcceptedRevision(string directory, string source)
{
    private readonly string _file = Path.Combine(directory, BareFolder.OperatorFilePrefix + "accepted");

    /// <summary>Returns null if the file is missing, is invalid, or was written for a different URL or ref.</summary>
    public string? Read()
    {
        try
        {
            var fields = File.Exists(_file) ? File.ReadAllText(_file).Split(' ', 2) : [];
            if (fields is not [var revision, var storedSource])
            {
                return null;
            }

            var isValid = storedSource == source && RefSelector.IsCommit(revision);
            return isValid ? revision : null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The caller falls back to the mirror's ref, which records the same revision.
            return null;
        }
    }

    /// <exception cref="IOException">The file cannot be written.</exception>
    public void Write(string revision)
    {
        var temporaryFile = _file + ".half";
        File.WriteAllText(temporaryFile, $"{revision} {source}");
        File.Move(temporaryFile, _file, overwrite: true);
    }
}
