namespace GitOpsOperator.Sync.Git.Signatures;

/// <summary>
/// Verifies an SSH signature. The key must be valid now, not just at the time of the commit, because the holder of an expired key could
/// backdate a commit.
/// </summary>
internal sealed class SshSignature(string signatureFile, string payload)
{
    /// <exception cref="IOException">ssh-keygen failed to start or timed out.</exception>
    public async Task<bool> IsTrustedAsync(string keysFile, CancellationToken cancellationToken)
    {
        // The verify command requires a principal, so first look up the principals that match the signature's key.
        var principalLookup = await RunKeygenAsync(["find-principals", "-f", keysFile], cancellationToken);
        foreach (var principal in principalLookup.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            string[] arguments = ["verify", "-n", SshKeygen.SignatureNamespace, "-f", keysFile, "-I", principal];
            var keygenResult = await RunKeygenAsync(arguments, cancellationToken);
            if (keygenResult.Succeeded)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>
    /// Returns the signing key in the form <c>ED25519 key SHA256:…</c>, even if the key is not trusted. Returns null if the signature is
    /// invalid.
    /// </summary>
    /// <exception cref="IOException">ssh-keygen failed without checking the signature.</exception>
    public async Task<string?> FindSigningKeyAsync(CancellationToken cancellationToken)
    {
        var keygenResult = await RunKeygenAsync(["check-novalidate", "-n", SshKeygen.SignatureNamespace], cancellationToken);
        if (keygenResult.Succeeded)
        {
            return keygenResult.Output.Split(" with ")[^1].Trim();
        }

        // Any other failure is an error in ssh-keygen and does not mean that the signature is invalid.
        var isInvalidSignature = keygenResult.Output.Contains("Could not verify signature", StringComparison.Ordinal);
        return isInvalidSignature ? null : throw new IOException($"cannot verify a signature with ssh-keygen: {keygenResult.Reason}");
    }

    private Task<SshKeygenResult> RunKeygenAsync(string[] arguments, CancellationToken cancellationToken) =>
        SshKeygen.RunAsync([.. arguments, "-s", signatureFile], payload, cancellationToken);
}
