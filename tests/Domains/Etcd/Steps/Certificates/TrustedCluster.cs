using GitOpsOperator.Domains.Etcd.Tests.Simulation;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Members;
using GitOpsOperator.Reconcile.Members.Certificates;
using SimulatedRun = GitOpsOperator.Domains.Etcd.Tests.Simulation.Simulation;

namespace GitOpsOperator.Domains.Etcd.Tests.Steps.Certificates;

/// <summary>
/// A simulated cluster that verifies mutual TLS trust in every round. It checks the connections between members and the connections from
/// the operator and applications. An application's mounted Secret can be up to two minutes out of date.
/// </summary>
internal sealed class TrustedCluster : IDisposable
{
    private const int MaxChangeSteps = 3_000;
    private static readonly TimeSpan Projection = TimeSpan.FromMinutes(2);

    private readonly List<(DateTimeOffset ReplacedAt, SimulatedTls Client)> _former = [];
    private readonly Dictionary<string, SimulatedTls> _mounted = [];
    private int _authorities;
    private int _size;

    public TrustedCluster(int seed, int size, EtcdTls? tls)
    {
        Run = new(seed, size, tls: tls);
        _size = size;
        Run.Calm();
    }

    public SimulatedRun Run { get; }

    public int Rounds { get; private set; }

    /// <summary>
    /// The certificate of an application that reads only the trust bundle from its Secret. Null if there is no such application.
    /// </summary>
    public string? LastingCertificate { get; set; }

    public void Dispose() => Run.Dispose();

    public void Commit(EtcdTls? tls) => Run.Commit(spec => spec with { Tls = tls });

    public void Grow()
    {
        _size += 2;
        Run.Commit(spec => spec with { Size = _size });
    }

    /// <summary>Creates a new company CA and stores it in the given Secret.</summary>
    public void PutAuthority(string secret)
    {
        var authority = Company();
        Run.PutSecret(secret, ("tls.crt", authority.Certificate), ("tls.key", authority.Key));
    }

    /// <summary>Issues member and client certificates from a new CA and stores them in the two given Secrets.</summary>
    public void PutCertificates(ExternalCertificates external)
    {
        var authority = Company();
        var peers = $"*.{Run.Names.PeerService}.default.svc";
        Put(external.MemberSecret, new("", [peers, $"{peers}.cluster.local", $"{Run.Names.ClientService}.default.svc"]));
        Put(external.ClientSecret, new("root", []));

        void Put(string secret, LeafRequest desired)
        {
            var created = CertificateAuthority.Issue(authority, desired, EtcdTls.DefaultDuration, Run.Now);
            Run.PutSecret(secret, ("tls.crt", created.Certificate), ("tls.key", created.Key), ("ca.crt", authority.Certificate));
        }
    }

    /// <summary>Runs the simulation until the cluster has matched its desired state for three consecutive rounds.</summary>
    public void UntilAtRest()
    {
        var quiet = 0;
        Until("the cluster to be as desired", () => (quiet = Run.IsAsDesired ? quiet + 1 : 0) >= 3);
    }

    public void Until(string description, Func<bool> holds)
    {
        for (var round = 0; !holds(); round++)
        {
            Assert.True(round < MaxChangeSteps, $"waited in vain for {description}; {Run.Last}\n{Run.Transcript}");
            Round();
        }
    }

    public void Round()
    {
        Rounds++;
        if (
            Run.Last is Decision<EtcdStep>.Progress { Expected: var expected }
            && expected.StartsWith("applications", StringComparison.Ordinal)
        )
        {
            // Skip ahead, because the operator is only waiting for kubelets to deliver the updated Secret to applications.
            Run.Skip(Projection / 6);
        }

        Run.Advance();
        Assert.Null(Run.Broken);
        Check();
    }

    /// <summary>Returns the distinct lists of CA key IDs that the running members trust.</summary>
    public IReadOnlyCollection<string> TrustedByMembers() =>
        [
            .. Run
                .Etcd.Running.Select(member => string.Join(',', TrustBundle.Read(member.Tls.Trust).Select(authority => authority.KeyId)))
                .Distinct(),
        ];

    /// <summary>Returns the key ID of the CA that signs certificates under the given TLS settings.</summary>
    public string SignerUnder(EtcdTls tls)
    {
        var secret = Run.Secret(tls.ExternalSecret ?? Run.Names.Authority)!;
        return tls.Certificates is null
            ? LoadedAuthority.Load(secret, Run.Now).KeyId
            : TrustBundle.Read(CertificateSecret.ReadText(secret, CertificateSecret.TrustKey))[0].KeyId;
    }

    /// <summary>Returns the distinct key IDs of the CAs that signed the member, application and operator certificates.</summary>
    public IReadOnlyCollection<string> Issuers() =>
        [
            .. Run
                .Etcd.Running.Select(member => member.Tls)
                .Append(Mounted(Run.Names.ClientCertificate)!)
                .Append(Mounted(Run.Names.OperatorCertificate)!)
                .Select(tls => TrustBundle.Read(tls.Trust).First(authority => Run.Trust.HasSigned(authority.Pem, tls.Certificate!)).KeyId)
                .Distinct(),
        ];

    private KeyPair Company() => CertificateAuthority.Create("etcd", $"company-{++_authorities}", Run.Now);

    private void Check()
    {
        var members = Run.Etcd.Running.ToArray();
        foreach (var member in members)
        {
            foreach (var other in members.Where(other => other.Index > member.Index))
            {
                Assert.True(
                    Run.Trust.AreConnected(member, other),
                    $"{member} and {other} turn each other away; {Run.Last}\n{Run.Transcript}"
                );
            }
        }

        foreach (var client in Clients().ToArray())
        {
            foreach (var member in members.Where(member => member.Tls.TakesEncryptedClients))
            {
                Assert.True(
                    Run.Trust.TakesClient(member, client),
                    $"{member} and a client turn each other away; {Run.Last}\n{Run.Transcript}"
                );
            }
        }
    }

    private IEnumerable<SimulatedTls> Clients()
    {
        if (Mounted(Run.Names.OperatorCertificate) is { } own)
        {
            yield return own;
        }

        _mounted.TryGetValue(Run.Names.ClientCertificate, out var before);
        if (Mounted(Run.Names.ClientCertificate) is not { } now)
        {
            yield break;
        }

        if (before is not null && before != now)
        {
            _former.Add((Run.Now, before));
        }

        _former.RemoveAll(former => former.ReplacedAt + Projection <= Run.Now);
        foreach (var client in _former.Select(former => former.Client).Append(now))
        {
            yield return client;
            if (LastingCertificate is { } lasting)
            {
                yield return new(client.Trust) { Certificate = lasting };
            }
        }
    }

    /// <summary>
    /// Returns the Secret's TLS files, or null if it has no certificate. Returns the same instance while the contents are unchanged.
    /// </summary>
    private SimulatedTls? Mounted(string secret)
    {
        if (Run.Kubernetes.MountedBy(secret) is not { Certificate: not null } found)
        {
            return null;
        }

        return _mounted.TryGetValue(secret, out var before) && before == found ? before : _mounted[secret] = found;
    }
}
