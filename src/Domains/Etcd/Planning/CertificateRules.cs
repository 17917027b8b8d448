using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Rendering;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using static GitOpsOperator.Domains.Etcd.Planning.RuleAnswers;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// Certificates come before the members that need them, and are renewed while members run: a member that starts without one does not start
/// at all.
/// </summary>
internal static class CertificateRules
{
    /// <summary>What is needed and missing, or is to be renewed. It changes nothing of etcd, and so needs no gate.</summary>
    public static Decision<EtcdStep>? Certificates(EtcdPlanningContext context)
    {
        if (context.Accepted.Transport.Trust is null)
        {
            return null;
        }

        if (context.Live.Certificates is not { } certificates)
        {
            return new Blocked(NotManaged());
        }

        if (certificates.Authority is not { IsAbsent: false } authority)
        {
            return context.Accepted.Spec.Tls?.Outside is { } outside
                ? new Progress($"Secret {outside} to be read")
                : new Act(new EtcdStep.CreateAuthority());
        }

        var needs = new CertificateNeeds(context, certificates, authority);
        if (AuthorityRules.AnotherAuthority(context, needs, authority) is { } another)
        {
            return another;
        }

        if (needs.Next() is { } next)
        {
            if (Uncovered(context, certificates, next) is not { } uncovered)
            {
                return new Act(next);
            }

            // Whoever has a certificate goes on with it, and no repair waits until somebody has corrected the Secret.
            if (next.Holder.Has(certificates) is null)
            {
                return uncovered;
            }
        }

        return needs.FirstWithout is { } member ? WithoutCertificate(context, authority, member.Index) : null;
    }

    /// <summary>
    /// Renews certificates of a cluster that is otherwise left alone: members and clients turn each other away once these have expired.
    /// </summary>
    public static Act? Renewal(EtcdPlanningContext context) =>
        context.Live is { Record.ClusterId: not null, Certificates: { Authority: { IsAbsent: false } authority } certificates }
        && context.Accepted.Transport.Trust is not null
        && new CertificateNeeds(context, certificates, authority)
            .Renewals()
            .FirstOrDefault(one => Uncovered(context, certificates, one) is null)
            is { } renewal
            ? new(renewal)
            : null;

    /// <summary>
    /// Nobody can give a member a certificate that the others accept. One that has not begun to join waits until they do, so that nothing
    /// else waits for it.
    /// </summary>
    private static Decision<EtcdStep> WithoutCertificate(EtcdPlanningContext context, AuthorityLive authority, int index) =>
        context.Intent is EtcdIntent.Add { Index: var joining } && joining == index && context.IntentIsUntouched
            ? Write(
                context,
                context.Record with
                {
                    Intent = null,
                },
                $"{context.Name(index)} joins once there is a certificate that the others accept"
            )
            : AuthorityRules.Unusable(context, authority);

    /// <summary>
    /// Returns why no member can join now: nobody can give it a certificate that the others accept. Null if somebody can.
    /// </summary>
    public static Decision<EtcdStep>? NewcomerRefused(EtcdPlanningContext context)
    {
        if (
            context.Accepted.Transport.Trust is null
            || context.Live.Certificates is not { Authority: { IsAbsent: false } authority } certificates
        )
        {
            return null;
        }

        var newcomer = new CertificateHolder.Member(context.Record.NextIndex);
        if (new CertificateNeeds(context, certificates, authority).Accepted(newcomer) is { } certificate)
        {
            return Uncovered(context, certificates, certificate);
        }

        return authority.Fault is not null || context.Accepted.Spec.Storage is EtcdStorage.Ephemeral
            ? AuthorityRules.Unusable(context, authority)
            : new Progress($"all to trust the authority that signs the certificate of {context.Name(newcomer.Index)}");
    }

    /// <summary>
    /// Returns why a successor of the cluster would get no certificates. No member is stopped for it until it can. Null if it can.
    /// </summary>
    public static Blocked? SuccessorRefused(EtcdPlanningContext context, EtcdSpec spec)
    {
        if (spec.Tls is not { } tls)
        {
            return null;
        }

        if (context.Live.Certificates is not { } certificates)
        {
            return new Blocked(NotManaged());
        }

        var isReplaced = tls is { Outside: null, Rotate: { } rotation } && rotation != certificates.OfSuccessor?.Rotation;
        return certificates.OfSuccessor is { Fault: { } fault } && !isReplaced
            ? new(
                EtcdBlockers.AuthorityUnusable,
                $"the members that are there do not make way yet, since new ones could be given no certificates: {fault}",
                AuthorityRules.Remediation(context, tls)
            )
            : null;
    }

    /// <summary>The key of a member or a user that is gone goes, too: nobody needs it, and somebody might find it.</summary>
    public static Act? CertificateOfNobody(EtcdPlanningContext context)
    {
        if (context.Live.Certificates is not { } certificates)
        {
            return null;
        }

        if (
            certificates
                .Members.Keys.Except(CertificateNeeds.Members(context))
                .Select(CertificateHolder (index) => new CertificateHolder.Member(index))
                .Concat(certificates.Users.Keys.Except(CertificateNeeds.Users(context)).Select(user => new CertificateHolder.User(user)))
                .FirstOrDefault() is
            { } gone
        )
        {
            return new(new EtcdStep.DeleteCertificate(gone));
        }

        return null;
    }

    /// <summary>etcd reads its certificate at each connection, and the kubelet needs up to two minutes to bring it another one.</summary>
    public static Progress? CertificateNotShown(EtcdPlanningContext context) =>
        context.Live.Certificates?.Members.FirstOrDefault(member =>
            !member.Value.IsTakenUp && context.Member(member.Key) is { } holder && MemberHealth.IsUp(holder)
        )
            is { Value: not null } late
            ? new($"{context.Name(late.Key)} to show its new certificate")
            : null;

    public static Blocker NotManaged() =>
        new(
            EtcdBlockers.SecretsNotManaged,
            "spec.tls needs certificates in Secrets, and this operator is not told to manage any",
            "Set etcd.tls: true in the operator's configuration, and give it the rights in deploy/etcd-tls"
        );

    /// <summary>
    /// Members look up who connects to them, by each name in a certificate; and clients check the name that they connect to.
    /// </summary>
    public static Blocked? Uncovered(EtcdPlanningContext context, CertificatesLive certificates, EtcdStep.IssueCertificate needed)
    {
        if (
            needed is not { From: not null, Holder: CertificateHolder.Member { Index: var index } }
            || needed.From != context.Accepted.Spec.Tls?.Certificates?.MemberSecret
            || certificates.GivenToMembers is not { } given
        )
        {
            return null;
        }

        var missing = EtcdRendering
            .NamesOfMember(context.Accepted, index)
            .Where(name => !CertificateNeeds.Covers(given.Names, name))
            .ToArray();
        if (missing.Length == 0)
        {
            return null;
        }

        return new(
            EtcdBlockers.AuthorityUnusable,
            $"the certificate in Secret {needed.From} is not valid for {string.Join(", ", missing)}, by which "
                + $"{context.Name(index)} is reached",
            $"Have it made for those names, too; *.{context.Names.PeerService}.{context.Live.Cluster.Namespace}.svc is one for all members"
        );
    }
}
