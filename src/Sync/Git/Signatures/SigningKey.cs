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
        string[] arguments = ["sign", "-n", SshKeygen.SignatureNamespace, "-P", "", "-f", keyFile];
        var keygenResult = await SshKeygen.RunAsync(arguments, text, cancellationToken);
        if (!keygenResult.Succeeded)
        {
            throw new IOException(DescribeUnusableKey(keyFile, keygenResult.Reason));
        }

        return keygenResult.Output.TrimEnd('\n');
    }

    private static string DescribeUnusableKey(string keyFile, string reason) =>
        $"cannot sign with the key in {keyFile} ({reason}). statusAuthor.signingKeyFile must be a readable OpenSSH private key "
        + "without a passphrase. The operator reads the file again at the next sync.";
}
