namespace GitOpsOperator.Sync.Git.Signatures;

/// <summary>
/// Signs status commits with an SSH key. The key file is read for each signature, so a rotated key takes effect immediately.
/// </summary>
public static class SigningKey
{
    /// <summary>Signs a text and returns the signature in the format that Git stores in a commit.</summary>
    /// <exception cref="IOException">The key is unusable. The message includes the cause and the fix.</exception>
    public static async Task<string> SignAsync(string keyFile, string text, CancellationToken cancellationToken)
    {
        // Pass an empty passphrase, so that ssh-keygen rejects an encrypted key instead of prompting.
        var answer = await SshKeygen.RunAsync(["sign", "-n", SshKeygen.Purpose, "-P", "", "-f", keyFile], text, cancellationToken);
        return answer.IsGood ? answer.Output.TrimEnd('\n') : throw new IOException(Unusable(keyFile, answer.Reason));
    }

    private static string Unusable(string keyFile, string reason) =>
        $"the key in {keyFile} cannot sign ({reason}). statusAuthor.signingKeyFile has to be a private SSH key in OpenSSH's format and "
        + "without a passphrase, which the operator may read; a new one there is used at the next sync.";
}
