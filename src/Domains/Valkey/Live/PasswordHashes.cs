using System.Security.Cryptography;
using System.Text;

namespace GitOpsOperator.Domains.Valkey.Live;

/// <summary>The hashes of the passwords that a server accepts. This is not a record, so that logs and recordings omit them.</summary>
internal sealed class PasswordHashes(string[] hashes)
{
    public bool Accepts(string password) => hashes.Contains(Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(password))));
}
