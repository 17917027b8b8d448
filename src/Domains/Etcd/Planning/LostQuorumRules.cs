using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// What a cluster that can have no quorum any more may go on with: what a member that is left has stored, or a snapshot. Only a person
/// decides on that.
/// </summary>
internal static class LostQuorumRules
{
    /// <summary>
    /// Goes on with the cluster in the way that a person has approved, since it can have no quorum any more. Null where nobody has.
    /// </summary>
    public static Decision<EtcdStep>? Approved(EtcdPlanningContext context)
    {
        if (WaysOn(context).FirstOrDefault(way => context.Desired.Approvals.Contains(way.Digest)) is not { } approved)
        {
            return null;
        }

        return SuccessionRules.Announce(
            context,
            new(context.Desired.NewIncarnation, context.Record.NextIndex, approved.Digest, context.Accepted.Source)
            {
                OnlyWithoutQuorum = true,
                Survivor = approved.Survivor,
                From = approved.From,
            },
            approved.With
        );
    }

    /// <summary>As <see cref="Ways"/>, after a sentence without a full stop and with none at the end.</summary>
    public static Remedy Further(EtcdPlanningContext context) => Offer(context) is { } offer ? $". {offer}" : Remedy.None;

    /// <summary>
    /// What a person may approve where no quorum can come back, as sentences that follow others; empty where that is nothing.
    /// </summary>
    public static Remedy Ways(EtcdPlanningContext context) => Offer(context) is { } offer ? $" {offer}." : Remedy.None;

    /// <summary>Sentences without the last full stop; null where there is no way on.</summary>
    private static Remedy? Offer(EtcdPlanningContext context)
    {
        var ways = WaysOn(context).Select(way => By(way.With, way.Digest)).ToList();
        if (RestoreRequest.RestoreRefused(context) is { By.Approval: { } digest })
        {
            ways.Add(By($"{RestoreRequest.Described(context, RestoreRequest.Asked(context)!)}, which spec.restore asks for", digest));
        }

        if (ways.Count == 0)
        {
            return OtherVersion(context);
        }

        return $"If that cannot be, approve in {context.Desired.Source.Path} that the cluster goes on {Remedy.Join("; or ", ways)}. What "
            + $"is not in there is lost then; the volumes that are left are kept";

        static Remedy By(string with, string digest) => $"with {with}, by {RestoreRequest.Annotation(digest)}";
    }

    /// <summary>What a cluster without a quorum may go on with: a member that is left, or the newest snapshot, wherever that is.</summary>
    private static IEnumerable<WayOn> WaysOn(EtcdPlanningContext context)
    {
        if (Survivor(context) is { } survivor)
        {
            yield return new(
                $"what {context.Name(survivor.Index)} has stored, which has the longest log of those that answer",
                DigestWith(context, survivor)
            )
            {
                Survivor = survivor.Index,
            };
        }

        if (context.Record.Snapshot is not { } kept || NewerSnapshot(context) is not null)
        {
            yield break;
        }

        var taken = kept.Taken is { } time ? $" of {RestoreRequest.Shown(time)}" : "";
        if (kept.IsOn(context.Live.SnapshotClaim))
        {
            yield return new($"the snapshot {kept.File}{taken}", DigestWith(context, kept.File, kept)) { From = new(null, kept.File) };
        }

        // The volume of the claim may be on a node that is lost as well.
        if (kept.Object is { } name && StoreOf(context, kept) is { } store)
        {
            yield return new($"the snapshot {name} of bucket {store.Bucket}", DigestWith(context, name, kept))
            {
                From = new(null, name) { Store = store },
            };
        }
    }

    /// <summary>Says how the newest snapshot is restored where it takes another version; null where it does not.</summary>
    private static Remedy? OtherVersion(EtcdPlanningContext context)
    {
        if (NewerSnapshot(context) is not { } newer)
        {
            return null;
        }

        return $"If that cannot be, the newest snapshot is of etcd {newer.Of}: give spec.version {newer.Of} and spec.restore {{file: "
            + $"{newer.File}}}";
    }

    /// <summary>The newest snapshot where the version in force does not start on it, as in the middle of a downgrade; else null.</summary>
    private static KeptSnapshot? NewerSnapshot(EtcdPlanningContext context) =>
        context.Record.Snapshot is { } kept && kept.Of.IsOfNewerMinorThan(context.Accepted.Spec.Version) ? kept : null;

    /// <summary>
    /// Finds the voter that knows most of those that answer: what it has applied is in its snapshot. Null where none can be asked for one.
    /// </summary>
    private static MemberLive? Survivor(EtcdPlanningContext context)
    {
        if (context.Accepted.Spec.Storage is not EtcdStorage.Persistent)
        {
            return null;
        }

        return context
            .Live.Members.Where(member =>
                member.Pod is { Image: not null, Terminating: false }
                && MemberHealth.VersionOf(member) is not null
                && MemberHealth.Status(member) is { IsLearner: false, NeedsUser: false }
            )
            .OrderByDescending(member => MemberHealth.Status(member)!.AppliedIndex)
            .ThenBy(member => member.Index)
            .FirstOrDefault();
    }

    /// <summary>The store that an object is in, by what the document says of it now where it names the same one.</summary>
    private static EtcdObjectStore? StoreOf(EtcdPlanningContext context, KeptSnapshot kept)
    {
        var named = context.Accepted.Spec.Backup?.Store;
        return kept.Store is { } then && (then.Bucket, then.Endpoint) != (named?.Bucket, named?.Endpoint) ? then : named;
    }

    /// <summary>The decision is another one where a further member answers, or one of them knows more.</summary>
    private static string DigestWith(EtcdPlanningContext context, MemberLive survivor) =>
        RestoreRequest.Digest(
            context,
            $"go on with {context.Name(survivor.Index)} at index {MemberHealth.Status(survivor)!.AppliedIndex}",
            $"without {context.NamesOf(context.Live.Members.Where(member => MemberHealth.Status(member) is null))}"
        );

    private static string DigestWith(EtcdPlanningContext context, string name, KeptSnapshot kept) =>
        RestoreRequest.Digest(context, $"go on with {name} {kept.For} {kept.Taken?.ToUnixTimeSeconds()}", "quorum lost");

    /// <summary>What a cluster without a quorum may go on with, once somebody approves that.</summary>
    /// <param name="With">The same in words.</param>
    private sealed record WayOn(string With, string Digest)
    {
        /// <summary>Index of the member whose data it is; null where it is a snapshot.</summary>
        public int? Survivor { get; init; }

        public EtcdRestore? From { get; init; }
    }
}
