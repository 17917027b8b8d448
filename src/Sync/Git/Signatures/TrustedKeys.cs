using System.Text;

namespace GitOpsOperator.Sync.Git.Signatures;

/// <summary>Whose signatures count. The files are read at each check.</summary>
/// <param name="sshFile">As ssh's <c>allowed_signers</c>; null: no SSH key counts.</param>
/// <param name="openPgpFile">Armored public keys; null: no OpenPGP key counts.</param>
internal sealed class TrustedKeys(string? sshFile, string? openPgpFile, TimeProvider time)
{
    /// <summary>The message for something that is no signature, or the signature of something else.</summary>
    public const string Bad = "its signature is not of this commit";

    /// <returns>Why a commit or tag with this signature is not to be followed; null where it is.</returns>
    /// <exception cref="IOException">It cannot be told; the message says why.</exception>
    public async Task<string?> FindSignatureFaultAsync(GitSignature? signature, CancellationToken cancellationToken) =>
        signature switch
        {
            null => "it is not signed",
            { IsWhole: false } => "its text is not UTF-8, so that its signature cannot be checked",
            { IsOfSsh: true } => sshFile is null
                ? "it is signed by an SSH key, and verify.keys names none"
                : await WhyNotOfSshAsync(sshFile, signature, cancellationToken),
            { IsOfOpenPgp: true } => openPgpFile is null
                ? "it is signed by an OpenPGP key, and verify.openPgpKeys names none"
                : (await OpenPgpKeys.ReadAsync(openPgpFile, time.GetUtcNow(), cancellationToken)).FindSignatureFault(signature),
            _ => "its signature is neither SSH's nor OpenPGP's",
        };

    private static async Task<string?> WhyNotOfSshAsync(string file, GitSignature signature, CancellationToken cancellationToken)
    {
        // ssh-keygen itself takes a file that it cannot read for one without keys.
        await File.ReadAllBytesAsync(file, cancellationToken);
        var folder = Directory.CreateTempSubdirectory("signature-");
        try
        {
            var path = Path.Combine(folder.FullName, "signature");
            await File.WriteAllTextAsync(path, signature.Text, new UTF8Encoding(false), cancellationToken);
            var ssh = new SshSignature(path, signature.Signed);
            if (await ssh.IsByAnyAsync(file, cancellationToken))
            {
                return null;
            }

            return await ssh.FindKeyAsync(cancellationToken) is { } key ? $"it is signed by the {key}, which {file} does not name" : Bad;
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}
