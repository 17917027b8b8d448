namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>The suffixes that are appended to the cluster name to form the names of its Secrets.</summary>
internal static class EtcdSecretSuffixes
{
    public const string Authority = "-ca";
    public const string Client = "-client-tls";
    public const string Operator = "-operator-tls";

    /// <summary>The suffix of a member's Secret, which is followed by the member index.</summary>
    public const string Member = "-tls-";

    /// <summary>
    /// The suffix of a user's Secret, which is followed by the user name. Cluster names cannot contain a dot, so the result never collides
    /// with another cluster's Secret.
    /// </summary>
    public const string User = "-user.";

    /// <summary>Returns whether the suffix belongs to a certificate Secret that the operator writes.</summary>
    public static bool IsOfCertificate(string suffix) =>
        suffix is Client or Operator
        || suffix.StartsWith(User, StringComparison.Ordinal)
        || (suffix.StartsWith(Member, StringComparison.Ordinal) && IsIndex(suffix[Member.Length..]));

    /// <summary>Returns whether the text has the format of a member index.</summary>
    public static bool IsIndex(string text) => text.Length > 0 && text.All(char.IsAsciiDigit);
}
