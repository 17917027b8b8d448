using System.Text;

namespace GitOpsOperator.Sync.Git.Signatures;

/// <summary>Verifies signatures against the trusted keys. The key files are read for each verification.</summary>
/// <param name="sshFile">An SSH <c>allowed_signers</c> file, or null if no SSH key is trusted.</param>
/// <param name="openPgpFile">A file with ASCII-armored public keys, or null if no OpenPGP key is trusted.</param>
internal sealed class TrustedKeys(string? sshFile, string? openPgpFile, TimeProvider time)
{
    public const string InvalidSignature = "the signature is malformed or does not match the signed content";

    /// <returns>The reason to reject the commit or tag, or null if the signature is valid and trusted.</returns>
    /// <exception cref="IOException">The verification could not be performed.</exception>
    public async Task<string?> FindSignatureErrorAsync(GitSignature? signature, CancellationToken cancellationToken) =>
        signature switch
        {
            null => "the signature is missing",
            { IsValidUtf8: false } => "the signed content is not valid UTF-8",
            { IsSsh: true } => sshFile is null
                ? "the signature uses an SSH key, but verify.keys is not set"
                : await FindSshErrorAsync(sshFile, signature, cancellationToken),
            { IsOpenPgp: true } => openPgpFile is null
                ? "the signature uses an OpenPGP key, but verify.openPgpKeys is not set"
                : (await OpenPgpKeys.ReadAsync(openPgpFile, time.GetUtcNow(), cancellationToken)).FindSignatureError(signature),
            _ => "only SSH and OpenPGP signatures are supported",
        };

    private static async Task<string?> FindSshErrorAsync(string file, GitSignature signature, CancellationToken cancellationToken)
    {
        // Read the file first to detect errors, because ssh-keygen treats an unreadable file as empty.
        await File.ReadAllBytesAsync(file, cancellationToken);
        var folder = Directory.CreateTempSubdirectory("signature-");
        try
        {
            var path = Path.Combine(folder.FullName, "signature");
            await File.WriteAllTextAsync(path, signature.Text, new UTF8Encoding(false), cancellationToken);
            var ssh = new SshSignature(path, signature.Payload);
            if (await ssh.IsTrustedAsync(file, cancellationToken))
            {
                return null;
            }

            return await ssh.FindKeyAsync(cancellationToken) is { } key
                ? $"the signing key ({key}) is not listed in {file}"
                : InvalidSignature;
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}
