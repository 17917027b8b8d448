namespace GitOpsOperator.Domains.Etcd.Spec.Security;

/// <summary>The suffixes that are appended to the cluster name to form the names of its Secrets.</summary>
internal static class EtcdSecretSuffixes
{
    public const string Authority = "-ca";
    public const string Client = "-client-tls";
    public const string Operator = "-operator-tls";

    /// <summary>The suffix for a member's Secret. The member index is appended to this suffix.</summary>
    public const string Member = "-tls-";

    /// <summary>
    /// The suffix for a user's Secret. The user name is appended to this suffix. Cluster names cannot contain a dot, so the resulting name
    /// never collides with another cluster's Secret.
    /// </summary>
    public const string User = "-user.";

    /// <summary>Returns whether the operator stores one of the cluster's certificates in the Secret with this name.</summary>
    public static bool IsCertificateSecret(string secret, string cluster) =>
        secret.StartsWith(cluster, StringComparison.Ordinal) && IsCertificateSuffix(secret[cluster.Length..]);

    public static bool IsCertificateSuffix(string suffix)
    {
        var isUserSuffix = suffix.StartsWith(User, StringComparison.Ordinal);
        var isMemberSuffix = suffix.StartsWith(Member, StringComparison.Ordinal) && IsIndex(suffix[Member.Length..]);
        return suffix is Client or Operator || isUserSuffix || isMemberSuffix;
    }

    public static bool IsIndex(string text) => text.Length > 0 && text.All(char.IsAsciiDigit);
}
