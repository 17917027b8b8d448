using GitOpsOperator.Drift.Comparison;

namespace GitOpsOperator.Domains.Etcd.Drifts;

/// <summary>Compares the accepted manifest with the versions, data, membership, users and roles that etcd reports.</summary>
internal static class EtcdStateDrift
{
    private const string MembersTarget = "etcd/members";
    private const string AuthenticationTarget = "etcd/authentication";

    public static DriftFact CreateUncheckedProcessFact(string member, string reason) =>
        DriftFact.CreateNotChecked(MembersTarget, member, reason);

    public static IEnumerable<DriftFact> CompareMember(EtcdTarget effectiveTarget, MemberLive member, EtcdNames names, EtcdHashes hashes) =>
        CompareVersion(effectiveTarget, member, names, hashes).Concat(ListStorageProblems(member, names));

    private static IEnumerable<DriftFact> CompareVersion(EtcdTarget effectiveTarget, MemberLive member, EtcdNames names, EtcdHashes hashes)
    {
        var desiredVersion = effectiveTarget.Spec.Version.ToString();
        if (MemberHealth.GetStatus(member) is not { } status)
        {
            yield return CreateUncheckedProcessFact(names.GetMemberName(member.Index), "cannot read the member's status");
        }
        else if (status.Version != desiredVersion)
        {
            // If the member still needs a restart, the version difference is a pending change rather than drift. The rollout has not
            // reached the member yet or is blocked.
            var driftClass = OutdatedMember.NeedsRestart(effectiveTarget, member, hashes) ? DriftClass.Intent : DriftClass.Domain;
            yield return new DriftFact(
                MembersTarget,
                Path: $"{names.GetMemberName(member.Index)}.version",
                driftClass,
                Git: desiredVersion,
                Live: status.Version,
                Actor: null,
                Reverts: false,
                Action: "members are restarted one at a time with the version in the manifest"
            );
        }
    }

    private static IEnumerable<DriftFact> ListStorageProblems(MemberLive member, EtcdNames names)
    {
        if (VolumeHealth.FindProblem(member) is { } volumeProblem)
        {
            yield return new DriftFact(
                Target: $"PersistentVolumeClaim/{names.GetClaimName(member.Index)}",
                Path: "",
                DriftClass.Domain,
                Git: "present",
                Live: VolumeHealth.Describe(volumeProblem),
                Actor: null,
                Reverts: false,
                Action: "the member is replaced"
            );
        }

        if (MemberHealth.IsWiped(member))
        {
            yield return CreateMemberFact($"{names.GetMemberName(member.Index)}.data", "present", "missing", "the member is replaced");
        }
    }

    public static IEnumerable<DriftFact> CompareMembership(EtcdTarget effectiveTarget, EtcdLive live, EtcdNames names, EtcdRecord record)
    {
        if (live.Membership is not { } membership)
        {
            yield return DriftFact.CreateNotChecked(MembersTarget, "", "cannot read the member list");
            yield break;
        }

        foreach (var unknownEntry in live.UnknownEntries)
        {
            yield return CreateUnknownMemberFact(unknownEntry);
        }

        foreach (var member in live.Members.Where(member => HasLeftUnexpectedly(record, member)))
        {
            const string Repair =
                "once a quorum confirms that the member was removed, the operator deletes its Kubernetes objects and adds a new member";
            yield return CreateMemberFact(names.GetMemberName(member.Index), git: "listed", etcd: null, Repair);
        }

        var listedVoterCount = membership.Entries.Count(memberEntry => !memberEntry.IsLearner);
        var unmanagedVoterCount = live.UnknownEntries.Count(memberEntry => !memberEntry.IsLearner) + live.ForeignVoters.Length;
        var managedVoterCount = listedVoterCount - unmanagedVoterCount;
        var isIdleOrScaling = record.Intent is null or EtcdIntent.Add or EtcdIntent.Remove;
        if (managedVoterCount != effectiveTarget.Spec.Size && isIdleOrScaling)
        {
            yield return new DriftFact(
                MembersTarget,
                Path: "voters",
                DriftClass.Intent,
                Git: $"{effectiveTarget.Spec.Size}",
                Live: $"{managedVoterCount}",
                Actor: null,
                Reverts: false,
                Action: "members are added or removed one at a time"
            );
        }
    }

    private static bool HasLeftUnexpectedly(EtcdRecord record, MemberLive member) =>
        !MemberExpectation.IsStopped(record, member)
        && !IsJoiningOrLeaving(record.Intent, member)
        && !IsRestarting(record.Intent, member)
        && MemberHealth.IsUnlisted(member);

