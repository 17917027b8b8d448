using GitOpsOperator.Reconcile.Decisions;
using static GitOpsOperator.Reconcile.Decisions.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning.Security;

/// <summary>Rotates and retires the CA that signs a cluster's certificates, and reports a CA that cannot sign.</summary>
internal static class AuthorityRules
{
    /// <summary>
    /// Replaces the operator-managed CA if the manifest requests a rotation or the CA is due for renewal. A rotation starts only after the
    /// previous rotation is complete: all members must trust the current CA, and the current CA must have signed all certificates.
    /// </summary>
    public static Act? DecideRotation(EtcdPlanningContext context, CertificateNeeds needs, AuthorityLive authority)
    {
        if (context.Accepted.Spec.Tls is not { ExternalSecret: null } tls)
        {
            return null;
        }

        var isRequested = tls.Rotate is { } rotation && rotation != authority.Rotation;
        var isDue = authority is { Error: null, IsRenewalDue: true };
        if (!isRequested && !isDue)
        {
            return null;
        }

        if (authority.Error is not null || !needs.IsAuthorityInUse)
        {
            return new(new EtcdStep.CreateAuthority { ReplacesExistingCa = true });
        }

        var isPreviousRotationComplete =
            context.Live.Certificates!.OverlapSigner is null && needs.AreAllCurrent && needs.FindNextStep() is null;
        return isPreviousRotationComplete ? new(new EtcdStep.RotateAuthority(authority.KeyId)) : null;
    }

    /// <summary>
    /// Stops trusting a previous CA. This happens once all certificates from that CA have been replaced and the overlap period for the old
    /// and new CAs has ended. Removing the CA earlier would disconnect any member that still presents a certificate from that CA.
    /// </summary>
    public static Decision<EtcdStep>? DecidePreviousAuthorityRetirement(EtcdPlanningContext context)
    {
        var needs = context.Accepted.Spec.Tls is null ? null : CertificateNeeds.FromContext(context);
        if (needs is null || needs.Authority.Error is not null)
        {
            return null;
        }

        var authority = needs.Authority;

        var certificates = context.Live.Certificates!;
        var areAllCurrent = needs.AreAllCurrent;
        if (areAllCurrent && authority.KeysPastOverlap.IsEmpty)
        {
            return null;
        }

        if (certificates.ClientCertificates.Any(certificate => !certificate.IsLoaded))
        {
            return new Progress(WaitKind.Propagation, "applications to receive their new certificates");
        }

        var areAllLoaded = certificates.Members.Values.All(certificate => certificate.IsLoaded);
        return areAllCurrent && areAllLoaded ? new Act(new EtcdStep.RetireAuthority(authority.KeysPastOverlap)) : null;
    }

    /// <summary>
    /// Reports that a required certificate cannot be issued. This rule runs after the rules that change members, so that member changes are
    /// not blocked.
    /// </summary>
    public static Blocked? DecideUnissuableCertificateBlocker(EtcdPlanningContext context)
    {
        if (context.Accepted.Spec.Tls is not { } tls)
        {
            return null;
        }

        if (CertificateNeeds.FromContext(context) is not { } needs)
        {
            return null;
        }

        var authority = needs.Authority;

        if (authority.Error is not null)
        {
            return tls.ExternalSecret is not null || needs.IsAnyCertificateNeeded
                ? CreateUnusableAuthorityBlocker(context, authority)
                : null;
        }

        return needs.FindNextStep() is { } step ? CertificateRules.DecideNameCoverageBlocker(context, step) : null;
    }

    /// <summary>Reports a broken operator-managed CA early, before a certificate has to be issued.</summary>
    public static Blocked? DecideUnusableManagedAuthorityBlocker(EtcdPlanningContext context)
    {
        var isOperatorManaged = context.Accepted is { Transport.TrustBundle: not null, Spec.Tls.ExternalSecret: null };
        var authority = context.Live.Certificates?.Authority;
        if (!isOperatorManaged || authority is null)
        {
            return null;
        }

        var isBroken = authority.Error is not null && authority.Error != AuthorityLive.NoCaInManifestError;
        return isBroken ? CreateUnusableAuthorityBlocker(context, authority) : null;
    }

    public static Blocked CreateUnusableAuthorityBlocker(EtcdPlanningContext context, AuthorityLive authority) =>
        new(
            EtcdBlockers.AuthorityUnusable,
            $"cannot issue member certificates: {DescribeProblem(context, authority)}. Members keep their current certificates",
            GetRemediation(context, context.Accepted.Spec.Tls)
        );

    public static string GetRemediation(EtcdPlanningContext context, EtcdTls? tls) =>
        tls switch
        {
            { Certificates: { } externalCertificates } =>
                $"Make sure that Secrets {externalCertificates.MemberSecret} and {externalCertificates.ClientSecret} each contain "
                    + "a certificate (tls.crt), its private key (tls.key) and the trusted CAs (ca.crt)",
            { Issuer: { } issuer } => $"Store a CA certificate and its private key in Secret {issuer}. Use the original CA if possible",
            _ => $"Restore Secret {context.Names.Authority}, including its labels. If the CA's private key is permanently lost, set "
                + "spec.tls.rotate to a new value to create a new CA",
        };

    private static string DescribeProblem(EtcdPlanningContext context, AuthorityLive authority)
    {
        if (authority.Error is { } error)
        {
            return error;
        }

        var isEphemeral = context.Accepted.Spec.Storage is MemberStorage.Ephemeral;
        var note = isEphemeral ? ". Members with ephemeral storage cannot be restarted to load the current CA" : "";
        return "some members do not trust the current CA, and the previous CA's private key is missing" + note;
    }
}
