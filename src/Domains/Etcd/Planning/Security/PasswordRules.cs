using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>Handles users whose password Secret is missing or unusable. Such a user keeps the credentials that currently work.</summary>
internal static class PasswordRules
{
    /// <summary>The revision of an etcd cluster to which no client has written.</summary>
    private const long EmptyRevision = 1;

    /// <summary>
    /// Returns true if authentication must not be enabled yet, because a misspelled Secret name would lock out running applications. A
    /// cluster without data has no such applications, so a new cluster is protected from the start.
    /// </summary>
    public static bool PostponesEnabling(EtcdPlanningContext context) =>
        context is { Record.HasAuth: false, Live.Auth.IsOn: false }
        && ListErrors(context).Any()
        && context.Statuses.Any(status => status.Revision > EmptyRevision);

    /// <summary>
    /// Returns true if an unusable Secret keeps the operator from enabling authentication or from setting a user's first password.
    /// </summary>
    public static bool IsAnyPending(EtcdPlanningContext context) =>
        PostponesEnabling(context) || ListErrors(context).Any(failure => context.Live.Auth!.FindUser(failure.User.Name)?.Password is null);

    /// <summary>Reports unusable Secrets. This rule runs after the rules that change members, so that it blocks no repair.</summary>
    public static Blocked? ReportUnusable(EtcdPlanningContext context)
    {
        if (ListErrors(context).ToArray() is not [var first, .. var others])
        {
            return null;
        }

        var alsoAffected = others.Length == 0 ? "" : $" (also affected: {string.Join(", ", others.Select(other => other.User.Name))})";
        var effect = PostponesEnabling(context) ? "Authentication is not enabled yet" : "Existing users keep their current credentials";
        if (first.Error.IsLoginError)
        {
            return new(
                EtcdBlockers.PasswordUnusable,
                $"cannot verify the password of etcd user {first.User.Name}: {first.Error.Reason}{alsoAffected}. {effect}",
                "Check the members' logs, their CPU limit, and the etcd flags auth-token and bcrypt-cost. The operator retries the "
                    + "login automatically"
            );
        }

        return new(
            EtcdBlockers.PasswordUnusable,
            $"cannot set the password of etcd user {first.User.Name}: {first.Error.Reason}{alsoAffected}. {effect}",
            $"Store the password under the key {first.User.Password!.Key} in Secret {first.User.Password.Secret} in namespace "
                + $"{context.Live.Cluster.Namespace}, or correct spec.auth.users. The operator then resumes automatically"
        );
    }

    private static IEnumerable<(EtcdUser User, PasswordError Error)> ListErrors(EtcdPlanningContext context) =>
        from user in context.Accepted.Spec.Auth?.Users ?? []
        let error = context.Live.Auth?.FindPasswordError(user)
        where error is not null
        select (user, error!);
}
