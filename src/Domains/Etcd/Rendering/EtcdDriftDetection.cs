using System.Collections.Immutable;
using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Drift.Owners;
using k8s.Models;

namespace GitOpsOperator.Domains.Etcd.Rendering;

/// <summary>
/// Compares an etcd cluster's rendering with the objects that the watches have, and desired changes with what etcd says. It makes no call.
/// </summary>
internal sealed class EtcdDriftDetection(KubernetesView view)
{
    private const string Recreated = "recreated; the member's data is kept";
    private const string RecreatedByController = "the StatefulSet's controller recreates it";
    private const string Members = "etcd/members";

    public ImmutableArray<DriftFact> Look(EtcdDesired desired, EtcdLive live)
    {
        // Before there is a cluster, and where it is not certainly ours, there is nothing that could have drifted.
        if (live.Record is not { ClusterId: not null, Deleted: null, Accepted: { } accepted } record || !live.Foreign.IsEmpty)
        {
            return [];
        }

        var inForce = desired.InForce(live);
        var names = new EtcdNames(live.Cluster);
        var hashes = EtcdHashes.Rendered.Remembering();
        return
        [
            .. DesiredChanges(desired, accepted),
            .. Shared(inForce, live, hashes),
            .. record.Import is { } import && !desired.AsksFor(import) ? [] : NetworkPolicy(inForce),
            .. live
                .Members.Where(member => !IsMoving(record.Intent, member))
                .SelectMany(member => Member(inForce, live, member, names, record, hashes)),
            .. Membership(inForce, live, names, record),
            .. Authentication(inForce, live),
        ];
    }

    /// <summary>
    /// On its way in or out by a step of ours. One that etcd no longer lists though we did not remove it is still a difference.
    /// </summary>
    private static bool IsMoving(EtcdIntent? intent, MemberLive member) =>
        intent?.Index == member.Index && intent is not (EtcdIntent.Update or EtcdIntent.Remove { Reason: RemovalReason.Departed });

    private static bool IsRestarting(EtcdIntent? intent, MemberLive member) =>
        intent is EtcdIntent.Update { Index: var index } && index == member.Index;

    private IEnumerable<DriftFact> Shared(EtcdDesired inForce, EtcdLive live, EtcdHashes hashes)
    {
        var minAvailable = VoterBudget.MinAvailable(inForce, live, hashes);
        return
        [
            .. ObjectDrift.Look(EtcdRendering.PeerService(inForce), view.Services, "applied again"),
            .. ObjectDrift.Look(EtcdRendering.ClientService(inForce), view.Services, "applied again"),
            .. minAvailable is { } least
                ? ObjectDrift.Look(EtcdRendering.DisruptionBudget(inForce, least), view.DisruptionBudgets, "applied again")
                : [],
        ];
    }

    private ImmutableArray<DriftFact> NetworkPolicy(EtcdDesired inForce) =>
        view.NetworkPolicies is { } policies ? ObjectDrift.Look(EtcdRendering.NetworkPolicy(inForce), policies, "applied again") : [];

    private IEnumerable<DriftFact> Member(
        EtcdDesired inForce,
        EtcdLive live,
        MemberLive member,
        EtcdNames names,
        EtcdRecord record,
        EtcdHashes hashes
    )
    {
        if (member.Entry is not { Started: true })
        {
            return [];
        }

        var own = MadeFrom.Document(inForce, live, member, hashes);
        var set = EtcdRendering.StatefulSet(own, member.Index, RevertedObject.IsVoter(member));
        var boot = EtcdRendering.SealedBoot(inForce, member.Index, record.Incarnation);

        // Its pod goes and comes back by a step of ours.
        var isRestarting = IsRestarting(record.Intent, member);
        return
        [
            .. ObjectDrift.Look(
                set,
                view.StatefulSets,
                Recreated,
                there =>
                    there.GetAnnotation(ObjectLabels.DesiredHashAnnotation) is { } asked
                    && asked == set.GetAnnotation(ObjectLabels.DesiredHashAnnotation)
            ),
            .. IsUnsealedByUs(boot) ? [] : ObjectDrift.Look(boot, view.ConfigMaps, "recreated, sealed"),
            .. Volume(own, member, names),
            .. member.StatefulSet is null || isRestarting ? [] : PodOf(set, names.Pod(member.Index), member.Pod),
            .. isRestarting ? [] : Etcd(inForce, member, names, hashes),
        ];
    }

