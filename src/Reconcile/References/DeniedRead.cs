using System.Text.RegularExpressions;
using GitOpsOperator.Reconcile.Writing;

namespace GitOpsOperator.Reconcile.References;

/// <summary>Messages about a Secret or ConfigMap that a document names, and that the account of its repository may not read.</summary>
public static partial class DeniedRead
{
    /// <summary>Follows the object's name, and names the account in whose name calls are made now.</summary>
    public static string Words =>
        $"may not be read by {(Impersonation.Account is { } account ? $"the service account {account}" : "this operator")}";

    /// <summary>Returns which right to give to whom, if a reason contains <see cref="Words"/>. Null for any other reason.</summary>
    /// <param name="role">The ClusterRole of deploy/ that has the right to Secrets.</param>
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
