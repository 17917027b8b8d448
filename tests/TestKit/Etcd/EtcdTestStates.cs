using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Live.Desired;
using GitOpsOperator.Domains.Etcd.Live.Facts;
using GitOpsOperator.Domains.Etcd.Live.Record;
using GitOpsOperator.Domains.Etcd.Planning;
using GitOpsOperator.Domains.Etcd.Rendering;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Domains.Etcd.Spec.Backups;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Domains.Etcd.Steps.Model;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Members.Settings;
using GitOpsOperator.Specs.Manifests;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.TestKit.Etcd;

/// <summary>
/// Builds cluster states for planner tests. Running clusters are produced by applying the planner's steps to the model, starting from an
/// empty state.
/// </summary>
internal static class EtcdTestStates
{
    public static readonly ClusterKey Orders = new("etcd", "default", "orders");

    /// <summary>
    /// Fake hashes that change with the version, image repository, member index or disruption budget. They avoid the cost of rendering
    /// objects.
    /// </summary>
    public static readonly EtcdHashes Hashes = new(
        (desired, index) => string.Create(CultureInfo.InvariantCulture, $"{desired.Spec.Version}/{desired.Spec.ImageRepository}/{index}"),
        (desired, _) => $"{desired.Spec.Version}/{desired.Spec.ImageRepository}",
        (_, minAvailable) =>
            new SharedObjectsLive(
                "peers",
                "client",
                minAvailable is { } least ? string.Create(CultureInfo.InvariantCulture, $"min {least}") : null
            )
    );

    public static readonly EtcdLive Nothing = new() { Cluster = Orders, IsSettled = true };

    /// <summary>Returns the target for a manifest without consulting an observation, so the target has no TLS settings.</summary>
    public static EtcdTarget ToTarget(this EtcdDesired desired) =>
        new(desired.Cluster, desired.Owner, desired.Repository, desired.Source)
        {
            Defaults = desired.Defaults,
            OperatorNamespace = desired.OperatorNamespace,
        };

    public static EtcdDesired Desired(int size, bool ephemeral = false, string version = "3.5.16", bool suspend = false) =>
        new(
            Orders,
            new OwnerId("default"),
            "https://git.example/desired.git",
            new AcceptedSpec(
                $"c0ffee{size:x2}",
                "etcd/orders.yaml",
                1,
                $"b10b{size}{version}{suspend}",
                new EtcdSpec
                {
                    Size = size,
                    Version = EtcdVersion.TryParse(version, out var parsed)
                        ? parsed
                        : throw new ArgumentException("Not a version", nameof(version)),
                    Storage = ephemeral
                        ? new MemberStorage.Ephemeral()
                        : new MemberStorage.Persistent(Quantity.TryParse("1Gi", out var size1) ? size1 : default, null),
                    Suspend = suspend,
                }
            ),
            "incarnation-1"
        );

    /// <summary>Returns the desired state after a commit that changes the manifest.</summary>
    public static EtcdDesired Changed(this EtcdDesired desired, Func<EtcdSpec, EtcdSpec> change) =>
        desired with
        {
            Source = desired.Source with
            {
                BlobId = $"{desired.Source.BlobId}+{change(desired.Spec).GetHashCode()}",
                Spec = change(desired.Spec),
            },
        };

    /// <summary>Returns the cluster state immediately after the manifest is accepted.</summary>
    public static EtcdLive Accepting(EtcdDesired desired, EtcdLive live, EtcdHashes? hashes = null) =>
        Until(desired, live, at => at.Record!.Accepted == desired.Source, hashes);

    /// <summary>The endpoint of the cluster that <see cref="Foreign"/> returns.</summary>
    public static readonly ExternalEtcd Shop = new("http://shop.default.svc:2379", null);

    /// <summary>Returns the desired state for a new cluster that imports <see cref="Foreign"/>.</summary>
    public static EtcdDesired Importing(this EtcdDesired desired) =>
        desired with
        {
            Source = desired.Source with { Spec = desired.Spec with { ImportFrom = Shop } },
        };

