using GitOpsOperator.Domains.Etcd.Live.Access;
using GitOpsOperator.Domains.Etcd.Live.Observing;
using GitOpsOperator.Domains.Etcd.Steps.Members;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Backups;
using GitOpsOperator.Reconcile.Objects.Writing;

namespace GitOpsOperator.Domains.Etcd.Steps.Execution;

/// <summary>The context in which a step runs: the desired state, the observed live state and the API clients.</summary>
/// <param name="Accepted">
/// The desired state from the last manifest that the operator accepted. Accepting a newer commit is a separate step, so this state never
/// changes in the middle of an operation.
/// </param>
internal sealed record EtcdExecution(
    EtcdTarget Accepted,
    EtcdLive Live,
    OwnedObjects Objects,
    EtcdRecordStore Records,
    EtcdEndpoints Endpoints,
    OperatorImageResolver OperatorImageResolver,
    PodDnsDelay PodDnsDelay,
    Action EnsureFresh,
    DateTimeOffset Now
)
{
    public EtcdNames Names => new(Live.Cluster);

    public OwnerId Owner => Accepted.Owner;

    public string Incarnation =>
        Live.Record?.Incarnation
        ?? throw new InvalidOperationException(
            $"{Live.Cluster}: cannot start a member without the operator's record (ConfigMap), which holds the cluster token"
        );

    public MemberLive? FindMember(int memberIndex) => Live.Members.FirstOrDefault(member => member.Index == memberIndex);

    /// <summary>The name of the Secret with the CA that signs the cluster's certificates.</summary>
    public string SigningCaSecretName => Accepted.Spec.Tls?.Issuer ?? Names.Authority;

    /// <summary>
    /// Returns the key pair of the previous CA from the operator-managed Secret. If the cluster has switched to external certificates or an
    /// external CA, the Secret's main key pair counts as the previous CA.
    /// </summary>
    public KeyPair? FindPreviousCa(V1Secret caSecret) =>
        Accepted.Spec.Tls is { ExternalSecret: null }
            ? CertificateSecret.ReadPreviousCa(caSecret)
            : CertificateSecret.ReadKeyPair(caSecret);

    public ObjectKey GetKey(string name) => new(Live.Cluster.Namespace, name);

    public IEtcdEndpoint GetEndpoint(int memberIndex) => Endpoints.GetEndpoint(Names.GetClientUrl(memberIndex));

    /// <summary>
    /// Returns a voter that served a linearizable read in the last observation, preferring the leader. Returns null if no voter did.
    /// </summary>
    public IEtcdEndpoint? FindVoter(int? excludedIndex = null) => ListVoters(excludedIndex).FirstOrDefault();

    /// <summary>Returns the voters that served a linearizable read in the last observation, starting with the leader.</summary>
    /// <remarks>Voters of an imported cluster are listed last, because they are about to be removed.</remarks>
    public IEnumerable<IEtcdEndpoint> ListVoters(int? excludedIndex = null)
    {
        var servingMembers = Live.Members.Where(member => member.Index != excludedIndex && ServesLinearizableReads(member));
        var leaderFirst = servingMembers.OrderByDescending(ClaimsLeadership).ThenBy(member => member.Index);
        var managedEndpoints = leaderFirst.Select(member => GetEndpoint(member.Index));
        var foreignEndpoints = Live.ForeignVoters.Where(member => member.IsHealthy).Select(member => Endpoints.GetEndpoint(member.Url));
        return managedEndpoints.Concat(foreignEndpoints);
    }

    private static bool ServesLinearizableReads(MemberLive member) =>
        member.Endpoint is EndpointLive.Reachable { Status.ServesLinearizableReads: true };

    private static bool ClaimsLeadership(MemberLive member) =>
        member.Endpoint is EndpointLive.Reachable { Status: var status } && status.LeaderId == status.MemberId;

    /// <summary>
    /// Returns true if the cluster record has not changed after the operator last read it. To check this, the method rewrites the record
    /// with the resource version from that read.
    /// </summary>
    public async Task<bool> TryConfirmRecordIsUnchangedAsync(CancellationToken cancellationToken)
    {
        EnsureFresh();
        if (Live.Record is not { } record)
        {
            return false;
        }

        var writtenConfigMap = await Records.TryWriteAsync(
            Live.Cluster,
            Owner,
            record,
            Live.RecordVersion,
            contender: null,
            cancellationToken
        );
        return writtenConfigMap is not null;
    }

    /// <summary>Queries a member's current status, ignoring the last observation. Returns null if the member does not respond.</summary>
    public async Task<EndpointStatus?> QueryStatusAsync(int memberIndex, CancellationToken cancellationToken)
    {
        try
        {
            return await GetEndpoint(memberIndex).GetStatusAsync(cancellationToken);
        }
        catch (EtcdCallException)
        {
            // An unresponsive member is a valid result of this query.
            return null;
        }
    }

    /// <summary>
    /// Checks whether a member is alive now, ignoring the last observation. A member is alive if it responds or if its pod is ready. A
    /// ready pod that does not respond indicates a network problem between the operator and the member.
    /// </summary>
    public async Task<bool> IsAliveAsync(int memberIndex, CancellationToken cancellationToken)
    {
        if (await QueryStatusAsync(memberIndex, cancellationToken) is not null)
        {
            return true;
        }

        var pod = await OwnedObjects.FindAsync(Objects.Kinds.Pods, GetKey(Names.GetPodName(memberIndex)), cancellationToken);
        return pod is not null && EtcdPod.Read(pod, sealedAt: null) is { Ready: true, Terminating: false };
    }

    public MemberTarget GetTarget(int memberIndex) => new(Accepted, Live, memberIndex, EtcdHashes.Rendered);

    public async Task StartMemberAsync(int memberIndex, V1ConfigMap boot, int? replacedIndex, CancellationToken cancellationToken)
    {
        EnsureFresh();
        await Objects.ApplyAsync(Objects.Kinds.ConfigMaps, boot, cancellationToken);
        await ApplyFirstStatefulSetAsync(memberIndex, replacedIndex, cancellationToken);
    }

    /// <summary>
    /// Applies the StatefulSet of a new member without the voter label, so that the member receives no client traffic yet.
    /// </summary>
    public Task ApplyFirstStatefulSetAsync(int memberIndex, int? replacedIndex, CancellationToken cancellationToken)
    {
        var votersToAvoid = replacedIndex is null ? [] : Live.Voters.Where(voter => voter.Index != replacedIndex);
        var memberNamesToAvoid = votersToAvoid.Select(voter => Names.GetMemberName(voter.Index));
        var statefulSet = EtcdRendering.RenderStatefulSet(GetTarget(memberIndex).OnCreation, memberIndex, isVoter: false);
        return Objects.ApplyAsync(
            Objects.Kinds.StatefulSets,
            PlacementHint.AddPreferredAntiAffinity(statefulSet, [.. memberNamesToAvoid]),
            cancellationToken
        );
    }

    /// <summary>Seals a member's boot ConfigMap, so that the member can start only from its existing data.</summary>
    public Task SealBootAsync(int memberIndex, string incarnation, CancellationToken cancellationToken) =>
        Objects.ApplyAsync(Objects.Kinds.ConfigMaps, EtcdRendering.RenderSealedBoot(Accepted, memberIndex, incarnation), cancellationToken);

    public async Task RemoveMemberAsync(IEtcdEndpoint voter, ulong memberId, CancellationToken cancellationToken)
    {
        EnsureFresh();
        try
        {
            await voter.RemoveAsync(memberId, cancellationToken);
        }
        catch (EtcdCallException exception) when (exception.Failure == EtcdFailure.NotFound)
        {
            // The member was already removed, possibly by this operator before a restart.
        }
    }

    /// <summary>
    /// Sets the role label on a member's pod template and pod. Only the label is patched, because applying the whole StatefulSet could
    /// introduce unrelated changes. The template is patched first, so that any pod created between the two patches gets the new label.
    /// </summary>
    /// <param name="role">The label's value, or null to remove the label.</param>
    public async Task SetVoterRoleAsync(int memberIndex, string? role, CancellationToken cancellationToken)
    {
        var roleLabels = new Dictionary<string, string?> { [ObjectLabels.Role] = role };
        var statefulSetPatch = new { spec = new { template = new { metadata = new { labels = roleLabels } } } };
        await Objects.PatchAsync(
            Objects.Kinds.StatefulSets,
            GetKey(Names.GetMemberName(memberIndex)),
            Owner,
            statefulSetPatch,
            cancellationToken
        );
        var podPatch = new { metadata = new { labels = roleLabels } };
        await Objects.PatchAsync(Objects.Kinds.Pods, GetKey(Names.GetPodName(memberIndex)), Owner, podPatch, cancellationToken);
    }
}
