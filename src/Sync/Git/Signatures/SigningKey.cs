namespace GitOpsOperator.Sync.Git.Signatures;

/// <summary>The SSH key that status commits are signed with. Its file is read for each signature, so a new key is used at once.</summary>
public static class SigningKey
{
    /// <summary>Returns the signature of a text, as git stores it in a commit.</summary>
    /// <exception cref="IOException">The key cannot sign; the message says why and what to do.</exception>
    public static async Task<string> SignAsync(string keyFile, string text, CancellationToken cancellationToken)
    {
        // With an empty passphrase, a key that has one is refused and nobody is asked.
        var answer = await SshKeygen.RunAsync(["sign", "-n", SshKeygen.Purpose, "-P", "", "-f", keyFile], text, cancellationToken);
        return answer.IsGood ? answer.Output.TrimEnd('\n') : throw new IOException(Unusable(keyFile, answer.Reason));
    }

    private static string Unusable(string keyFile, string reason) =>
        $"the key in {keyFile} cannot sign ({reason}). statusAuthor.signingKeyFile has to be a private SSH key in OpenSSH's format and "
        + "without a passphrase, which the operator may read; a new one there is used at the next sync.";
}
