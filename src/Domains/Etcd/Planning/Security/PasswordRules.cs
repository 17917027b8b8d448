using static GitOpsOperator.Reconcile.Decisions.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning.Security;

/// <summary>Handles users whose password Secret is missing or unusable. Such a user keeps the credentials that currently work.</summary>
internal static class PasswordRules
{
    /// <summary>The revision of an etcd cluster to which no client has written.</summary>
    private const long EmptyRevision = 1;

    /// <summary>
    /// Returns true if authentication must not be enabled yet, because a misspelled Secret name would lock out running applications. A
    /// cluster without data has no such applications, so a new cluster is protected from the start.
    /// </summary>
    public static bool MustPostponeAuthentication(EtcdPlanningContext context) =>
        context is { Record.HasAuth: false, Live.Auth.IsEnabled: false }
        && ListPasswordFailures(context).Any()
        && context.Statuses.Any(status => status.Revision > EmptyRevision);

    /// <summary>
    /// Returns true if an unusable Secret keeps the operator from enabling authentication or from setting a user's first password.
    /// </summary>
    public static bool IsAnyPasswordPending(EtcdPlanningContext context) =>
        MustPostponeAuthentication(context)
        || ListPasswordFailures(context).Any(failure => context.Live.Auth!.FindUser(failure.User.Name)?.Password is null);

    /// <summary>Reports unusable Secrets. This rule runs after the rules that change members, so that it blocks no repair.</summary>
    public static Blocked? DecideUnusablePasswordBlocker(EtcdPlanningContext context)
    {
        if (ListPasswordFailures(context).ToArray() is not [var firstFailure, .. var otherFailures])
        {
            return null;
        }

        var alsoAffected =
            otherFailures.Length == 0 ? "" : $" (also affected: {string.Join(", ", otherFailures.Select(failure => failure.User.Name))})";
        var effect = MustPostponeAuthentication(context)
            ? "Authentication is not enabled yet"
            : "Existing users keep their current credentials";
        if (firstFailure.Error.IsLoginError)
        {
            return new(
                EtcdBlockers.PasswordUnusable,
                $"cannot verify the password of etcd user {firstFailure.User.Name}: {firstFailure.Error.Reason}{alsoAffected}. {effect}",
                "Check the members' logs, their CPU limit, and the etcd flags auth-token and bcrypt-cost. The operator retries the "
                    + "login automatically"
            );
        }

        return new(
            EtcdBlockers.PasswordUnusable,
            $"cannot set the password of etcd user {firstFailure.User.Name}: {firstFailure.Error.Reason}{alsoAffected}. {effect}",
            $"Store the password under the key {firstFailure.User.Password!.Key} in Secret {firstFailure.User.Password.Secret} "
                + $"in namespace {context.Live.Cluster.Namespace}, or correct spec.auth.users. The operator then resumes automatically"
        );
    }

    private static IEnumerable<PasswordFailure> ListPasswordFailures(EtcdPlanningContext context)
    {
        foreach (var user in context.Accepted.Spec.Auth?.Users ?? [])
        {
            if (context.Live.Auth?.FindPasswordError(user) is { } error)
            {
                yield return new(user, error);
            }
        }
    }

    private sealed record PasswordFailure(EtcdUser User, PasswordError Error);
}
