using GitOpsOperator.Domains.Valkey.Access;
using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Domains.Valkey.Spec;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Valkey.Observing;

/// <summary>Compares the users of the running servers with the accepted spec and its Secrets.</summary>
internal sealed class AccessDrift(ValkeyLive live, UserPasswords[] expected)
{
    public ImmutableArray<MemberLive> MarkOutdated() => [.. live.Slots.Select(MarkOutdated)];

    public IEnumerable<DriftFact> Detect() => live.Members.SelectMany(Compare).Distinct();

    private MemberLive MarkOutdated(MemberLive member)
    {
        if (member.Server is not { Users: { } users } server)
        {
            return member;
        }

        var comparable = expected.Where(entry => entry.AppliesTo(member)).ToList();
        var marked = server with
        {
            HasOutdatedPasswords = comparable.Exists(entry => !users.AcceptsExactly(entry.User.Name, entry.Passwords!)),
            HasOtherPermissions =
                comparable.Exists(entry => !users.HasRules(entry.User.Name, entry.User.Rules)) || ListUnknown(users).Any(),
        };
        return member with { Server = marked };
    }

    private IEnumerable<DriftFact> Compare(MemberLive member)
    {
        var facts = expected.SelectMany(entry => CompareUser(member, entry));
        return member.Server?.Users is { } users && live.Record!.IsApplied
            ? facts.Concat(ListUnknown(users).Select(name => CreateUserFact(member, DisplayText.Shorten(name), "absent", "present")))
            : facts;
    }

    private IEnumerable<DriftFact> CompareUser(MemberLive member, UserPasswords entry)
    {
        var (user, target, path) = (entry.User, $"Secret/{entry.User.Secret}", $"data.{entry.User.Key}");
        if (!entry.AppliesTo(member) || member.Server?.Users is not { } users)
        {
            yield return DriftFact.CreateNotChecked(target, path, ExplainNotChecked(entry));
            yield break;
        }

        // A new or emptied member gets its users from the operator, so a missing user is not a manual change.
        if (!users.AcceptsExactly(user.Name, entry.Passwords!))
        {
            const string Action = "applied without a restart";
            yield return new(target, path, DriftClass.Intent, "the Secret's passwords", "other passwords", null, Reverts: false, Action);
        }

        var hasEarlierDefault = user.Name == ValkeyUser.DefaultName && users.HasRules(user.Name, ServerUsers.BasicRules);
        if (live.Record!.IsApplied && users.Names.Contains(user.Name) && !users.HasRules(user.Name, user.Rules) && !hasEarlierDefault)
        {
            yield return CreateUserFact(member, user.Name, "the manifest's permissions", "other permissions");
        }
    }

    private IEnumerable<string> ListUnknown(ServerUsers users) => users.Names.Except(expected.Select(entry => entry.User.Name));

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

    private string ExplainNotChecked(UserPasswords entry) =>
        (live.HasPrimary, entry.Passwords) switch
        {
            (false, _) => "the cluster has no primary",
            (_, null) => "the password cannot be read",
            _ => "a member does not respond, or still uses another Secret",
        };
}
