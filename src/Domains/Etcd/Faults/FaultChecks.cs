using System.Text.Json;
using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Planning;
using GitOpsOperator.Domains.Etcd.Rendering;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Recording;

namespace GitOpsOperator.Domains.Etcd.Faults;

/// <summary>
/// Checks whether a plan can survive a single fault, such as a member crash, at any point. Results are cached, so the check runs only once
/// for equivalent clusters and for repeated reviews of a pull request.
/// </summary>
internal sealed class FaultChecks(TimeProvider time)
{
    /// <summary>
    /// The maximum number of states that one check explores. Resizing or upgrading a seven-member cluster needs only a fraction of this
    /// number.
    /// </summary>
    internal const int MaxStates = 10_000;

    /// <summary>
    /// The time limit for one check. Results must not depend on machine load, so <see cref="MaxStates"/> normally ends a long check much
    /// earlier. Only an overloaded machine reaches this limit.
    /// </summary>
    internal static readonly TimeSpan MaxTime = TimeSpan.FromSeconds(20);

    /// <summary>
    /// The total time that all checks together may use per minute. This budget keeps reviews fast when a pull request changes many
    /// different clusters.
    /// </summary>
    internal static readonly TimeSpan MaxTimeInMinute = TimeSpan.FromSeconds(5);

    private const int MaxCachedResults = 500;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, FaultFindings> _findings = new(StringComparer.Ordinal);
    private long _windowStart = time.GetTimestamp();
    private TimeSpan _timeSpent;

    /// <summary>The number of plans that have been checked, excluding cache hits.</summary>
    public int CheckCount { get; private set; }

    /// <summary>
    /// Returns the plan with the results of the check. Returns the plan unchanged if the check does not apply or the time budget is
    /// exhausted.
    /// </summary>
    public PlanForecast Check(EtcdDesired desired, EtcdLive live, PlanForecast plan, EtcdHashes hashes)
    {
        if (plan.MajorSteps.FirstOrDefault() is null || desired.Tombstone is not null || !EtcdModel.HasQuorum(live))
        {
            return plan;
        }

        lock (_gate)
        {
            var findings = GetOrComputeFindings(desired, live, plan, hashes);
            return findings is null ? plan : plan with { Faults = FaultMessages.Summarize(findings) };
        }
    }

    /// <returns>The results, or null if the time budget is exhausted.</returns>
    private FaultFindings? GetOrComputeFindings(EtcdDesired desired, EtcdLive live, PlanForecast plan, EtcdHashes hashes)
    {
        var cacheKey = ComputeCacheKey(desired, live, plan);
        if (_findings.TryGetValue(cacheKey, out var cachedFindings))
        {
            return cachedFindings;
        }

        if (time.GetElapsedTime(_windowStart) >= TimeSpan.FromMinutes(1))
        {
            _windowStart = time.GetTimestamp();
            _timeSpent = TimeSpan.Zero;
        }

        if (_timeSpent >= MaxTimeInMinute)
        {
            return null;
        }

        if (_findings.Count >= MaxCachedResults)
        {
            _findings.Clear();
        }

        var startedAt = time.GetTimestamp();
        var cachedHashes = hashes.WithCache();
        var baseline = desired with { Source = live.Record?.Accepted ?? desired.Source };
        var findings = SimulateFaults(desired);
        var baselineFindings = baseline.Spec == desired.Spec ? findings : SimulateFaults(baseline);
        findings = findings with { BaselineOutcomes = [.. baselineFindings.Outcomes.Keys] };
        _timeSpent += time.GetElapsedTime(startedAt);
        CheckCount++;
        _findings[cacheKey] = findings;
        return findings;

        FaultFindings SimulateFaults(EtcdDesired goal) =>
            new FaultWalk(
                goal,
                cachedHashes,
                (target, state) => EtcdPlanner.Decide(target, state, cachedHashes).Decision,
                time,
                MaxStates,
                MaxTime
            ).SimulateFaults(live);
    }

    private static string ComputeCacheKey(EtcdDesired desired, EtcdLive live, PlanForecast plan)
    {
        var members = live.Members.Select(member =>
            string.Create(
                CultureInfo.InvariantCulture,
                $"{member.Entry?.IsLearner} {member.Endpoint.GetType().Name} {member.StatefulSet is null} {member.Boot?.Sealed} "
                    + $"{member.Claim is null} {member.Pod?.DataLost} {member.Pod?.NodeNotReadyReason is null}"
            )
        );
        var steps = plan.Steps.Select(step =>
            $"{step.Kind} {string.Join(' ', step.Figures.Select(figure => $"{figure.Before}>{figure.After}"))}"
        );
        var approvals = desired.Approvals.IsEmpty ? "" : $"{desired.Cluster} {string.Join(' ', desired.Approvals)}";
        return string.Join(
            '\n',
            [
                JsonSerializer.Serialize(desired.Spec, PassRecorder.Options),
                JsonSerializer.Serialize(live.Record?.Accepted?.Spec, PassRecorder.Options),
                approvals,
                $"{plan.Verdict}",
                .. members,
                .. steps,
            ]
        );
    }
}
