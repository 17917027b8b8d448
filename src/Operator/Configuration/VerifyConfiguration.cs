namespace GitOpsOperator.Operator.Configuration;

/// <summary>
/// Configures the verification of commit signatures. The operator verifies the newest commit of the tracked ref before it reads any files.
/// It does not apply new changes until that commit is signed by a trusted key.
/// </summary>
public sealed class VerifyConfiguration
{
    /// <summary>
    /// Absolute path to a file with the trusted SSH keys. The format is described under <c>ALLOWED SIGNERS</c> in the <c>ssh-keygen</c>
    /// manual. The file is read again for each new commit.
    /// </summary>
    public string Keys { get; set; } = "";

    /// <summary>
    /// Absolute path to a file with the trusted OpenPGP keys, in the output format of <c>gpg --export --armor</c>. The file can include
    /// personal keys and the key that the Git provider uses to sign merge commits.
    /// </summary>
    public string OpenPgpKeys { get; set; } = "";
}
