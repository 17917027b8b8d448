namespace GitOpsOperator.Sync.Git;

/// <summary>Detects the error that OpenSSH programs report if the current user ID is not in <c>/etc/passwd</c>.</summary>
internal static class UnknownUser
{
    public const string Remedy = "OpenSSH requires a user entry in /etc/passwd. Run the operator as the image's default user, UID 1654";

    public static bool IsReportedIn(string output) => output.Contains("No user exists for uid", StringComparison.Ordinal);
}
