using System.Collections.Immutable;
using GitOpsOperator.Sandbox.Api;

namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary>
/// Injects random faults. A fault damages a member's data only if the other members form a majority that has all acknowledged writes. The
/// operator is therefore responsible for any lost write.
/// </summary>
/// <param name="betweenReleases">Whether to inject frequent upgrades, downgrades and manual downgrade commands.</param>
internal sealed class SimulatedFaults(Simulation run, bool betweenReleases = false)
{
    /// <summary>The supported upgrade path. An upgrade cannot skip any of these versions.</summary>
    public static readonly ImmutableArray<EtcdVersion> Versions = [new(3, 5, 16), new(3, 5, 32), new(3, 6, 11), new(3, 7, 0)];

    private readonly List<(int Rounds, Action End)> _lasting = [];

    private SimulatedEtcd Etcd => run.Etcd;

    private SimulatedKubernetes Kubernetes => run.Kubernetes;

#pragma warning disable CA5394 // The simulation must be reproducible from its seed and is not security-sensitive.
    /// <summary>Advances the active faults by one round, and may inject a new fault.</summary>
    public void Advance()
    {
        for (var at = _lasting.Count - 1; at >= 0; at--)
        {
            var (left, end) = _lasting[at];
            if (left > 0)
            {
                _lasting[at] = (left - 1, end);
                continue;
            }

            _lasting.RemoveAt(at);
            end();
        }

        if (run.Random.Next(6) == 0 && _lasting.Count < 3)
        {
            Draw();
        }
    }

    /// <summary>Ends all temporary faults.</summary>
    public void End()
    {
        foreach (var (_, end) in _lasting)
        {
            end();
        }

        _lasting.Clear();
    }

    private void Draw()
    {
        if (Etcd.Running.OrderBy(_ => run.Random.Next()).FirstOrDefault() is not { } member)
        {
            return;
        }

        var index = member.Index;
        var node = SimulatedKubernetes.NodeNames[run.Random.Next(3)];
        var drawn = betweenReleases && run.Random.Next(3) == 0 ? 24 + (4 * run.Random.Next(2)) : run.Random.Next(29);
        switch (drawn)
        {
            case 0 or 1:
                run.Tell($"{index} is killed");
                Etcd.End(index);
                break;
            case 2:
                run.Tell($"{index} stands still");
                member.IsStopped = true;
                Last(30, () => member.IsStopped = false);
                break;
            case 3 or 4:
                Damage(member, "is wiped", volume => volume.Data = null);
                break;
            case 5:
                foreach (var volume in Etcd.Running.Select(peer => Kubernetes.FindVolume(peer.Index)).OfType<SimulatedVolume>())
                {
                    volume.Copy = volume.Data?.Copy();
                }

                run.Tell("all volumes are copied");
                break;
            case 6 or 7 when Kubernetes.FindVolume(index)?.Copy is not null:
                Damage(member, "gets its old volume back", volume => volume.Data = volume.Copy!.Copy());
                break;
            case 8 when member.Data.Committed is not null && member.Self is not null:
                Damage(member, "is forced to be alone", volume => SimulatedEtcd.ForceAlone(volume.Data!));
                break;
            case 9 or 10:
                Cut(index);
                break;
            case 11:
                run.Tell($"the operator cannot reach {index}");
                run.Unreached.Add(index);
                Last(50, () => run.Unreached.Remove(index));
                break;
            case 12 or 13 when Kubernetes.Down.Count == 0:
                run.Tell($"{node} is down");
                Kubernetes.NodeDown(node);
                Last(60, () => Kubernetes.NodeUp(node));
                break;
            case 14:
                run.Tell($"{node} starts nothing for a while");
                Kubernetes.Slow.Add(node);
                Last(60, () => Kubernetes.Slow.Remove(node));
                break;
            case 15:
                run.Tell($"somebody deletes the pod of {index}");
                Kubernetes.Delete(Kinds.Pod, run.Names.GetPodName(index));
                break;
            case 16:
                var orphans = run.Random.Next(3) == 0;
                run.Tell($"somebody deletes the StatefulSet of {index}{(orphans ? ", and leaves its pod" : "")}");
                Kubernetes.Delete(Kinds.StatefulSet, run.Names.GetMemberName(index), orphans ? Propagation.Orphan : Propagation.Background);
                break;
            case 17:
                run.Tell($"somebody deletes the boot of {index}");
                Kubernetes.DeleteConfigMap(run.Names.GetBootName(index));
                break;
            case 18:
                run.Tell("the watches say nothing for a while");
                run.IsBlind = true;
                Last(12, () => run.IsBlind = false);
                break;
            case 19 or 20:
                run.RestartOperator();
                break;
            case 21:
                RemoveByHand(member);
                break;
            case 22 or 23:
                var size = 1 + (2 * run.Random.Next(3));
                run.Commit(spec => spec with { Size = size });
                break;
            case 24:
                ChangeVersion();
                break;
            case 25:
                run.Tell($"{index} has no space left");
                Etcd.Full.Add(member.Data.Id);
                Last(60, Etcd.Full.Clear);
                break;
            case 26:
                run.Tell("somebody deletes the record");
                Kubernetes.DeleteRecord();
                break;
            case 27:
                run.Commit(spec => spec with { Options = spec.Options with { HeartbeatInterval = 100 + run.Random.Next(3) } });
                break;
            // Skip this fault while a pod is terminating. The operator cannot compensate for it while a member is switching versions.
            case 28 when Kubernetes.Pods.All(pod => pod.Metadata.DeletionTimestamp is null) && Etcd.ChangeDowngradeByHand() is { } action:
                run.Tell($"somebody {action} with etcdctl");
                break;
        }
    }

