using System.Text.RegularExpressions;
using GitOpsOperator.Reconcile.Writing;

namespace GitOpsOperator.Reconcile.References;

/// <summary>
/// Builds the messages that are shown when the repository's service account lacks permission to read a referenced Secret or ConfigMap.
/// </summary>
public static partial class DeniedRead
{
    /// <summary>
    /// The text that follows the object's name in a message. It names the service account that the operator currently impersonates.
    /// </summary>
    public static string Words =>
        $"may not be read by {(Impersonation.Account is { } account ? $"the service account {account}" : "this operator")}";

    /// <summary>
    /// Returns instructions for granting the missing permission if the reason contains <see cref="Words"/>. Returns null for any other
    /// reason.
    /// </summary>
    /// <param name="role">The ClusterRole in <c>deploy/</c> that grants access to Secrets.</param>
    public static string? FindRemediation(string? reason, string role)
    {
        if (Denial().Match(reason ?? "") is not { Success: true } denial)
        {
            return null;
        }

        var isSecret = denial.Groups["kind"].Value == "Secret";
        return $"Give {denial.Groups["account"]} the right to get {(isSecret ? "secrets" : "configmaps")} in the namespace "
            + $"{denial.Groups["namespace"]}, as the ClusterRole {(isSecret ? role : "gitops-operator")} does; "
            + "it is tried again automatically";
    }

    [GeneratedRegex(
        "(?<kind>Secret|ConfigMap) (?<namespace>[^/ ]+)/[^ ]+(?: key [^ ]+)? may not be read by "
            + "(?<account>this operator|the service account [^ ;:]+)",
        RegexOptions.NonBacktracking
    )]
    private static partial Regex Denial();
}
