using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using static GitOpsOperator.Domains.Etcd.Planning.RuleAnswers;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// etcd's own users and roles are as the document says, and are there before authentication is switched on: whoever has none is turned away
/// from that moment on.
/// </summary>
internal static class AuthenticationRules
{
    private const string UntilAsked = "etcd to say what it knows of users";

    /// <summary>
    /// Whether etcd may still ask for users that git knows no more: until it does not, the operator needs the certificate of root.
    /// </summary>
    public static bool IsToBeOff(EtcdPlanningContext context) => context.Accepted.Spec.Auth is null && context.Record.HasAuth;

    /// <summary>
    /// Disables authentication that this operator has enabled and git no longer asks for. It precedes changes of members: a member that
    /// accepts plain text cannot identify clients by certificate.
    /// </summary>
    public static Decision<EtcdStep>? NoLongerAsked(EtcdPlanningContext context)
    {
        if (!IsToBeOff(context))
        {
            return null;
        }

        if (context.Live.Auth is not { } live)
        {
            return new Progress(UntilAsked);
        }

        return live.IsOn
            ? new Act(new EtcdStep.SwitchAuthentication(On: false))
            : Write(context, context.Record with { HasAuth = false }, "etcd's authentication is off, as git says");
    }

    /// <summary>
    /// Whether the data that a cluster has begun with may have authentication on, which etcd is to be asked then: the record is that of a
    /// new life, and knows nothing of it.
    /// </summary>
    public static bool MayBeOn(EtcdPlanningContext context, EtcdIntent.Bootstrap founding) =>
        founding.From is { } from
        && EtcdReleases.Find(context.Accepted.Spec.Version) is { FirstWithAuth: not null }
        && KeptSnapshots.Find(context, from) is not { HasAuth: false };

    /// <summary>
    /// Gives users and roles as soon as git says so: a quorum is enough, and whoever is to lose a right has it until then. Authentication
    /// is switched on once no member is to be restarted, since one that takes plain text would turn this operator away.
    /// </summary>
    public static Decision<EtcdStep>? Authentication(EtcdPlanningContext context)
    {
        if (context.Accepted.Spec.Auth is not { } wanted)
        {
            return null;
        }

        if (context.Live.Auth is not { } live)
        {
            // Old releases cannot say it, so a newer one comes first.
            return context.Voters.Any(context.IsOutdated) ? null : new Progress(UntilAsked);
        }

        if (Difference(wanted, live.Granted) is { } step)
        {
            return new Act(step);
        }

        if (!context.Record.HasAuth)
        {
            return Write(context, context.Record with { HasAuth = true }, "etcd's authentication is this operator's to switch on and off");
        }

        return live.IsOn || context.Voters.Any(context.IsOutdated) ? null : new Act(new EtcdStep.SwitchAuthentication(On: true));
    }

    /// <summary>Gives and takes users and roles while a member joins or leaves. Whether etcd asks for them does not change then.</summary>
    public static Act? Meanwhile(EtcdPlanningContext context) =>
        context is { Intent: EtcdIntent.Add or EtcdIntent.Remove, Accepted.Spec.Auth: { } wanted, Live.Auth: { } live }
        && Difference(wanted, live.Granted) is { } step
            ? new(step)
            : null;

    /// <summary>Returns the next step from what etcd has to what is wanted: first what is to be given, then what is to go.</summary>
    private static EtcdStep? Difference(EtcdAuth wanted, EtcdAuth has)
    {
        if (wanted.Roles.Except(has.Roles).FirstOrDefault() is { } role)
        {
            return new EtcdStep.ApplyRole(role);
        }

        if (wanted.Users.Except(has.Users).FirstOrDefault() is { } user)
        {
            return new EtcdStep.ApplyUser(user);
        }

        if (Surplus(has.Users.Select(one => one.Name), wanted.Users.Select(one => one.Name)) is { } nobody)
        {
            return new EtcdStep.RemoveUser(nobody);
        }

        return Surplus(has.Roles.Select(one => one.Name), wanted.Roles.Select(one => one.Name)) is { } unused
            ? new EtcdStep.RemoveRole(unused)
            : null;
    }

    /// <summary>
    /// Those who connect with the certificate that all applications have are to be given time for another one: until then their user may
    /// read or write something.
    /// </summary>
    public static Refused? CutOff(EtcdPlanningContext context, EtcdSpec was, EtcdSpec desired)
    {
        if (context.Record.ClusterId is null || was.Auth is not null || desired.Auth is not { } auth)
        {
            return null;
        }

        if (was.Tls?.Certificates is not null)
        {
            return new(
                EtcdBlockers.ClientsCutOff,
                "spec.auth comes while applications connect with certificates of spec.tls.certificates, whose names are no users of "
                    + "etcd, and all that do would be cut off; nothing of this commit is applied",
                $"Take out tls.certificates first, and give spec.auth once applications have the certificate of Secret "
                    + $"{context.Names.ClientCertificate} that the operator has made for them"
            );
        }

        return !auth.Users.Any(user => user.Name == EtcdAuth.Client && user.Roles.Any(role => MayDoAnything(auth, role)))
            ? new(
                EtcdBlockers.ClientsCutOff,
                $"spec.auth has no user {EtcdAuth.Client} with any right, which is who connects with Secret "
                    + $"{context.Names.ClientCertificate}, and all that do would be cut off; nothing of this commit is applied",
                $"Give {{name: {EtcdAuth.Client}, roles: [{EtcdAuth.Root}]}} under spec.auth.users first, and take it out once "
                    + "applications have users of their own"
            )
            : null;
    }

    private static bool MayDoAnything(EtcdAuth auth, string role) =>
        role == EtcdAuth.Root || auth.Roles.Any(one => one.Name == role && one.Permissions.Length > 0);

    private static string? Surplus(IEnumerable<string> live, IEnumerable<string> wanted) => live.Except(wanted).FirstOrDefault();
}