    /// <summary>Somebody has enlarged the volume by hand. It serves its member as well, and another one would get what git says.</summary>
    private static IEnumerable<DriftFact> Volume(EtcdDesired own, MemberLive member, EtcdNames names)
    {
        if (own.Spec.Storage is EtcdStorage.Persistent { Size: var asked } && member.Claim is { Size: { } has } && asked < has)
        {
            yield return new(
                $"PersistentVolumeClaim/{names.Claim(member.Index)}",
                "spec.resources.requests.storage",
                DriftClass.Immutable,
                $"{asked}",
                $"{has}",
                null,
                Reverts: false,
                "nothing: Kubernetes makes no volume smaller; with this size in git new members get the same"
            );
        }
    }

    /// <summary>A joining member's boot names its peers until it has started and is sealed.</summary>
    private bool IsUnsealedByUs(V1ConfigMap sealedBoot) =>
        view.ConfigMaps.Find(sealedBoot.Metadata.NamespaceProperty, sealedBoot.Metadata.Name) is { } live
        && ObjectDrift.HashIsOurs(live.Metadata)
        && live.GetAnnotation(ObjectLabels.SpecHashAnnotation) != sealedBoot.GetAnnotation(ObjectLabels.SpecHashAnnotation);

    /// <param name="seen">As it was when the look began: one that is deleted is back in a moment, and by now may be another.</param>
    private IEnumerable<DriftFact> PodOf(V1StatefulSet set, string name, PodLive? seen)
    {
        if (seen is { Terminating: true })
        {
            return [new($"Pod/{name}", "", DriftClass.Drift, "present", "being deleted", null, Reverts: false, RecreatedByController)];
        }

        if (view.Pods.Find(set.Metadata.NamespaceProperty, name) is not { } pod)
        {
            return [ObjectDrift.Missing($"Pod/{name}", RecreatedByController)];
        }

        // The spec is the StatefulSet's template as its controller copied it, so it is nobody's addition; the template is compared itself.
        // The role is given and taken by a rule of its own, which also asks whether the member is fit for clients.
        var facts = ObjectDrift
            .Compare(ObjectDrift.PodOf(set, name), pod)
            .Where(fact => fact is not { Class: DriftClass.Foreign, Path: "spec" })
            .ToArray();
        return WithoutChangesOfGit(facts, set, pod)
            .Select(fact =>
                fact.Path.Contains(ObjectLabels.Role, StringComparison.Ordinal)
                    ? fact with
                    {
                        Reverts = false,
                        Action = "given back once the member is fit for clients",
                    }
                    : fact
            );
    }

    /// <summary>Leaves out what a commit changes: a pod that matches its own template was changed by nobody.</summary>
    private IEnumerable<DriftFact> WithoutChangesOfGit(DriftFact[] facts, V1StatefulSet set, V1Pod pod)
    {
        if (
            !Array.Exists(facts, fact => fact.Class == DriftClass.Drift)
            || view.StatefulSets.Find(set.Metadata.NamespaceProperty, set.Metadata.Name) is not { } applied
        )
        {
            return facts;
        }

        var changed = ObjectDrift
            .Compare(ObjectDrift.PodOf(applied, pod.Metadata.Name), pod)
            .Select(fact => fact.Path)
            .ToHashSet(StringComparer.Ordinal);
        return facts.Where(fact => fact.Class != DriftClass.Drift || changed.Contains(fact.Path));
    }

    private static IEnumerable<DriftFact> Etcd(EtcdDesired inForce, MemberLive member, EtcdNames names, EtcdHashes hashes)
    {
        var version = inForce.Spec.Version.ToString();
        if (MemberHealth.Status(member) is { } status && status.Version != version)
        {
            // One that runs what it was last given waits for its turn, or for what stops the change.
            yield return new(
                Members,
                $"{names.Member(member.Index)}.version",
                OutdatedMember.Is(inForce, member, hashes) ? DriftClass.Intent : DriftClass.Domain,
                version,
                status.Version,
                null,
                false,
                "the members are restarted with it, one after the other"
            );
        }

        if (MemberHealth.IsWiped(member))
        {
            yield return new(
                Members,
                $"{names.Member(member.Index)}.data",
                DriftClass.Domain,
                "present",
                "gone",
                null,
                false,
                "the member is replaced"
            );
        }
    }

