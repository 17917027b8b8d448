using System.Diagnostics;
using System.Security.Cryptography.X509Certificates;

namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary>The operator's connection to a simulated member.</summary>
/// <param name="index">The member's index, or null if the address does not belong to a member.</param>
/// <param name="identity">The operator's TLS identity, or null for a plaintext connection.</param>
internal sealed class SimulatedEndpoint(SimulatedWorld run, int? index, EtcdIdentity? identity) : IEtcdEndpoint
{
    private readonly SimulatedTls? _caller = identity is null ? null : new(identity.Trust) { Certificate = identity.Certificate };
    private string? _user;

    private int Index => index ?? -1;

    public Task<EndpointStatus> GetStatusAsync(CancellationToken cancellationToken) =>
        Respond(reached =>
            run.Etcd.Status(Index, reached) with
            {
                CertificateSerial = _caller is null ? null : GetSerial(run.Etcd.At(Index)?.Tls.Certificate),
            }
        );

    public Task ReadLinearizablyAsync(CancellationToken cancellationToken) => Respond(reached => run.Etcd.Read(Index, reached));

    public Task<MembershipLive> GetMembershipAsync(CancellationToken cancellationToken) =>
        Respond(reached => run.Etcd.List(Index, reached));

    public Task<MembershipLive> GetLocalMembershipAsync(CancellationToken cancellationToken) =>
        Respond(reached => run.Etcd.OwnList(Index, reached));

    /// <summary>Always throws. The operator requests hashes only after a CORRUPT alarm, which simulated members never raise.</summary>
    public Task<DataHash> GetHashAsync(CancellationToken cancellationToken) =>
        throw new UnreachableException("No member of a simulated run raises the alarm CORRUPT");

    /// <summary>Always returns false, because simulated members store no old revisions to compact.</summary>
    public Task<bool> HasHistoryAsync(long? revision, CancellationToken cancellationToken) => Respond(_ => false);

    public Task<string?> DescribeTopPrefixesAsync(CancellationToken cancellationToken) => Respond(_ => (string?)null);

    public Task CompactAsync(long? revision, CancellationToken cancellationToken) => Change("a compaction", _ => { });

    public Task DefragmentAsync(CancellationToken cancellationToken) =>
        Change("a defragmentation", reached => run.Etcd.Status(Index, reached));

    public Task DisarmAsync(MemberAlarm alarm, CancellationToken cancellationToken) =>
        Change("an alarm taken back", reached => run.Etcd.Disarm(Index, alarm.MemberId, reached));

    public Task EnableDowngradeAsync(EtcdVersion targetVersion, CancellationToken cancellationToken) =>
        Change("a downgrade", reached => run.Etcd.EnableDowngrade(Index, targetVersion.Minor, reached));

    public Task CancelDowngradeAsync(CancellationToken cancellationToken) =>
        Change("a downgrade that is cancelled", reached => run.Etcd.CancelDowngrade(Index, reached));

    public Task<MemberEntry> AddLearnerAsync(string peerUrl, CancellationToken cancellationToken) =>
        Respond(reached =>
        {
            run.NoteChange("a member is added");
            var learner = run.Etcd.AddLearner(Index, peerUrl, reached);
            run.AfterWrite("a member is added", peerUrl);
            return learner;
        });

    public Task UpdatePeerUrlAsync(ulong memberId, string peerUrl, CancellationToken cancellationToken) =>
        Change($"an update of {memberId:x} to {peerUrl}", reached => run.Etcd.Update(Index, memberId, peerUrl, reached));

    public Task PromoteAsync(ulong memberId, CancellationToken cancellationToken) =>
        Change($"a promotion of {memberId:x}", reached => run.Etcd.Promote(Index, memberId, reached));

    public Task RemoveAsync(ulong memberId, CancellationToken cancellationToken) => Change($"a removal of {memberId:x}", reached =>
        {
            run.BeforeRemoval(memberId);
            run.Etcd.Remove(Index, memberId, reached);
        });

    public Task MoveLeaderAsync(ulong toMemberId, CancellationToken cancellationToken) =>
        Change($"a move of the lead to {toMemberId:x}", reached => run.Etcd.MoveLeader(Index, toMemberId, reached));

    public IEtcdUsers Users => new SimulatedUsers(run.Etcd, change => Respond(reached =>
            {
                run.Etcd.Read(Index, reached);
                var changed = change(run.Etcd.Auth);
                if (changed != run.Etcd.Auth)
                {
                    run.NoteChange("users and roles");
                    run.Etcd.Auth = changed;
                }

                return true;
            }));

    public void Dispose() { }

    private Task<bool> Change(string description, Action<bool> call) =>
        Respond(reached =>
        {
            run.NoteChange(description);
            call(reached);
            run.After(description);
            run.AfterWrite(description);
            return true;
        });

    private Task<T> Respond<T>(Func<bool, T> call)
    {
        run.Before();
        try
        {
            var reached = !run.Unreached.Contains(Index) && run.Etcd.At(Index) is { } member && run.Trust.TakesClient(member, _caller);
            if (reached && run.Etcd.Auth.IsEnabled && (_user ??= GetUser(identity)) != EtcdAuth.Root)
            {
                throw new EtcdCallException(
                    "simulated",
                    "call",
                    EtcdFailure.NeedsUser,
                    "user name is empty",
                    new UnauthorizedAccessException()
                );
            }

            return Task.FromResult(call(reached));
        }
        catch (EtcdCallException refused)
        {
            return Task.FromException<T>(refused);
        }
    }

    private static string GetUser(EtcdIdentity? identity)
    {
        if (identity is null)
        {
            return "";
        }

        using var certificate = X509Certificate2.CreateFromPem(identity.Certificate);
        return certificate.GetNameInfo(X509NameType.SimpleName, forIssuer: false);
    }

    private static string? GetSerial(string? pem)
    {
        if (pem is null)
        {
            return null;
        }

        using var certificate = X509Certificate2.CreateFromPem(pem);
        return certificate.SerialNumber;
    }
}
