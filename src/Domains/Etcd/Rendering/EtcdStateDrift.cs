using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Drift.Comparison;

namespace GitOpsOperator.Domains.Etcd.Rendering;

/// <summary>Compares the accepted manifest with the versions, data, membership, users and roles that etcd reports.</summary>
internal static class EtcdStateDrift
{
    private const string Members = "etcd/members";
    private const string Users = "etcd/authentication";

    public static DriftFact SkipProcess(string member, string reason) => DriftFact.CreateNotChecked(Members, member, reason);

    public static IEnumerable<DriftFact> CompareMember(EtcdTarget effective, MemberLive member, EtcdNames names, EtcdHashes hashes)
    {
        var version = effective.Spec.Version.ToString();
        if (MemberHealth.GetStatus(member) is not { } status)
        {
            yield return SkipProcess(names.GetMemberName(member.Index), "cannot read the member's status");
        }
        else if (status.Version != version)
        {
            // If the member still needs a restart, the version difference is a pending change rather than drift. The rollout has not
            // reached the member yet or is blocked.
            yield return new(
                Members,
                $"{names.GetMemberName(member.Index)}.version",
                OutdatedMember.NeedsRestart(effective, member, hashes) ? DriftClass.Intent : DriftClass.Domain,
                version,
                status.Version,
                null,
                false,
                "members are restarted one at a time with the version in Git"
            );
        }

        if (VolumeHealth.FindProblem(member) is { } error)
        {
            var claim = $"PersistentVolumeClaim/{names.GetClaimName(member.Index)}";
            yield return new(claim, "", DriftClass.Domain, "present", VolumeHealth.Describe(error), null, false, "the member is replaced");
        }

        if (MemberHealth.IsWiped(member))
        {
            yield return CreateMemberFact($"{names.GetMemberName(member.Index)}.data", "present", "missing", "the member is replaced");
        }
    }

    public static IEnumerable<DriftFact> CompareMembership(EtcdTarget effective, EtcdLive live, EtcdNames names, EtcdRecord record)
    {
        if (live.Membership is not { } membership)
        {
            yield return DriftFact.CreateNotChecked(Members, "", "cannot read the member list");
            yield break;
        }

        foreach (var unknownEntry in live.UnknownEntries)
        {
            var description = $"{(unknownEntry.IsLearner ? "learner" : "voter")} at {unknownEntry.PeerUrl}";
            var action = unknownEntry.Started
                ? "not removed automatically, because the member has started"
                : "removed, because the member never started";
            yield return CreateMemberFact($"{unknownEntry.Id:x}", git: null, description, action);
        }

        var departed = live.Members.Where(member =>
            !MemberExpectation.IsStopped(record, member)
            && !IsJoiningOrLeaving(record.Intent, member)
            && !IsRestarting(record.Intent, member)
            && MemberHealth.IsUnlisted(member)
        );
        foreach (var member in departed)
        {
            const string Repair =
                "once a quorum confirms that the member was removed, the operator deletes its Kubernetes objects and adds a new member";
            yield return CreateMemberFact(names.GetMemberName(member.Index), "listed", etcd: null, Repair);
        }

        var voters =
            membership.Entries.Count(entry => !entry.IsLearner)
            - live.UnknownEntries.Count(entry => !entry.IsLearner)
            - live.ForeignVoters.Length;
        if (voters != effective.Spec.Size && record.Intent is null or EtcdIntent.Add or EtcdIntent.Remove)
        {
            const string Scaling = "members are added or removed one at a time";
            yield return new(Members, "voters", DriftClass.Intent, $"{effective.Spec.Size}", $"{voters}", null, Reverts: false, Scaling);
        }
    }

    private static DriftFact CreateMemberFact(string path, string? git, string? etcd, string action) =>
        new(Members, path, DriftClass.Domain, git, etcd, null, Reverts: false, action);

    public static IEnumerable<DriftFact> CompareAuthentication(EtcdTarget effective, EtcdLive live)
    {
        if (effective.Spec.Auth is not { } desired || live.Record is not { HasAuth: true } record)
        {
            return [];
        }

        if (live.Auth is not { } auth)
        {
            return [DriftFact.CreateNotChecked(Users, "", "cannot read the users and roles")];
        }

        return
        [
            .. auth.IsOn ? [] : new[] { CreateFact("", "on", "off", "re-enabled") },
            .. ListDifferences("user", auth.ListApplicableUsers(desired).ToArray(), auth.Granted.Users, user => user.Name, DescribeUser),
            .. ListDifferences(
                "role",
                desired.Roles,
                auth.Granted.Roles,
                role => role.Name,
                role => string.Join(", ", role.Permissions.Select(permission => $"{permission.Type} {permission.Keys.Display}"))
            ),
        ];

        static string DescribeUser(EtcdUser user) =>
            string.Join(", ", user.Roles)
            + user.Password switch
            {
                null => "",
                var password when password == EtcdPassword.Unverified => " (a different password)",
                var password => $" (password from Secret {password.Secret})",
            };

        static IEnumerable<DriftFact> ListDifferences<T>(
            string kind,
            IReadOnlyList<T> git,
            IReadOnlyList<T> etcd,
            Func<T, string> getName,
            Func<T, string> describe
        ) =>
            from name in git.Concat(etcd).Select(getName).Distinct()
            let gitItem = git.FirstOrDefault(item => getName(item) == name)
            let liveItem = etcd.FirstOrDefault(item => getName(item) == name)
            where !Equals(gitItem, liveItem)
            let gitText = gitItem is { } declared ? describe(declared) : null
            let liveText = liveItem is { } stored ? describe(stored) : null
            select CreateFact($"{kind} {name}", gitText, liveText, gitItem is null ? "deleted" : "updated to match Git");

        static DriftFact CreateFact(string path, string? git, string? etcd, string action) =>
            new(Users, path, DriftClass.Domain, git, etcd, null, Reverts: false, action);
    }

    /// <summary>
    /// Returns true if the operator is adding or removing the member. Returns false if another etcd client removed the member, so that the
    /// removal is reported as drift.
    /// </summary>
    public static bool IsJoiningOrLeaving(EtcdIntent? intent, MemberLive member) =>
        intent?.Index == member.Index && intent is not (EtcdIntent.Update or EtcdIntent.Remove { Reason: RemovalReason.Departed });

    public static bool IsRestarting(EtcdIntent? intent, MemberLive member) =>
        intent is EtcdIntent.Update { Index: var index } && index == member.Index;
}
