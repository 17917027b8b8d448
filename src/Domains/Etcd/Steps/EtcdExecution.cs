using GitOpsOperator.Domains.Etcd.Certificates;
using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Live.Access;
using GitOpsOperator.Domains.Etcd.Rendering;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Writing;
using k8s.Models;

namespace GitOpsOperator.Domains.Etcd.Steps;

/// <summary>What a step works on and with: the desired state in force, what was seen, and the clients.</summary>
/// <param name="Desired">What was last accepted: a newer commit takes over by a step of its own, never in the middle of a change.</param>
internal sealed record EtcdExecution(
    EtcdDesired Desired,
    EtcdLive Live,
    OwnedObjects Objects,
    EtcdRecordStore Records,
    EtcdEndpoints Endpoints,
    OwnImage OwnImage,
    NewPodNames NewPodNames,
    Action EnsureFresh,
    DateTimeOffset Now
)
{
    public EtcdNames Names => new(Live.Cluster);

    public OwnerId Owner => Desired.Owner;

    public string Incarnation =>
        Live.Record?.Incarnation
        ?? throw new InvalidOperationException(
            $"{Live.Cluster}: a member cannot be started without a record, which holds the cluster's token"
        );

    public MemberLive? Member(int index) => Live.Members.FirstOrDefault(member => member.Index == index);

    /// <summary>Name of the Secret of who signs the cluster's certificates.</summary>
    public string Authority => Desired.Spec.Tls?.Issuer ?? Names.Authority;

    /// <summary>
    /// The former authority in the operator's own Secret: the one before, or the one that is there where it does not sign any more.
    /// </summary>
    public KeyPair? FormerIn(V1Secret authority) =>
        Desired.Spec.Tls is { Outside: null } ? CertificateSecret.FormerIn(authority) : CertificateSecret.PairIn(authority);

    public ObjectKey Key(string name) => new(Live.Cluster.Namespace, name);

    public IEtcdEndpoint Endpoint(int index) => Endpoints.At(Names.ClientUrl(index));

    /// <summary>A voter that could read through quorum when it was last observed, the leader first.</summary>
    public IEtcdEndpoint? Voter(int? except = null) => Voters(except).FirstOrDefault();

    /// <summary>The voters that could read through quorum when they were last observed, the leader first.</summary>
    /// <remarks>Those of a cluster that is taken over come last: they are the ones that leave.</remarks>
    public IEnumerable<IEtcdEndpoint> Voters(int? except = null) =>
        Live
            .Members.Where(member => member.Index != except && member.Endpoint is EndpointLive.Reachable { Status.LinearizableRead: true })
            .OrderByDescending(member =>
                member.Endpoint is EndpointLive.Reachable { Status: var status } && status.LeaderId == status.MemberId
            )
            .ThenBy(member => member.Index)
            .Select(member => Endpoint(member.Index))
            .Concat(Live.ForeignVoters.Where(member => member.IsHealthy).Select(member => Endpoints.At(member.Url)));

    /// <summary>Whether the record is still the one that was seen, by writing it over just that version.</summary>
    public async Task<bool> IsRecordCurrentAsync(CancellationToken cancellationToken)
    {
        EnsureFresh();
        return Live.Record is { } record
            && await Records.TryWriteAsync(Live.Cluster, Owner, record, Live.RecordVersion, contender: null, cancellationToken) is not null;
    }

    /// <summary>What a member says now, whatever was observed of it; null where it does not answer.</summary>
    public async Task<EndpointStatus?> StatusNowAsync(int index, CancellationToken cancellationToken)
    {
        try
        {
            return await Endpoint(index).StatusAsync(cancellationToken);
        }
        catch (EtcdCallException)
        {
            // It does not answer: that is what was asked.
            return null;
        }
    }

    /// <summary>
    /// Whether a member lives by now, whatever was observed of it: it answers, or its kubelet finds it ready and only the way there is
    /// broken.
    /// </summary>
    public async Task<bool> LivesAsync(int index, CancellationToken cancellationToken) =>
        await StatusNowAsync(index, cancellationToken) is not null
        || await OwnedObjects.FindAsync(Objects.Kinds.Pods, Key(Names.Pod(index)), cancellationToken) is { } pod
            && EtcdPod.Read(pod, sealedAt: null) is { Ready: true, Terminating: false };

    /// <summary>Starts a member for the first time: applies its boot ConfigMap, then its StatefulSet.</summary>
    public async Task StartAsync(int index, V1ConfigMap boot, CancellationToken cancellationToken)
    {
        EnsureFresh();
        await Objects.ApplyAsync(Objects.Kinds.ConfigMaps, boot, cancellationToken);
        await ApplyFirstStatefulSetAsync(index, cancellationToken);
    }

    /// <summary>Applies the StatefulSet of a new member, to which no client is sent yet.</summary>
    public Task ApplyFirstStatefulSetAsync(int index, CancellationToken cancellationToken) =>
        Objects.ApplyAsync(
            Objects.Kinds.StatefulSets,
            EtcdRendering.StatefulSet(Desired.Starting(Live, index), index, voter: false),
            cancellationToken
        );

    /// <summary>Has a member start from nothing but its data from now on.</summary>
    public Task SealAsync(int index, string incarnation, CancellationToken cancellationToken) =>
        Objects.ApplyAsync(Objects.Kinds.ConfigMaps, EtcdRendering.SealedBoot(Desired, index, incarnation), cancellationToken);

    /// <summary>MemberRemove; one that is not listed any more is removed already.</summary>
    public async Task RemoveAsync(IEtcdEndpoint voter, ulong memberId, CancellationToken cancellationToken)
    {
        EnsureFresh();
        try
        {
            await voter.RemoveAsync(memberId, cancellationToken);
        }
        catch (EtcdCallException e) when (e.Failure == EtcdFailure.NotFound)
        {
            // Removed by whoever came first, perhaps by this operator before it was stopped.
        }
    }

    /// <summary>
    /// Only the label is patched: applying the whole rendering would bring in other changes along with it. The template goes first, so
    /// that a pod made in between already follows it.
    /// </summary>
    /// <param name="role">Null takes the label away.</param>
    public async Task SetVoterRoleAsync(int index, string? role, CancellationToken cancellationToken)
    {
        var label = new Dictionary<string, string?> { [ObjectLabels.Role] = role };
        var template = new { spec = new { template = new { metadata = new { labels = label } } } };
        await Objects.PatchAsync(Objects.Kinds.StatefulSets, Key(Names.Member(index)), Owner, template, cancellationToken);
        var pod = new { metadata = new { labels = label } };
        await Objects.PatchAsync(Objects.Kinds.Pods, Key(Names.Pod(index)), Owner, pod, cancellationToken);
    }
}
