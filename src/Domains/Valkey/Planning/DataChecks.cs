using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Domains.Valkey.Spec;
using GitOpsOperator.Domains.Valkey.Steps;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Members;
using GitOpsOperator.Reconcile.Reporting;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Valkey.Steps.ValkeyStep>;

namespace GitOpsOperator.Domains.Valkey.Planning;

/// <summary>Stops a spec with which the members could not read or keep the current data.</summary>
internal static class DataChecks
{
    /// <summary>A new limit must leave room for the allocator and the process, which the memory in use omits.</summary>
    public const double Headroom = 1.1;

    public static Decision<ValkeyStep>? Check(PlanningContext context, ValkeySpec spec)
    {
        if (context.Record.HighestVersion is { } highest && spec.Version < new Version(highest.Major, highest.Minor))
        {
            var reason = $"cannot downgrade from {highest} to {spec.Version}";
            return new Refused(ValkeyBlockers.Downgrade, reason, $"Set spec.version to {highest} or later");
        }

        // A starting member loads all data, whatever maxmemory is. A cache evicts keys before the first restart.
        var maxData = CanEvict(context, spec) ? spec.Settings.GetMaxMemory() : long.MaxValue;
        if (
            spec.Resources.Limits.TryGetValue("memory", out var limit)
            && context.Live.Members.Any(member => Exceeds(member, limit, maxData))
        )
        {
            return new Refused(
                ValkeyBlockers.MemoryLimit,
                $"cannot restart members with a memory limit of {limit}, because their data would not fit",
                CanEvict(context, spec)
                    ? "Raise the limit, or set config.maxmemory below 90% of it"
                    : "Set a limit that holds the data, or delete keys. For a cache, set config.maxmemory-policy to allkeys-lru"
            );
        }

        return context.IsNew ? null : RequireApprovalForEviction(context, spec);
    }

    /// <summary>Returns null if the member can load its files or is down. <see cref="Check"/> covers a primary that is down.</summary>
    public static Decision<ValkeyStep>? FitFilesIntoMemory(PlanningContext context, MemberLive member)
    {
        if (!context.Accepted.Resources.Limits.TryGetValue("memory", out var limit))
        {
            return null;
        }

        if (Exceeds(member, limit) || Exceeds(context.Live.Primary, limit))
        {
            return Check(context, context.Accepted) ?? new Progress($"the primary to evict keys until the data fits {limit}");
        }

        if (member.Claim is null)
        {
            return null;
        }

        var headroom = GetHeadroom(member, limit);
        return member switch
        {
            { Server: { IsLoading: false } server } => server.MemoryToLoad * headroom < (double)limit.Units
                ? null
                : RewriteFiles(context, member),
            { Pod.IsRunning: true, IsOverdue: false } when headroom > 1 && !context.IsNew => context.WaitFor(member),
            _ => null,
        };
    }

    /// <summary>
    /// A failing rewrite can fill the volume, and the server retries with its own backoff. The operator therefore tries once for each spec.
    /// </summary>
    public static Decision<ValkeyStep> RewriteFiles(PlanningContext context, MemberLive member) =>
        member.Server switch
        {
            { IsRewriting: true } server when !(server.HasRewriteError && context.Record.IsApplied) => WaitForRewrite(context, member),
            { HasRewriteError: true } when context.Record.IsApplied || member.HasAttemptedRewrite => new Blocked(
                ValkeyBlockers.MemberDown,
                $"{context.GetName(member)} cannot rewrite its append-only file, so the file keeps growing",
                "Check its log, and raise spec.storage.size or the memory limit. The operator retries after any change of the spec"
            ),
            { HasRewriteError: true } => ObjectRules.WaitForVolumes(context) ?? new Act(new RewriteFiles(member.Index)),
            _ => new Act(new RewriteFiles(member.Index)),
        };

    public static Decision<ValkeyStep> WaitForRewrite(PlanningContext context, MemberLive member) =>
        new Progress($"{context.GetName(member)} to rewrite its append-only file");

    /// <summary>Replicas must hold whatever the primary accepts, so maxmemory falls before the restarts and rises after them.</summary>
    public static string? FindHeldMaxMemory(PlanningContext context, ValkeySpec spec)
    {
        var current = context.Record.Settings.GetMaxMemory();
        // A pod that has not started may fit no node, and its revert must not count as a lower maxmemory.
        var awaitsStart = context is { Record.HeldMaxMemory: not null, Live.Primary.Pod: null or { HasNeverStarted: true } };
        var mayRaise = context.IsNew || (!awaitsStart && FitsAllMembers(context, spec));
        return mayRaise || spec.Settings.GetMaxMemory() <= current ? null : $"{current}";
    }

