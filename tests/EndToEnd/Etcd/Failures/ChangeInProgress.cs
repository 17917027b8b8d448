using GitOpsOperator.Sandbox.Api;

namespace GitOpsOperator.EndToEnd.Tests.Etcd.Failures;

/// <summary>Describes a cluster change during which a test injects a fault. The <c>idle</c> case changes no settings.</summary>
/// <param name="Held">The resource whose write the API server holds to pause a step. Null if there is no change.</param>
/// <param name="Query">The arguments of the <c>kubectl get</c> command that checks the step's progress.</param>
/// <param name="NotOver">Returns true if the output of that command shows that the step has not finished.</param>
internal sealed record ChangeInProgress(int From, int To, bool Upgrades, string? Held, string[] Query, Func<string, bool> NotOver)
{
    public static readonly IReadOnlyDictionary<string, ChangeInProgress> All = new Dictionary<string, ChangeInProgress>
    {
        ["idle"] = new(3, 3, false, null, [], _ => true),
        ["grow"] = new(3, 5, false, "statefulsets/orders-3", ["statefulsets", "-o", "name"], names =>
            !names.Contains("orders-3", StringComparison.Ordinal)
        ),
        ["shrink"] = new(3, 1, false, "statefulsets/orders-2", ["pod", "orders-2-0", "-o", "jsonpath={.metadata.labels}"], labels =>
            labels.Contains("\"gitops-operator.dev/role\":\"voter\"", StringComparison.Ordinal)
        ),
        ["upgrade"] = new(
            3,
            3,
            true,
            "statefulsets/orders-1",
            ["statefulset", "orders-1", "-o", "jsonpath={.spec.template.spec.containers[0].image}"],
            image => image.EndsWith(Binaries.Etcd(Binaries.Newer), StringComparison.Ordinal)
        ),
    };

    /// <summary>
    /// Selects the leader or the first follower as the target of the fault. Skips the member that the held write belongs to.
    /// </summary>
    public string Victim(StatusFile before, bool leader) =>
        before
            .Members.Where(member => member.Role == "leader" == leader)
            .Select(member => member.Name)
            .Order(StringComparer.Ordinal)
            .First(name => Held?.EndsWith(name, StringComparison.Ordinal) != true);

    /// <summary>
    /// Starts the change, and injects the fault while the API server holds a step's write. This guarantees that the fault takes effect
    /// before the step finishes.
    /// </summary>
    /// <returns>The commit at which the cluster must converge.</returns>
    public async Task<string> DisturbAsync(EtcdRun run, string before, Func<Task> inject, CancellationToken cancellationToken)
    {
        if (Held is not { } resource)
        {
            await inject();
            return before;
        }

        using var hold = await run.HoldAsync(HoldPoint.Before, resource, cancellationToken);
        var commit = await run.CommitAsync(To, Binaries.Etcd(Upgrades ? Binaries.Newest : Binaries.Newer), cancellationToken);
        await hold.UntilHeldAsync(cancellationToken);
        await inject();
        var output = await run.KubectlAsync(["get", .. Query], cancellationToken);
        Assert.True(NotOver(output), $"At {EtcdRun.Now()} the fault was in effect and the step over already: {output}");
        return commit;
    }

    /// <summary>Queries etcd directly to verify that the change is complete.</summary>
    public async Task IsDoneAsync(EtcdRun run, StatusFile after, CancellationToken cancellationToken)
    {
        Assert.Equal(To, (await run.MembersAsync(cancellationToken)).Count(member => member is { Started: true, IsLearner: false }));
        if (Upgrades)
        {
            Assert.All(await run.VersionsAsync(after.Members.Select(member => member.Name), cancellationToken), version =>
                Assert.Equal(Binaries.Etcd(Binaries.Newest), version)
            );
        }
    }
}
