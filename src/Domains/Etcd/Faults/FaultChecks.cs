using System.Globalization;
using System.Text.Json;
using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Planning;
using GitOpsOperator.Domains.Etcd.Rendering;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Recording;

namespace GitOpsOperator.Domains.Etcd.Faults;

/// <summary>
/// Says of plans what one fault at any moment would mean. Clusters that are alike and have the same plan are walked once; so is a pull
/// request that is looked at again.
/// </summary>
internal sealed class FaultChecks(TimeProvider time)
{
    /// <summary>Some times what a change of the size or version of seven members needs.</summary>
    internal const int MaxStates = 10_000;

    /// <summary>
    /// For a machine that is overloaded. What a plan says must not depend on how busy it is, so <see cref="MaxStates"/> ends a long walk
    /// well before this.
    /// </summary>
    internal static readonly TimeSpan MaxTime = TimeSpan.FromSeconds(20);

    /// <summary>
    /// The time that all plans together may spend in one minute, so that a review of very many different clusters does not wait.
    /// </summary>
    internal static readonly TimeSpan MaxTimeInMinute = TimeSpan.FromSeconds(5);

    private const int MaxKept = 500;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, FaultFindings> _findings = new(StringComparer.Ordinal);
    private long _minute = time.GetTimestamp();
    private TimeSpan _spent;

    /// <summary>How many plans were walked.</summary>
    public int Walks { get; private set; }

    /// <summary>The plan with what was found; as it is where there is nothing to walk, or no time now.</summary>
    public PlanForecast Check(EtcdDesired desired, EtcdLive live, PlanForecast plan, EtcdHashes hashes)
    {
        if (plan.MajorSteps.FirstOrDefault() is null || desired.Tombstone is not null || !EtcdModel.HasQuorum(live))
        {
            return plan;
        }

        lock (_gate)
        {
            return Find(desired, live, plan, hashes) is { } findings ? plan with { Faults = FaultMessages.Summarize(findings) } : plan;
        }
    }

    /// <returns>Null where there is no time for it now.</returns>
    private FaultFindings? Find(EtcdDesired desired, EtcdLive live, PlanForecast plan, EtcdHashes hashes)
    {
        var likeness = Likeness(desired, live, plan);
        if (_findings.TryGetValue(likeness, out var known))
        {
            return known;
        }

        if (time.GetElapsedTime(_minute) >= TimeSpan.FromMinutes(1))
        {
            _minute = time.GetTimestamp();
            _spent = TimeSpan.Zero;
        }

        if (_spent >= MaxTimeInMinute)
        {
            return null;
        }

        if (_findings.Count >= MaxKept)
        {
            _findings.Clear();
        }

        var began = time.GetTimestamp();
        var once = hashes.Remembering();
        var findings = new FaultWalk(
            desired,
            once,
            (to, seen) => EtcdPlanner.Decide(to, seen, once).Decision,
            time,
            MaxStates,
            MaxTime
        ).Walk(live);
        _spent += time.GetElapsedTime(began);
        Walks++;
        return _findings[likeness] = findings;
    }

    /// <summary>What two clusters have in common that one walk is enough for: the document, how each member is, and every step.</summary>
    private static string Likeness(EtcdDesired desired, EtcdLive live, PlanForecast plan)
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
