namespace GitOpsOperator.Sync.Git;

/// <summary>Who the commits of the status branch are by.</summary>
public sealed record StatusAuthor
{
    /// <summary>Name of author and committer.</summary>
    public string Name { get; init; } = "gitops-operator";

    /// <summary>Their address. A forge counts a signature only where this is an address of the account that has the key.</summary>
    public string Email { get; init; } = "gitops-operator@noreply.invalid";

    /// <summary>
    /// File with the private SSH key that signs each commit, without a passphrase, by its absolute path; read again at each use. Empty:
    /// commits are not signed.
    /// </summary>
    public string SigningKeyFile { get; init; } = "";

    internal IEnumerable<string> Validate()
    {
        foreach (var (option, value) in ((string, string)[])[("name", Name), ("email", Email)])
        {
            if (!value.Any(char.IsLetterOrDigit) || value.Any(letter => char.IsControl(letter) || letter is '<' or '>'))
            {
                yield return $"statusAuthor.{option} '{Redaction.Printable(value)}' is not usable; give one line without < and >";
            }
        }

        if (SigningKeyFile.Length > 0 && !Path.IsPathRooted(SigningKeyFile))
        {
            yield return $"statusAuthor.signingKeyFile '{Redaction.Printable(SigningKeyFile)}' is no absolute path";
        }
    }
}
