namespace GitOpsOperator.Sync.Git;

/// <summary>OpenSSH's programs end at once when <c>/etc/passwd</c> does not have the user that runs them.</summary>
internal static class UnknownUser
{
    public const string Remedy = "OpenSSH needs a user of /etc/passwd: run the operator as the image's own user, 1654";

    public static bool IsIn(string said) => said.Contains("No user exists for uid", StringComparison.Ordinal);
}
