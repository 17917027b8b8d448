namespace GitOpsOperator.Sync.Git;

/// <summary>Detects the error that OpenSSH programs report if the current user ID is not in <c>/etc/passwd</c>.</summary>
internal static class UnknownUser
{
    public const string Remedy = "OpenSSH needs a user of /etc/passwd: run the operator as the image's own user, 1654";

    public static bool IsIn(string said) => said.Contains("No user exists for uid", StringComparison.Ordinal);
}
