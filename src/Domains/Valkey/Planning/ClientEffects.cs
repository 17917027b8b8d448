using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Domains.Valkey.Spec;
using GitOpsOperator.Domains.Valkey.Steps;
using GitOpsOperator.Reconcile.Backups;
using GitOpsOperator.Reconcile.Certificates;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Members;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Domains.Valkey.Planning;

/// <summary>Finds the clients that lose access although the members keep serving.</summary>
internal static class ClientEffects
{
    public static IEnumerable<PlanEffect> List(ValkeyDesired desired, ValkeyLive live, ImmutableArray<ValkeyStep> steps)
    {
        if (live.Record is not { IsDeleted: false } record)
        {
            return [];
        }

        var outages = ListClosedConnections(record.Spec, desired.Spec, live).Concat(ListLostLogins(record.Spec, desired.Spec));
        return [.. outages.Select(PlanEffect.Outage), .. ListMemoryEffects(desired.Spec.Settings, live, steps)];
    }

    private static IEnumerable<string> ListClosedConnections(ValkeySpec accepted, ValkeySpec desired, ValkeyLive live)
    {
        var service = desired.ClientService ?? ClientServiceSettings.Default;
        if (service.DescribeLostAccess(accepted.ClientService ?? ClientServiceSettings.Default) is { } lostAccess)
        {
            yield return lostAccess;
        }

        if (accepted.Tls is { } oldTls && desired.Tls is { } newTls && oldTls.MemberSecret != newTls.MemberSecret)
        {
            yield return "clients that do not trust the CA of the new certificate can no longer connect";
        }

        if (live.Primary.Server?.ClientCounts is { } clients && desired.TlsMode != TlsMode.Allowed)
        {
            var (count, port) = desired.Tls is null ? (clients.Tls, ValkeyNames.TlsPort) : (clients.Plaintext, ValkeyNames.Port);
            if (count > 0)
            {
                yield return $"this change closes port {port}, on which the primary still has {Plural.Format(count, "client connection")}";
            }
        }
    }

    private static IEnumerable<string> ListLostLogins(ValkeySpec accepted, ValkeySpec desired)
    {
        if (accepted.PasswordSecret != desired.PasswordSecret)
        {
            yield return "clients need the new password as soon as the primary has moved or restarted";
        }

        var loginMode = desired.DefaultUser?.Mode ?? LoginMode.Password;
        if (loginMode != (accepted.DefaultUser?.Mode ?? LoginMode.Password))
        {
            yield return loginMode switch
            {
                LoginMode.NoPassword => "clients can connect without a password, and AUTH without a user name returns an error",
                LoginMode.Disabled => "clients of the default user lose access, including their open connections",
                _ => "new connections of the default user need its password",
            };
        }

        var changesRules = desired.DefaultUser is { } user && user.Rules != (accepted.DefaultUser ?? DefaultUser.Standard).Rules;
        if (loginMode != LoginMode.Disabled && changesRules)
        {
            yield return "the new rules of the default user also apply to its open connections, so other commands fail with NOPERM";
        }

        var oldUserNames = (accepted.Users ?? []).Select(oldUser => oldUser.Name);
        foreach (var deletedUserName in oldUserNames.Except((desired.Users ?? []).Select(newUser => newUser.Name)))
        {
            yield return $"user {deletedUserName} is deleted, and its connections are closed";
        }
    }

    private static IEnumerable<PlanEffect> ListMemoryEffects(ServerSettings settings, ValkeyLive live, ImmutableArray<ValkeyStep> steps)
    {
        if (live.Record!.Size == 1 && steps.Any(step => step is AddReplica) && live.IsNearlyFull(settings))
        {
            yield return PlanEffect.AtRisk(
                "replication needs up to 5% of maxmemory, so the nearly full primary may evict keys or reject writes"
            );
        }

        if (live.WouldLackMemory(settings))
        {
            yield return PlanEffect.Outage(
                $"maxmemory leaves no room for new data, so the primary {DataChecks.DescribeFullMemoryBehavior(settings)}"
            );
        }
    }
}