    /// <summary>
    /// Returns a healthy, externally managed cluster whose first member is the leader. The operator has not created any objects yet.
    /// </summary>
    public static EtcdLive Foreign(int size, string version = "3.5.16")
    {
        const ulong First = 0xf0;
        ForeignMember[] members =
        [
            .. Enumerable
                .Range(0, size)
                .Select(at => new ForeignMember(
                    First + (ulong)at,
                    string.Create(CultureInfo.InvariantCulture, $"shop-{at}"),
                    string.Create(CultureInfo.InvariantCulture, $"http://shop-{at}.shop:2380"),
                    string.Create(CultureInfo.InvariantCulture, $"http://shop-{at}.shop:2379")
                )),
        ];
        return Nothing with
        {
            Membership = new(0xf, [.. members.Select(member => new MemberEntry(member.Id, member.Name, member.PeerUrl, IsLearner: false))]),
            Import = new([
                .. members.Select(member => new ForeignMemberLive(
                    member,
                    member.ClientUrls,
                    new EndpointLive.Reachable(
                        new(
                            0xf,
                            member.Id,
                            First,
                            1,
                            EtcdModel.InitialLogIndex,
                            EtcdModel.InitialLogIndex,
                            IsLearner: false,
                            true,
                            version,
                            0,
                            []
                        )
                    )
                )),
            ]),
        };
    }

    /// <summary>Applies a change to one member of the externally managed cluster.</summary>
    public static EtcdLive WithForeign(this EtcdLive live, int at, Func<ForeignMemberLive, ForeignMemberLive> change) =>
        live with
        {
            Import = live.Import! with { Members = live.Import.Members.SetItem(at, change(live.Import.Members[at])) },
        };

    /// <summary>Returns a healthy, idle cluster of the given size.</summary>
    public static EtcdLive Running(int size, bool ephemeral = false, string version = "3.5.16") =>
        AtRest(Desired(size, ephemeral, version), Nothing);

    /// <summary>Applies the planner's steps until no work remains, assuming that every step succeeds.</summary>
    public static EtcdLive AtRest(EtcdDesired desired, EtcdLive live) => Until(desired, live, _ => false);

    /// <summary>Works like <see cref="AtRest"/>, but starts from an empty state and hashes the real rendered objects.</summary>
    public static EtcdLive AtRestAsRendered(EtcdDesired desired) =>
        Until(desired, Nothing with { Certificates = new() }, _ => false, EtcdHashes.Rendered);

    /// <summary>Works like <see cref="AtRest"/>, but stops as soon as <paramref name="stop"/> returns true.</summary>
    public static EtcdLive Until(EtcdDesired desired, EtcdLive live, Func<EtcdLive, bool> stop, EtcdHashes? hashes = null)
    {
        hashes ??= Hashes;
        var model = new EtcdModel(desired, hashes);
        for (var i = 0; i < 1000 && !stop(live); i++)
        {
            var next = EtcdPlanner.Decide(desired, ObservableStateValidator.Checked(live), hashes).Decision switch
            {
                Decision<EtcdStep>.Act act => model.ApplyTo(live, act.Step),
                Decision<EtcdStep>.Progress => model.Advance(live),
                _ => live,
            };
            if (ReferenceEquals(next, live))
            {
                return live.IsSettled ? live : model.Advance(live);
            }

            live = next;
        }

        return stop(live) ? live : throw new InvalidOperationException("The scene did not come to rest");
    }

    public static Decision<EtcdStep> Next(EtcdDesired desired, EtcdLive live) =>
        EtcdPlanner.Decide(desired, ObservableStateValidator.Checked(live), Hashes).Decision;

    public static EtcdLive With(this EtcdLive live, int index, Func<MemberLive, MemberLive> change) =>
        EtcdModel.ChangeMember(live, index, change);

    public static EtcdLive Without(this EtcdLive live, int index) => live with { Members = live.Members.RemoveAll(m => m.Index == index) };

    /// <summary>Makes the member unresponsive and marks its pod as not ready.</summary>
    public static MemberLive AsUnresponsive(this MemberLive member, bool beyondGrace = false) =>
        member.OutOfReach(beyondGrace) with
        {
            Pod = member.Pod is { } pod ? pod with { Ready = false } : null,
        };

    /// <summary>Makes the member unreachable from the operator without changing its pod.</summary>
    public static MemberLive OutOfReach(this MemberLive member, bool beyondGrace = false) =>
        member with
        {
            Endpoint = new EndpointLive.Unreachable(beyondGrace),
        };

    /// <summary>
    /// Marks the member as down for a long time because Kubernetes cannot run it. Removes the pod if <paramref name="reason"/> is null.
    /// </summary>
    public static MemberLive HeldUp(this MemberLive member, Func<PodLive, PodLive>? reason = null) =>
        member with
        {
            Pod = member.AsUnresponsive().Pod is { } pod && reason is not null ? reason(pod) : null,
            Endpoint = new EndpointLive.Unreachable(false) { CannotStart = true },
        };

    public static MemberLive Wiped(this MemberLive member) =>
        member.AsUnresponsive() with
        {
            Pod = member.Pod! with { IsDataLost = true, Ready = false },
        };
}
