using GitOpsOperator.Domains.Valkey.Live.Access;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Valkey.Live.Observing;

/// <summary>Compares the users of the running servers with the accepted spec and its Secrets.</summary>
internal sealed class AccessDrift(ValkeyLive live, UserPasswords[] expectedUsers)
{
    public ImmutableArray<MemberLive> MarkOutdatedUsers() => [.. live.Slots.Select(MarkOutdatedUsers)];

    public IEnumerable<DriftFact> Detect() => live.Members.SelectMany(CompareUsers).Distinct();

    /// <summary>Only the primary counts, because a member that was down may have missed a rotation.</summary>
    public ValueList<ValkeyUser>? FindUnrotatedUsers()
    {
        if (!live.HasPrimary || live.Primary.Server?.Users is not { } users)
        {
            return null;
        }

        var unrotatedUsers = expectedUsers
            .Where(expectedUser => expectedUser.AppliesTo(live.Primary) && expectedUser.User.Name != ValkeyUser.ExporterName)
            .Where(expectedUser => users.HasOnlyOtherPasswords(expectedUser.User.Name, expectedUser.Passwords!))
            .ToList();
        return unrotatedUsers is [] ? null : [.. unrotatedUsers.Select(expectedUser => expectedUser.User)];
    }

    private MemberLive MarkOutdatedUsers(MemberLive member)
    {
        if (member.Server is not { Users: { } users } server)
        {
            return member;
        }

        var comparableUsers = expectedUsers.Where(expectedUser => expectedUser.AppliesTo(member)).ToList();
        var markedServer = server with
        {
            HasOutdatedPasswords = comparableUsers.Exists(expectedUser =>
                !users.HasExactPasswords(expectedUser.User.Name, expectedUser.ListFor(users))
            ),
            HasOtherPermissions =
                comparableUsers.Exists(expectedUser => !users.HasRules(expectedUser.User)) || ListUnknownUserNames(users).Any(),
        };
        return member with { Server = markedServer };
    }

    private IEnumerable<DriftFact> CompareUsers(MemberLive member)
    {
        var facts = expectedUsers.SelectMany(expectedUser => CompareUser(member, expectedUser));
        var users = member.Server?.Users;
        if (users is null || !live.Record!.IsApplied)
        {
            return facts;
        }

        var unknownUserNames = ListUnknownUserNames(users).Select(name => DisplayText.EscapeAndShorten(name));
        return facts.Concat(unknownUserNames.Select(name => CreateUserFact(member, name, desired: "absent", found: "present")));
    }

    private IEnumerable<DriftFact> CompareUser(MemberLive member, UserPasswords expectedUser)
    {
        var (user, target, path) = (expectedUser.User, $"Secret/{expectedUser.User.Secret}", $"data.{expectedUser.User.Key}");
        var users = member.Server?.Users;
        if (users is null || !expectedUser.AppliesTo(member))
        {
            yield return DriftFact.CreateNotChecked(target, path, ExplainNotChecked(expectedUser));
            yield break;
        }

        // A new or emptied member gets its users from the operator, so a missing user is not a manual change.
        if (!users.HasExactPasswords(user.Name, expectedUser.ListFor(users)))
        {
            const string Action = "applied without a restart";
            yield return new(target, path, DriftClass.Intent, "the Secret's passwords", "other passwords", null, Reverts: false, Action);
        }

        var hasLegacyDefaultRules =
            user.Name == ValkeyUser.DefaultName
            && live.Record!.Spec.DefaultUser is null
            && users.HasRules(user with { Rules = ServerUsers.BasicRules });
        bool HasAcceptableRules() => users.HasRules(user) || hasLegacyDefaultRules;
        if (live.Record!.IsApplied && users.Names.Contains(user.Name) && !HasAcceptableRules())
        {
            yield return CreateUserFact(member, user.Name, "the manifest's permissions", "other permissions");
        }
    }

    private IEnumerable<string> ListUnknownUserNames(ServerUsers users) =>
        users.Names.Except(expectedUsers.Select(expectedUser => expectedUser.User.Name));

    private DriftFact CreateUserFact(MemberLive member, string user, string desired, string found) =>
        new(
            ValkeyStateDrift.Servers,
            $"{live.Names.GetMember(member.Index)}.users.{user}",
            DriftClass.Domain,
            desired,
            found,
            null,
            Reverts: false,
            "corrected"
        );

    private string ExplainNotChecked(UserPasswords expectedUser)
    {
        if (!live.HasPrimary)
        {
            return "the cluster has no primary";
        }

        return expectedUser.Passwords is null ? "the password cannot be read" : "a member does not respond, or still uses another Secret";
    }
}