    /// <summary>A missing pod returns with the template of its StatefulSet, whose limit the spec or another pod may show.</summary>
    private static bool FitsAllMembers(PlanningContext context, ValkeySpec spec)
    {
        var (live, limit) = (context.Live, ServerSettings.ParseMaxMemory(spec.FormatMemoryLimit()));
        var template = (context.Record with { Spec = spec }).ComputeTemplateHash();
        var fittingTemplates = live
            .Members.Where(member => member.Pod is { } pod && Fits(pod.TemplateMemoryLimit))
            .Select(member => member.Pod!.Hash)
            .Append(template);
        return live.Members.All(member =>
            fittingTemplates.Contains(live.FindTemplate(member))
            && (member.Pod is not { IsTerminating: false } pod || Fits(pod.MemoryLimit))
        );

        bool Fits(string? bytes) => ServerSettings.ParseMaxMemory(bytes) >= limit;
    }

    private static Decision<ValkeyStep>? RequireApprovalForEviction(PlanningContext context, ValkeySpec spec)
    {
        var next =
            spec == context.Accepted
                ? context.Record
                : context.Record with
                {
                    Spec = spec,
                    HeldMaxMemory = FindHeldMaxMemory(context, spec),
                };
        var limit = next.Settings.GetMaxMemory();
        var isDataKnown = FailoverRules.HasUndisputedPrimary(context);
        var mayEvict = isDataKnown ? context.Live.WouldLackMemory(next.Settings) : MayHoldLessData(context, next);
        if (!mayEvict)
        {
            return null;
        }

        var loss = isDataKnown
            ? $"maxmemory ({ByteSize.Format(limit)}) leaves no room for new data, so the primary {DescribeShortage(next.Settings)}"
            : "the new memory settings cannot be compared with the data, so the primary may evict keys, reject writes or fail to start";
        if (isDataKnown && next.HeldMaxMemory is not null)
        {
            loss += ". To avoid this, raise only config.maxmemory, and raise the memory limit in a later commit";
        }

        // Drift does not survive a restart, so an approval to revert it ends with the primary's process.
        var process = context.Record.IsApplied && context.Accepted == spec ? context.Live.Primary.Server?.RunId : null;
        var occasion = $"{context.Record.AppliedCount}{process}";
        var action =
            $"maxmemory {spec.FormatMemoryLimit()} {spec.Settings.FindValue(ServerSettings.MaxMemory)} {spec.Settings.RankPolicy()}";
        var approval = context.RequireApproval(new(action, occasion, loss));
        // The approval to lose all keys in the restart covers their eviction too.
        var restartsEmpty =
            next is { Size: 1, Spec: { Size: 1, Storage: MemberStorage.Ephemeral } }
            && context.Live.Primary.Pod is { } pod
            && pod.Hash != next.ComputeTemplateHash();
        return approval is not null && restartsEmpty ? PodStartChecks.RequireApprovalForLoss(context, context.Live.Primary) : approval;
    }

    public static string DescribeShortage(ServerSettings settings) =>
        settings.RankPolicy() switch
        {
            0 => "rejects new data",
            1 => "evicts keys that have an expiry, and then rejects new data",
            _ => "evicts keys until the rest fits",
        };

    /// <summary>A volatile policy runs out of keys with an expiry, which shows only once the primary has the settings.</summary>
    private static bool CanEvict(PlanningContext context, ValkeySpec spec)
    {
        var rank = spec.Settings.RankPolicy();
        var isExhausted = context.Live.Primary.Server is { IsFull: true, Settings: { } current } && current.RankPolicy() >= rank;
        return rank > 0 && !context.IsNew && !isExhausted;
    }

    private static bool Exceeds(MemberLive member, Quantity limit, long maxData = long.MaxValue) =>
        member.Server is { } server && Math.Min(server.UsedMemory, maxData) * GetHeadroom(member, limit) >= (double)limit.Units;

    private static bool MayHoldLessData(PlanningContext context, ValkeyRecord next) =>
        next.Settings.GetMaxMemory() < context.Record.Settings.GetMaxMemory()
        || next.Settings.RankPolicy() != context.Record.Settings.RankPolicy()
        || (
            context.Live.Primary.Pod is { HasNeverStarted: false } pod
            && ServerSettings.ParseMaxMemory(next.Spec.FormatMemoryLimit()) < ServerSettings.ParseMaxMemory(pod.MemoryLimit)
        );

    /// <summary>A member already holds its data with its current limit.</summary>
    private static double GetHeadroom(MemberLive member, Quantity limit) =>
        ServerSettings.ParseMaxMemory(member.Pod?.MemoryLimit) > limit.Units ? Headroom : 1;
}
