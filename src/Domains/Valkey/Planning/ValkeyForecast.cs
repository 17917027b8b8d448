using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Domains.Valkey.Spec;
using GitOpsOperator.Domains.Valkey.Steps;
using GitOpsOperator.Reconcile.Certificates;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Members;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Domains.Valkey.Planning;

internal static class ValkeyForecast
{
    public static PlanForecast ComputePlan(ValkeyDesired desired, ValkeyLive initialLive)
    {
        var forecast = CompleteIfImportAwaitsUser(desired, Simulate(desired, initialLive));
        var isCreated = initialLive.Record?.Uid != forecast.End.Record?.Uid;
        var existingSpec = isCreated ? null : initialLive.Record?.Spec;
        var baselineSpec = existingSpec ?? desired.Spec with { Restore = null, Import = null };
        var changes = SpecChanges.List(baselineSpec, desired.Spec).Select(change => $"{change.Name} {change.Before} -> {change.After}");
        var actions = forecast.Actions;
        var summary = new PlanSummary(
            Add: actions.Count(step => step is AddReplica) + (isCreated ? 1 : 0),
            Remove: actions.Count(step => step is RemoveReplica or DeleteObject { EndsService: true }),
            Replace: 0,
            Restart: actions.Count(step => step is RestartMember)
        );
        ImmutableArray<string> assumptions = [.. ListAssumptions(initialLive, forecast, summary)];

        var location = desired.Manifest.Entry;
        return new(
            initialLive.Cluster,
            $"{location.Path}:{location.Line}",
            desired.Commit,
            [.. changes],
            forecast.Steps,
            summary,
            assumptions,
            forecast.Verdict,
            forecast.Stop
        )
        {
            Noun = "member",
            Trace = forecast.Trace,
            Warnings =
            [
                .. ListWarnings(desired, initialLive, actions),
                .. ImportRules.ListWarnings(desired, initialLive),
                .. RestoreRules.ListWarnings(desired, initialLive),
            ],
        };
    }

    public static Forecast<ValkeyLive, ValkeyStep> Simulate(ValkeyDesired desired, ValkeyLive start) =>
        Forecast.Simulate<ValkeyLive, ValkeyStep>(
            start.Cluster,
            start with
            {
                Slots = [.. start.Slots.Select(member => MarkIfStaysUnhealthy(start, member))],
            },
            ValkeyPlanner.Create(desired),
            (live, step) => step.ListWrites(live).Aggregate(live, ValkeyModel.PredictAfterWrite),
            ValkeyModel.PredictAfterWait,
            ListFigures,
            isSuspended: desired.Manifest.IsSuspended
        );

    /// <summary>The first commit of an import only starts a copy that serves no client. The cutover has its own commit and plan.</summary>
    private static Forecast<ValkeyLive, ValkeyStep> CompleteIfImportAwaitsUser(
        ValkeyDesired desired,
        Forecast<ValkeyLive, ValkeyStep> forecast
    )
    {
        var isImporting = desired.Spec.Import is not null && forecast.End.Record?.Spec == desired.Spec;
        var awaitsUser =
            isImporting
            && ValkeyPlanner.Rules.Decide(new(desired, forecast.End)).Decision is Decision<ValkeyStep>.Progress(WaitKind.DataTask, _);
        return awaitsUser
            ? forecast with
            {
                Verdict = forecast.Steps.IsEmpty ? PlanVerdict.NothingToDo : PlanVerdict.Changes,
                Stop = null,
            }
            : forecast;
    }

    private static IEnumerable<string> ListAssumptions(ValkeyLive start, Forecast<ValkeyLive, ValkeyStep> forecast, PlanSummary summary)
    {
        if (summary.Add + summary.Restart > 0)
        {
            yield return "each new pod gets a node, starts and synchronizes";
        }

        if (forecast.Actions.Any(step => step is GrowClaim))
        {
            yield return "the storage driver expands the mounted volumes";
        }

        var planCompletes = forecast.Stop is null;
        if (planCompletes && start.Members.Any(member => member.Server is { HasDiskError: true } or { HasRewriteError: true }))
        {
            yield return "the members can write their files again";
        }

        if (planCompletes && start.Primary.Server is { IsFull: true })
        {
            yield return "the change makes room for new data";
        }
    }

    /// <summary>A replica that follows the wrong process recovers with the failover.</summary>
    private static MemberLive MarkIfStaysUnhealthy(ValkeyLive live, MemberLive member)
    {
        if (live.FollowsOrphanedPrimary(member))
        {
            return member with { IsOverdue = false };
        }

        return member with
        {
            StaysUnhealthy = member.IsOverdue || live.IsStalled(member),
        };
    }

