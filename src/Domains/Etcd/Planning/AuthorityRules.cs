using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>Replaces and retires the authority that signs a cluster's certificates, and reports one that cannot sign.</summary>
internal static class AuthorityRules
{
    /// <summary>
    /// Another authority takes the place of the operator's own, since a document asks for it or the present one gets old. One replacement
    /// is finished before the next begins: all members trust the authority that is replaced, and all certificates are signed by it.
    /// </summary>
    public static Act? AnotherAuthority(EtcdPlanningContext context, CertificateNeeds needs, AuthorityLive authority)
    {
        if (context.Accepted.Spec.Tls is not { Outside: null } tls)
        {
            return null;
        }

        var isAsked = tls.Rotate is { } rotation && rotation != authority.Rotation;
        if (!isAsked && !(authority is { Fault: null, IsDue: true }))
        {
            return null;
        }

        if (authority.Fault is not null || !needs.IsAuthorityInUse)
        {
            return new(new EtcdStep.CreateAuthority { Anew = true });
        }

        return needs.AreAllCurrent && needs.Next() is null ? new(new EtcdStep.RotateAuthority(authority.KeyId)) : null;
    }

    /// <summary>
    /// Ends the trust in a former authority once its overlap is over and nothing that is in use was signed by it. A member that showed a
    /// certificate of an authority which another one does not trust would be cut off.
    /// </summary>
    public static Decision<EtcdStep>? RetireAuthority(EtcdPlanningContext context)
    {
        if (
            context.Accepted.Transport.Trust is null
            || context.Accepted.Spec.Tls is null
            || context.Live.Certificates is not { Authority: { Fault: null } authority } certificates
        )
        {
            return null;
        }

        var areAllCurrent = new CertificateNeeds(context, certificates, authority).AreAllCurrent;
        if (areAllCurrent && authority.Leaving is null)
        {
            return null;
        }

        if (certificates.Others.Any(one => !one.IsTakenUp))
        {
            return new Progress("applications to be given their new certificate");
        }

        return authority.Leaving is { } leaving && areAllCurrent && certificates.Members.Values.All(one => one.IsTakenUp)
            ? new Act(new EtcdStep.RetireAuthority(leaving))
            : null;
    }

    /// <summary>Nothing else is left to do.</summary>
    public static Blocked? AuthorityUnusable(EtcdPlanningContext context)
    {
        if (
            context.Accepted is not { Transport.Trust: not null, Spec.Tls: { } tls }
            || context.Live.Certificates is not { Authority: { } authority } certificates
        )
        {
            return null;
        }

        var needs = new CertificateNeeds(context, certificates, authority);
        if (authority.Fault is not null)
        {
            return tls.Outside is not null || needs.IsAnyUnmet ? Unusable(context, authority) : null;
        }

        return needs.Next() is { } next ? CertificateRules.Uncovered(context, certificates, next) : null;
    }

    /// <summary>Nothing needs the operator's own authority yet, and some day a certificate will.</summary>
    public static Blocked? AuthoritySpoilt(EtcdPlanningContext context) =>
        context.Accepted is { Transport.Trust: not null, Spec.Tls.Outside: null }
        && context.Live.Certificates is { Authority: { Fault: { } fault } authority }
        && fault != AuthorityLive.NotNamed
            ? Unusable(context, authority)
            : null;

    public static Blocked Unusable(EtcdPlanningContext context, AuthorityLive authority) =>
        new(
            EtcdBlockers.AuthorityUnusable,
            $"no member can be given another certificate: {Reason(context, authority)}. Members go on with those that they have",
            Remediation(context, context.Accepted.Spec.Tls)
        );

    public static string Remediation(EtcdPlanningContext context, EtcdTls? tls) =>
        tls switch
        {
            { Certificates: { } given } =>
                $"Put certificate, key and whom to trust into Secrets {given.MemberSecret} and {given.ClientSecret} as "
                    + "tls.crt, tls.key and ca.crt",
            { Issuer: { } issuer } => $"Put an authority with its key into Secret {issuer}, best the one that was there",
            _ => $"Put Secret {context.Names.Authority} back as it was, with its labels; or, where its key is lost for good, give "
                + "spec.tls.rotate another value, and another authority takes its place",
        };

    private static string Reason(EtcdPlanningContext context, AuthorityLive authority) =>
        authority.Fault
        ?? "not all members trust the authority that signs now, and the key of the one before is not there"
            + (context.Accepted.Spec.Storage is EtcdStorage.Ephemeral ? "; with ephemeral storage none can be restarted to trust it" : "");
}