    private static DriftFact CreateUnknownMemberFact(MemberEntry unknownMember)
    {
        var role = unknownMember.IsLearner ? "learner" : "voter";
        var action = unknownMember.Started
            ? "not removed automatically, because the member has started"
            : "removed, because the member never started";
        return CreateMemberFact($"{unknownMember.Id:x}", git: null, etcd: $"{role} at {unknownMember.PeerUrl}", action);
    }

    private static DriftFact CreateMemberFact(string path, string? git, string? etcd, string action) =>
        new(MembersTarget, path, DriftClass.Domain, git, etcd, Actor: null, Reverts: false, action);

    public static IEnumerable<DriftFact> CompareAuthentication(EtcdTarget effectiveTarget, EtcdLive live)
    {
        var desiredAuth = effectiveTarget.Spec.Auth;
        if (desiredAuth is null || live.Record is not { HasAuth: true })
        {
            return [];
        }

        if (live.Auth is not { } liveAuth)
        {
            return [DriftFact.CreateNotChecked(AuthenticationTarget, "", "cannot read the users and roles")];
        }

        var facts = new List<DriftFact>();
        if (!liveAuth.IsEnabled)
        {
            facts.Add(CreateAuthFact(path: "", git: "on", etcd: "off", action: "re-enabled"));
        }

        var managedAuth = liveAuth.SelectManaged(desiredAuth, live.Record, live.Certificates);
        var desiredUsers = liveAuth.ListApplicableUsers(desiredAuth).ToArray();
        facts.AddRange(ListDifferencesByName("user", desiredUsers, managedAuth.Users, user => user.Name, DescribeUser));
        facts.AddRange(ListDifferencesByName("role", desiredAuth.Roles, managedAuth.Roles, role => role.Name, DescribeRole));
        return facts;
    }

    /// <summary>Reports the users that the operator keeps, because an intruder or a restored snapshot can add one too.</summary>
    public static IEnumerable<DriftFact> ListUndeclaredUsers(EtcdTarget effectiveTarget, EtcdLive live)
    {
        if (effectiveTarget.Spec.Auth is not { } desiredAuth || live.Auth is not { } liveAuth)
        {
            return [];
        }

        var users = liveAuth.UsersAndRoles.Users.Except(liveAuth.SelectManaged(desiredAuth, live.Record, live.Certificates).Users);
        var text = string.Join(", ", users.Select(user => $"{user.Name} ({DescribeUser(user)})"));
        var fact = CreateAuthFact("undeclared users", git: null, text, "kept. To delete them, set auth.prune: true");
        return text.Length == 0 ? [] : [fact with { Class = DriftClass.Foreign }];
    }

    private static IEnumerable<DriftFact> ListDifferencesByName<T>(
        string kind,
        IReadOnlyList<T> gitDefinitions,
        IReadOnlyList<T> liveDefinitions,
        Func<T, string> getName,
        Func<T, string> describe
    )
    {
        foreach (var name in gitDefinitions.Concat(liveDefinitions).Select(getName).Distinct())
        {
            var gitDefinition = gitDefinitions.FirstOrDefault(definition => getName(definition) == name);
            var liveDefinition = liveDefinitions.FirstOrDefault(definition => getName(definition) == name);
            if (Equals(gitDefinition, liveDefinition))
            {
                continue;
            }

            var gitText = gitDefinition is null ? null : describe(gitDefinition);
            var liveText = liveDefinition is null ? null : describe(liveDefinition);
            var action = gitDefinition is null ? "deleted" : "updated to match the manifest";
            yield return CreateAuthFact($"{kind} {name}", gitText, liveText, action);
        }
    }

    private static string DescribeUser(EtcdUser user)
    {
        var roleNames = string.Join(", ", user.Roles);
        if (user.Password is null)
        {
            return roleNames;
        }

        return user.Password == EtcdPassword.Unverified
            ? $"{roleNames} (a different password)"
            : $"{roleNames} (password from Secret {user.Password.Secret})";
    }

    private static string DescribeRole(EtcdRole role) =>
        string.Join(", ", role.Permissions.Select(permission => $"{permission.Type} {permission.Keys.Display}"));

    private static DriftFact CreateAuthFact(string path, string? git, string? etcd, string action) =>
        new(AuthenticationTarget, path, DriftClass.Domain, git, etcd, Actor: null, Reverts: false, action);

    /// <summary>
    /// Returns true if the operator is adding or removing the member. Returns false if another etcd client removed the member, so that the
    /// removal is reported as drift.
    /// </summary>
    public static bool IsJoiningOrLeaving(EtcdIntent? intent, MemberLive member) =>
        intent?.Index == member.Index && intent is not (EtcdIntent.Update or EtcdIntent.Remove { Reason: RemovalReason.Departed });

    public static bool IsRestarting(EtcdIntent? intent, MemberLive member) =>
        intent is EtcdIntent.Update { Index: var index } && index == member.Index;
}
