using GitOpsOperator.Monitoring.Steps;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.TestKit.Servers.ModelChecks;

public enum ServerWrite
{
    Service,
    Budget,
    Update,
    Eviction,
    State,
}

/// <summary>The fault in which the API server refuses one class of write until the refusal is lifted.</summary>
/// <param name="SkipsOtherWork">True for the mutant that behaves as if <c>DecideInstead</c> returned null.</param>
internal sealed record ServerRefusal(ServerWrite Write, bool SkipsOtherWork = false)
{
    private static readonly Blocker Cause = new(ReconcileBlockers.WriteRefused, "denied by a policy", "Change the policy");

    private bool AllowsRollouts => Write is ServerWrite.Service or ServerWrite.Budget;

    /// <summary>Decides again after each refused step, as a reconcile pass does.</summary>
    public Decision<ServerStep> Decide<TLive>(Planner<TLive, ServerStep> planner, TLive live)
        where TLive : ServersLive
    {
        Assert.True(live.Refusals.Length < 10, "The planner repeats a refused step");
        var choice = planner.Next(live);
        if (SkipsOtherWork && choice.Refused is not null)
        {
            return new Decision<ServerStep>.Blocked(Cause);
        }

        if (choice.Decision is not Decision<ServerStep>.Act(var step) || !Refuses(step))
        {
            return choice.AwaitsOtherWork ? new Decision<ServerStep>.Progress(WaitKind.Stability, "other work") : choice.Decision;
        }

        var write = planner.ListWrites(live, step).FirstOrDefault();
        var refusal = write is null ? Refusal.ForStep(step, live, Cause) : Refusal.ForWrite(write, Cause) with { FailedStep = step };
        return Decide(planner, live with { Refusals = live.Refusals.Add(refusal) });
    }

    public IEnumerable<(string Description, ServerWorld To)> ListEvents(ServerWorld world, Decision<ServerStep> decision)
    {
        if (world is { RefusesWrites: false, Disturbed: false, Live.Confirmed: not null })
        {
            yield return ("the refusal begins", DeleteRefusedObject(world) with { RefusesWrites = true });
        }

        if (world.RefusesWrites && decision is Decision<ServerStep>.Blocked)
        {
            yield return ("the refusal is lifted", world with { RefusesWrites = false });
        }

        foreach (var failure in world.RefusesWrites && AllowsRollouts ? ServerTransitions.ListLastingFailures(world) : [])
        {
            yield return failure;
        }
    }

    public IEnumerable<string> BrokenAtRest(ServerWorld world, Decision<ServerStep> decision, int allWork)
    {
        var isConverged = decision is Decision<ServerStep>.Converged;
        if (isConverged && world.Wish.Decide(world.Live) is not Decision<ServerStep>.Converged)
        {
            yield return "refused-work-is-not-converged";
        }

        if (!world.RefusesWrites && !isConverged)
        {
            yield return "converges-after-refusal";
        }

        // A change of a workload needs the stored state.
        if (!world.RefusesWrites || Write == ServerWrite.State)
        {
            yield break;
        }

        if (world.Live.Shards.Any(shard => shard.Set is null || shard.ConfigurationDigest is null) || !world.Replicas.All(world.Serves))
        {
            yield return "refusal-blocks-no-repair";
        }

        var needsRefusedWrite = Write switch
        {
            ServerWrite.Update => world.Live.Shards.Any(shard => shard.Set?.TemplateHash != world.Wish.TemplateHash(shard.Index)),
            ServerWrite.Eviction => world.Live.Shards.Any(shard => shard.Replicas.Any(replica => world.IsOutdated(shard, replica))),
            _ => false,
        };
        if (!needsRefusedWrite && !ServerProperties.IsAsDesired(world, allWork))
        {
            yield return "refusal-blocks-no-revert";
        }
    }

    /// <summary>No commit of the model changes the Service or the budget, so only their loss makes the operator write them.</summary>
    private ServerWorld DeleteRefusedObject(ServerWorld world) =>
        Write switch
        {
            ServerWrite.Service => world.With(world.Live with { ServiceHash = null }),
            ServerWrite.Budget => world.With(0, shard => shard with { DisruptionBudgetHash = null }),
            _ => world,
        };

    private bool Refuses(ServerStep step) =>
        Write switch
        {
            ServerWrite.Service => step is ServerStep.ApplyService,
            ServerWrite.Budget => step is ServerStep.ApplyDisruptionBudget,
            ServerWrite.Update => step is ServerStep.ApplySet { IsNew: false },
            ServerWrite.Eviction => step is ServerStep.Restart,
            _ => step is ServerStep.Begin or ServerStep.Confirm,
        };
}
