using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Domains.Valkey.Spec;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Valkey.Observing;

/// <summary>Compares the users of the running servers with the Secret, and with the permissions for applications.</summary>
/// <param name="passwords">The passwords in the Secret, or null if they were not read.</param>
internal sealed class AccessDrift(ValkeyLive live, ValkeyRecord record, string[]? passwords)
{
    private string Secret => record.Spec.PasswordSecret ?? live.Names.Secret;

    /// <summary>A rotation is a requested change, so it applies in every mode.</summary>
    public ImmutableArray<MemberLive> MarkOutdated(DriftMode mode)
    {
        return
        [
            .. live.Slots.Select(member =>
                IsOutdated(member) ? member with { Server = member.Server! with { HasOutdatedAccess = true } } : member
            ),
        ];

        bool IsOutdated(MemberLive member) =>
            FindUsers(member) is { } users && (!users.AcceptsExactly(passwords!) || (mode == DriftMode.Correct && !users.HasCurrentRules));
    }

    public IEnumerable<DriftFact> Detect() => live.Members.SelectMany(Compare).Distinct();

    private IEnumerable<DriftFact> Compare(MemberLive member)
    {
        if (FindUsers(member) is not { } users)
        {
            yield return DriftFact.CreateNotChecked($"Secret/{Secret}", ValkeyNames.PasswordPath, ExplainNotChecked());
            yield break;
        }

        if (!users.AcceptsExactly(passwords!))
        {
            yield return new(
                $"Secret/{Secret}",
                ValkeyNames.PasswordPath,
                DriftClass.Intent,
                "the Secret's passwords",
                "other passwords",
                null,
                Reverts: false,
                "applied without a restart"
            );
        }

        if (users.HasEditedRules)
        {
            yield return CreateUserFact("default", "standard permissions", "other permissions", "corrected");
        }

        foreach (var user in users.OtherUsers)
        {
            yield return CreateUserFact(
                DisplayText.Shorten(user),
                "absent",
                "present",
                "not corrected: the user exists until the member restarts"
            );
        }

        DriftFact CreateUserFact(string user, string expected, string found, string action) =>
            new(
                ValkeyStateDrift.Servers,
                $"{live.Names.GetMember(member.Index)}.users.{user}",
                DriftClass.Domain,
                expected,
                found,
                null,
                Reverts: false,
                action
            );
    }

    /// <summary>A pod that refers to another Secret gets the password with its restart.</summary>
    private ServerUsers? FindUsers(MemberLive member) =>
        passwords is not null && member.Pod?.PasswordSecret == Secret ? member.Server?.Users : null;

    private string ExplainNotChecked() =>
        (live.HasPrimary, passwords) switch
        {
            (false, _) => "the cluster has no primary",
            (_, null) => "the password cannot be read",
            _ => "a member does not respond, or still uses another Secret",
        };
}