    /// <summary>The figure "primary" is the index of the member.</summary>
    private static ImmutableArray<PlanFigure> ListFigures(ValkeyLive liveBefore, ValkeyLive after) =>
        [
            new("primary", liveBefore.Primary.Index, after.Primary.Index),
            new("synchronized replicas", CountLinkedReplicas(liveBefore), CountLinkedReplicas(after)),
        ];

    /// <summary>After a handover, the other replicas stay synchronized through the previous primary until they are attached.</summary>
    private static int CountLinkedReplicas(ValkeyLive live) => live.Replicas.Count(member => member.Server is { HasContact: true });

    private static IEnumerable<string> ListWarnings(ValkeyDesired desired, ValkeyLive live, ImmutableArray<ValkeyStep> steps)
    {
        if (desired.Spec.AdditionalService is { } name && live.TakenServiceNames.Contains(name))
        {
            yield return $"Service {name} has another owner, so the operator creates its own only after that Service is deleted";
        }

        if (live.Record is not { } record)
        {
            yield break;
        }

        var service = desired.Spec.ClientService ?? ClientServiceSettings.Default;
        if (service.DescribeLostAccess(record.Spec.ClientService ?? ClientServiceSettings.Default) is { } lostAccess)
        {
            yield return lostAccess;
        }

        if (record.IsFenced && steps.Any(step => step is AddReplica or RestartMember))
        {
            yield return "if the primary fails while a replica starts, the failover needs an approval";
        }

        if (
            desired.Spec.Storage is MemberStorage.Persistent storage
            && live.Members.Any(member => member.Claim is { SizeBeforeExpansion: not null } claim && claim.KeepsRequestAbove(storage.Size))
        )
        {
            yield return "Kubernetes cannot cancel a requested expansion, so the volumes may still grow";
        }

        if (record.Spec.PasswordSecret != desired.Spec.PasswordSecret)
        {
            yield return "clients need the new password as soon as the primary has moved or restarted";
        }

        if (record.Spec.Tls is { } oldTls && desired.Spec.Tls is { } newTls && oldTls.MemberSecret != newTls.MemberSecret)
        {
            yield return "clients that do not trust the CA of the new certificate can no longer connect";
        }

        if (live.Primary.Server?.ClientCounts is { } clients && desired.Spec.TlsMode != TlsMode.Allowed)
        {
            var (count, port) = desired.Spec.Tls is null ? (clients.Tls, ValkeyNames.TlsPort) : (clients.Plaintext, ValkeyNames.Port);
            if (count > 0)
            {
                yield return $"this change closes port {port}, on which the primary still has {Plural.Format(count, "client connection")}";
            }
        }

        var loginMode = desired.Spec.DefaultUser?.Mode ?? LoginMode.Password;
        if (loginMode != (record.Spec.DefaultUser?.Mode ?? LoginMode.Password))
        {
            yield return loginMode switch
            {
                LoginMode.NoPassword => "clients can connect without a password, and AUTH without a user name returns an error",
                LoginMode.Disabled => "clients of the default user lose access, including their open connections",
                _ => "new connections of the default user need its password",
            };
        }

        var rules = (desired.Spec.DefaultUser ?? DefaultUser.Standard).Rules;
        if (
            loginMode != LoginMode.Disabled
            && desired.Spec.DefaultUser is not null
            && rules != (record.Spec.DefaultUser ?? DefaultUser.Standard).Rules
        )
        {
            yield return "the new rules of the default user also apply to its open connections, so other commands fail with NOPERM";
        }

        var oldUserNames = (record.Spec.Users ?? []).Select(user => user.Name);
        var newUserNames = (desired.Spec.Users ?? []).Select(user => user.Name);
        foreach (var deletedUserName in oldUserNames.Except(newUserNames))
        {
            yield return $"user {deletedUserName} is deleted, and its connections are closed";
        }

        if (record.Size == 1 && steps.Any(step => step is AddReplica) && live.IsNearlyFull(desired.Spec.Settings))
        {
            yield return "replication needs up to 5% of maxmemory, so the nearly full primary may evict keys or reject writes";
        }

        if (live.WouldLackMemory(desired.Spec.Settings))
        {
            yield return "maxmemory leaves no room for new data, "
                + $"so the primary {DataChecks.DescribeFullMemoryBehavior(desired.Spec.Settings)}";
        }
    }
}