    private void Last(int maxDuration, Action end) => _lasting.Add((1 + run.Random.Next(maxDuration), end));

    /// <summary>Stops a member and erases or replaces its data. The simulated kubelet then restarts the member.</summary>
    private void Damage(SimulatedMember member, string how, Action<SimulatedVolume> change)
    {
        if (
            Kubernetes.FindVolume(member.Index) is not { } volume
            || !Etcd.IsIntactWithout(member.Data.Id, peer => run.IndexOfPeer(peer.PeerUrl) is { } at ? Kubernetes.FindData(at) : null)
        )
        {
            return;
        }

        run.Tell($"{member.Index} {how}");
        Etcd.End(member.Index);
        Etcd.Damaged.Add(member.Data.Id);
        change(volume);
    }

    private void Cut(int index)
    {
        int[] others = [.. Etcd.Running.Select(peer => peer.Index).Where(other => other != index && run.Random.Next(3) > 0)];
        run.Tell($"{index} is cut off from {string.Join(", ", others)}");
        foreach (var other in others)
        {
            Etcd.Cut(index, other);
            if (run.Random.Next(2) == 0)
            {
                Etcd.Cut(other, index);
            }
        }

        Last(60, Etcd.Heal);
    }

    /// <summary>Commits the next or the previous version. Before etcd 3.6, a revert usually arrives too late to be applied.</summary>
    private void ChangeVersion() =>
        run.Commit(spec =>
            spec with
            {
                Version = Versions[
                    Math.Clamp(
                        Versions.IndexOf(spec.Version) + (run.Random.Next(betweenReleases ? 2 : 4) == 0 ? -1 : 1),
                        0,
                        Versions.Length - 1
                    )
                ],
            }
        );

    /// <summary>Simulates a user who removes a member with etcdctl.</summary>
    private void RemoveByHand(SimulatedMember member)
    {
        if (Etcd.Serving is not { } leader || leader.Index == member.Index || Etcd.Members.Length < 3)
        {
            return;
        }

        try
        {
            Etcd.Remove(leader.Index, member.Data.Id, reached: true);
            run.Tell($"somebody removes {member.Index} with etcdctl");
        }
        catch (EtcdCallException)
        {
            // etcd rejects a removal that would break quorum.
        }
    }
#pragma warning restore CA5394
}
