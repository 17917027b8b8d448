using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using GitOpsOperator.Domains.Etcd.Tests.Simulation;
using GitOpsOperator.Reconcile.Members.Certificates;

namespace GitOpsOperator.Domains.Etcd.Tests.Steps.Certificates;

/// <summary>Tests that clusters keep running when their certificates approach expiry.</summary>
[Tier(Tier.Test)]
public sealed class CertificateExpiryTests
{
    private static readonly TimeSpan Life = TimeSpan.FromHours(1);
    private static readonly TimeSpan Often = TimeSpan.FromMinutes(5);

    [Fact]
    [Tier(Tier.Long)]
    public void Certificates_of_a_suspended_cluster_are_renewed_before_they_expire()
    {
        using var cluster = new TrustedCluster(seed: 1, size: 3, new() { Duration = Life });
        cluster.UntilAtRest();
        cluster.Run.Commit(spec => spec with { Suspend = true });

        for (var time = TimeSpan.Zero; time < 3 * Life; time += Often)
        {
            cluster.Run.Skip(Often);
            for (var round = 0; round < 8; round++)
            {
                cluster.Round();
            }
        }
    }

    /// <summary>Without a manifest, certificate renewal is the only work that the operator performs for the cluster.</summary>
    [Fact]
    [Tier(Tier.Long)]
    public void Certificates_of_a_cluster_without_a_manifest_are_renewed_before_they_expire()
    {
        using var day = new SimulatedScenario(seed: 1);
        day.Commit(
            """
            apiVersion: gitops-operator.dev/v1alpha1
            kind: EtcdCluster
            metadata: {name: orders}
            spec: {size: 3, version: 3.5.33, storage: {size: 1Gi}, tls: {duration: 1h}}
            """
        );
        day.Rest(900);
        day.Forget();

        for (var time = TimeSpan.Zero; time < 3 * Life; time += Often)
        {
            day.Skip(Often);
            var certificates = day.Renew();
            day.Advance();

            Assert.All(certificates, certificate => Assert.True(certificate.Expires > day.Now + Often, $"{certificate}"));
            Assert.NotEmpty(certificates);
        }

        // Skipped time runs no simulation rounds, and the simulated kubelet refreshes mounted files in only one of three rounds.
        for (var round = 0; round < 20; round++)
        {
            day.Advance();
        }

        var client = day.Kubernetes.MountedBy(day.Names.ClientCertificate);
        Assert.All(day.Etcd.Running, member => Assert.True(day.Trust.TakesClient(member, client)));
        Assert.Equal(3, day.Etcd.Running.Count);
        Assert.Null(day.Broken);
    }

    /// <summary>A certificate cannot outlive its issuer, so a renewal would not extend its validity.</summary>
    [Fact]
    public void Expiring_issuer_does_not_cause_repeated_certificate_renewals()
    {
        const string Company = "company-ca";
        using var cluster = new TrustedCluster(seed: 1, size: 1, new() { Issuer = Company });
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={Company}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        using var old = request.CreateSelfSigned(cluster.Run.Now.AddYears(-1), cluster.Run.Now.AddMinutes(3));
        cluster.Run.PutSecret(Company, ("tls.crt", old.ExportCertificatePem()), ("tls.key", key.ExportPkcs8PrivateKeyPem()));
        cluster.UntilAtRest();
        var steps = cluster.Run.Steps;

        for (var round = 0; round < 30; round++)
        {
            cluster.Round();
        }

        Assert.Equal(steps, cluster.Run.Steps);
    }

    /// <summary>Members reject a certificate that was issued while the operator's clock was ahead.</summary>
    [Fact]
    public void Certificate_that_is_not_yet_valid_is_replaced()
    {
        using var cluster = new TrustedCluster(seed: 1, size: 1, new EtcdTls());
        cluster.UntilAtRest();
        var name = cluster.Run.Names.ClientCertificate;
        var secret = cluster.Run.Secret(name)!;
        var authority = cluster.Run.Secret(cluster.Run.Names.Authority)!;
        var early = CertificateAuthority.Issue(
            CertificateSecret.ReadKeyPair(authority)!,
            new("client", []),
            Life,
            cluster.Run.Now.AddDays(1)
        );
        var trust = CertificateSecret.ReadText(secret, "ca.crt")!;

        cluster.Run.PutSecret(name, ("tls.crt", early.Certificate), ("tls.key", early.Key), ("ca.crt", trust));
        for (var round = 0; round < 5; round++)
        {
            cluster.Run.Advance();
        }

        Assert.True(cluster.Run.Trust.TakesClient(cluster.Run.Etcd.Running.Single(), cluster.Run.Kubernetes.MountedBy(name)));
    }
}
