namespace GitOpsOperator.Sync.Git.Signatures;

/// <summary>
/// A signature by an SSH key. It is judged for now, not for when the commit says that it was made: whoever has an old key could say
/// anything.
/// </summary>
/// <param name="file">File with the signature.</param>
/// <param name="signed">The text that it is to be of.</param>
internal sealed class SshSignature(string file, string signed)
{
    /// <summary>Returns whether one of the keys of the file has made it.</summary>
    /// <exception cref="IOException">ssh-keygen does not start or end.</exception>
    public async Task<bool> IsByAnyAsync(string keysFile, CancellationToken cancellationToken)
    {
        // ssh-keygen wants to be told who is said to have signed, and says itself who may be meant.
        var names = await AskAsync(["find-principals", "-f", keysFile], cancellationToken);
        foreach (var name in names.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            if ((await AskAsync(["verify", "-n", SshKeygen.Purpose, "-f", keysFile, "-I", name], cancellationToken)).IsGood)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Returns the key that has made it, whoever's that is, as <c>ED25519 key SHA256:…</c>; null where none has.</summary>
    /// <exception cref="IOException">ssh-keygen gives no verdict.</exception>
    public async Task<string?> FindKeyAsync(CancellationToken cancellationToken)
    {
        var answer = await AskAsync(["check-novalidate", "-n", SshKeygen.Purpose], cancellationToken);
        if (answer.IsGood)
        {
            return answer.Output.Split(" with ")[^1].Trim();
        }

        // Any other failure is the program's own, and says nothing of the signature.
        return answer.Output.Contains("Could not verify signature", StringComparison.Ordinal)
            ? null
            : throw new IOException($"ssh-keygen could not check a signature: {answer.Reason}");
    }

    private Task<SshKeygenAnswer> AskAsync(string[] question, CancellationToken cancellationToken) =>
        SshKeygen.RunAsync([.. question, "-s", file], signed, cancellationToken);
}
