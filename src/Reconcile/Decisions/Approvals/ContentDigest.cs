using System.Security.Cryptography;
using System.Text;

namespace GitOpsOperator.Reconcile.Decisions.Approvals;

/// <summary>Computes the short digest that a user copies into an annotation to approve specific content.</summary>
public static class ContentDigest
{
    private const int Length = 16;

    /// <summary>
    /// Computes the digest of a list of strings. The digest includes the length of each string, so moving text from one string to the next
    /// changes the digest.
    /// </summary>
    public static string Compute(IEnumerable<string> parts)
    {
        var content = string.Concat(parts.Select(part => $"{part.Length}:{part}\n"));
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(content)))[..Length];
    }
}