    private static IEnumerable<DriftFact> Membership(EtcdDesired inForce, EtcdLive live, EtcdNames names, EtcdRecord record)
    {
        if (live.Membership is not { } membership)
        {
            yield break;
        }

        foreach (var unknown in live.UnknownEntries)
        {
            yield return new(
                Members,
                $"{unknown.Id:x}",
                DriftClass.Domain,
                null,
                $"{(unknown.IsLearner ? "learner" : "voter")} at {unknown.PeerUrl}",
                null,
                false,
                unknown.Started ? "nothing: it runs, and removing it is for a person to decide" : "removed, as it has never started"
            );
        }

        foreach (
            var member in live.Members.Where(member =>
                !IsMoving(record.Intent, member) && !IsRestarting(record.Intent, member) && MemberHealth.IsUnlisted(member)
            )
        )
        {
            yield return new(
                Members,
                names.Member(member.Index),
                DriftClass.Domain,
                "listed",
                null,
                null,
                false,
                "once a quorum of the members known here confirms it, what is left of it is removed, and a new member joins under a "
                    + "new index"
            );
        }

        var voters =
            membership.Entries.Count(entry => !entry.IsLearner)
            - live.UnknownEntries.Count(entry => !entry.IsLearner)
            - live.ForeignVoters.Length;
        if (voters != inForce.Spec.Size && record.Intent is null or EtcdIntent.Add or EtcdIntent.Remove)
        {
            yield return new(
                Members,
                "voters",
                DriftClass.Intent,
                $"{inForce.Spec.Size}",
                $"{voters}",
                null,
                false,
                "members are added or removed one at a time"
            );
        }
    }

    /// <summary>Users and roles of etcd, once it goes by them.</summary>
    private static IEnumerable<DriftFact> Authentication(EtcdDesired inForce, EtcdLive live)
    {
        if (inForce.Spec.Auth is not { } wanted || live is not { Auth: { } auth, Record.HasAuth: true })
        {
            return [];
        }

        return
        [
            .. auth.IsOn ? [] : new[] { Fact("", "on", "off", "switched on again") },
            .. Differences("user", wanted.Users, auth.Granted.Users, user => user.Name, user => string.Join(", ", user.Roles)),
            .. Differences(
                "role",
                wanted.Roles,
                auth.Granted.Roles,
                role => role.Name,
                role => string.Join(", ", role.Permissions.Select(permission => $"{permission.Type} {permission.Keys.Display}"))
            ),
        ];

        static IEnumerable<DriftFact> Differences<T>(
            string kind,
            ImmutableArray<T> git,
            ImmutableArray<T> etcd,
            Func<T, string> name,
            Func<T, string> rights
        ) =>
            git.Concat(etcd)
                .Select(name)
                .Distinct()
                .Select(one => (Name: one, Git: git.FirstOrDefault(x => name(x) == one), Etcd: etcd.FirstOrDefault(x => name(x) == one)))
                .Where(pair => !Equals(pair.Git, pair.Etcd))
                .Select(pair =>
                    Fact(
                        $"{kind} {pair.Name}",
                        pair.Git is { } asked ? rights(asked) : null,
                        pair.Etcd is { } there ? rights(there) : null,
                        pair.Git is null ? "deleted" : "given what git says"
                    )
                );

        static DriftFact Fact(string path, string? git, string? etcd, string action) =>
            new("etcd/authentication", path, DriftClass.Domain, git, etcd, null, Reverts: false, action);
    }

    /// <summary>What git has said since what is in force was accepted.</summary>
    private static IEnumerable<DriftFact> DesiredChanges(EtcdDesired desired, AcceptedSpec accepted)
    {
        var was = accepted.Spec;
        var spec = desired.Spec;
        return
        [
            .. DesiredChange("spec.size", $"{was.Size}", $"{spec.Size}"),
            .. DesiredChange("spec.version", $"{was.Version}", $"{spec.Version}"),
            .. DesiredChange("spec.image.repository", was.ImageRepository, spec.ImageRepository),
            .. DesiredChange("spec.storage", Storage(was.Storage), Storage(spec.Storage)),
        ];

        IEnumerable<DriftFact> DesiredChange(string path, string old, string @new)
        {
            if (old == @new)
            {
                return [];
            }

            return
            [
                new($"EtcdCluster/{desired.Cluster.Name}", path, DriftClass.Intent, @new, old, null, false, "carried out as the plan says"),
            ];
        }
    }

    private static string Storage(EtcdStorage storage) =>
        storage is EtcdStorage.Persistent persistent ? $"{persistent.Size} {persistent.StorageClassName}".TrimEnd() : "ephemeral";
}
