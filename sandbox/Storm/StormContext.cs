using k8s;
using k8s.Autorest;
using k8s.Models;

namespace GitOpsOperator.Sandbox.Storm;

/// <summary>The components that a storm acts on, and the faults that are currently active.</summary>
internal sealed class StormContext(
    IKubernetes client,
    StormPrograms programs,
    SandboxFaults faults,
    DirectClusterObserver sight,
    DesiredCluster desired,
    ApiFaultProxy way,
    VolumeWatch volumes,
    RolloutWatch rollouts,
    StormJournal journal,
    TimeProvider time
)
{
    private readonly List<(DateTimeOffset Due, string Description, Func<CancellationToken, Task> End)> _lasting = [];
    private readonly Dictionary<string, DateTimeOffset> _damaged = new(StringComparer.Ordinal);

    public IKubernetes Client => client;

    public StormPrograms Programs => programs;

    public SandboxFaults Faults => faults;

    public DirectClusterObserver Sight => sight;

    public DesiredCluster Desired => desired;

    public ApiFaultProxy Way => way;

    public VolumeWatch Volumes => volumes;

    public RolloutWatch Rollouts => rollouts;

    public StormJournal Journal => journal;

    public TimeProvider Time => time;

    /// <summary>The node that is currently down, or null if all nodes are up.</summary>
    public string? NodeDown { get; set; }

    /// <summary>
    /// The members whose data is incomplete or has diverged, with the time of the damage. They are always a minority of the cluster.
    /// </summary>
    public IReadOnlyDictionary<string, DateTimeOffset> Damaged => _damaged;

    public int Lasting => _lasting.Count;

    public void Damage(string member) => _damaged[member] = time.GetUtcNow();

    public Task<bool> IsHealthyWithoutAsync(string member, CancellationToken cancellationToken) =>
        sight.IsHealthyWithoutAsync(member, _damaged.Keys.ToHashSet(StringComparer.Ordinal), cancellationToken);

    /// <summary>Registers an active fault, which is reverted when its duration elapses or when all faults are healed.</summary>
    public void Last(string description, TimeSpan lasts, Func<CancellationToken, Task> end) =>
        _lasting.Add((time.GetUtcNow() + lasts, description, end));

    /// <summary>Reverts the faults whose duration has elapsed.</summary>
    public Task EndDueAsync(CancellationToken cancellationToken) => EndAsync(entry => entry.Due <= time.GetUtcNow(), cancellationToken);

    /// <summary>Reverts all active faults and heals every member.</summary>
    /// <param name="but">A member to skip, or null to heal all members.</param>
    public async Task HealAsync(string? but, CancellationToken cancellationToken)
    {
        await EndAsync(_ => true, cancellationToken);
        foreach (var pod in (await sight.PodsAsync(cancellationToken)).Where(pod => pod.Metadata.Name != $"{but}-0"))
        {
            await faults.OfPodAsync(Sandbox.Faults.Continue, pod.Metadata.Name, cancellationToken);
            await faults.OfPodAsync(Sandbox.Faults.Heal, pod.Metadata.Name, cancellationToken);
        }
    }

    /// <summary>Removes members from the damaged list if they have caught up, or if their pod and volume have been deleted.</summary>
    public async Task RefreshDamagedAsync(CancellationToken cancellationToken)
    {
        if (_damaged.Count == 0)
        {
            return;
        }

        var members = await sight.MembersAsync(cancellationToken);
        foreach (var (name, since) in _damaged.Where(entry => time.GetUtcNow() - entry.Value > TimeSpan.FromSeconds(5)).ToList())
        {
            var isDeleted = !volumes.Has($"data-{name}-0") && members.All(member => member.Name != name);
            if (isDeleted || await sight.HasCaughtUpAsync(name, members, cancellationToken))
            {
                _damaged.Remove(name);
                journal.Tell($"{name} is {(isDeleted ? "removed" : "in sync")} after {(time.GetUtcNow() - since).TotalSeconds:F0} s");
            }
        }
    }

    /// <summary>Deletes a member's StatefulSet and PVC, as the operator's remediation advises.</summary>
    /// <returns>False if the other members do not form an up-to-date quorum.</returns>
    public async Task<bool> TakeAwayAsync(string member, CancellationToken cancellationToken)
    {
        // Partition the member first. A member that was forced into its own cluster reports its peers as removed, which makes them exit.
        await faults.OfPodAsync(Sandbox.Faults.Partition, $"{member}-0", cancellationToken);
        if (!await IsHealthyWithoutAsync(member, cancellationToken))
        {
            return false;
        }

        journal.Tell($"the administrator deletes {member} and its volume");
        Damage(member);
        volumes.Expect($"data-{member}-0");
        await ForceAsync(member, null, cancellationToken);
        await TryAsync(() =>
            client.AppsV1.DeleteNamespacedStatefulSetAsync(member, DirectClusterObserver.Namespace, cancellationToken: cancellationToken)
        );
        await TryAsync(() =>
            client.CoreV1.DeleteNamespacedPersistentVolumeClaimAsync(
                $"data-{member}-0",
                DirectClusterObserver.Namespace,
                cancellationToken: cancellationToken
            )
        );
        return true;
    }

    /// <summary>Sets ETCD_FORCE_NEW_CLUSTER in a member's boot ConfigMap. A null value removes the variable.</summary>
    public Task ForceAsync(string member, string? force, CancellationToken cancellationToken) =>
        TryAsync(() =>
            client.CoreV1.PatchNamespacedConfigMapAsync(
                new V1Patch(
                    new { data = new Dictionary<string, string?> { ["ETCD_FORCE_NEW_CLUSTER"] = force } },
                    V1Patch.PatchType.MergePatch
                ),
                $"{member}-boot",
                DirectClusterObserver.Namespace,
                cancellationToken: cancellationToken
            )
        );

    /// <summary>
    /// Sends a Kubernetes request, and returns false if the API server rejects it, for example because the object is already deleted.
    /// </summary>
    public static async Task<bool> TryAsync(Func<Task> act)
    {
        try
        {
            await act();
            return true;
        }
        catch (HttpOperationException)
        {
            return false;
        }
    }

    private async Task EndAsync(
        Func<(DateTimeOffset Due, string Description, Func<CancellationToken, Task> End), bool> chosen,
        CancellationToken cancellationToken
    )
    {
        foreach (var entry in _lasting.Where(chosen).ToList())
        {
            _lasting.Remove(entry);
            await entry.End(cancellationToken);
            journal.Tell($"fault ended: {entry.Description}");
        }
    }
}
