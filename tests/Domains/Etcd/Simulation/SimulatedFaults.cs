using System.Collections.Immutable;
using GitOpsOperator.Domains.Etcd.Live.Access;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Sandbox.Api;

namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary>
/// What goes wrong, drawn at random. Data is damaged only where a majority of the others has all that was acknowledged, so that whatever is
/// lost afterwards is the operator's doing.
/// </summary>
/// <param name="betweenReleases">Commits go back and on between releases all the time, and people interfere with that.</param>
internal sealed class SimulatedFaults(Simulation run, bool betweenReleases = false)
{
    /// <summary>Each may follow the one before it, and no other.</summary>
    public static readonly ImmutableArray<EtcdVersion> Versions = [new(3, 5, 16), new(3, 5, 32), new(3, 6, 11), new(3, 7, 0)];

    private readonly List<(int Rounds, Action End)> _lasting = [];

    private SimulatedEtcd Etcd => run.Etcd;

    private SimulatedKubernetes Kubernetes => run.Kubernetes;

#pragma warning disable CA5394 // As in the run that it is of.
    /// <summary>One more round goes by, in which something may happen.</summary>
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

    /// <summary>All that heals by itself is healed.</summary>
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
                foreach (var volume in Etcd.Running.Select(one => Kubernetes.VolumeOf(one.Index)).OfType<SimulatedVolume>())
                {
                    volume.Copy = volume.Data?.Copy();
                }

                run.Tell("all volumes are copied");
                break;
            case 6 or 7 when Kubernetes.VolumeOf(index)?.Copy is not null:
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
                Kubernetes.Delete(Kinds.Pod, run.Names.Pod(index));
                break;
            case 16:
                var orphans = run.Random.Next(3) == 0;
                run.Tell($"somebody deletes the StatefulSet of {index}{(orphans ? ", and leaves its pod" : "")}");
                Kubernetes.Delete(Kinds.StatefulSet, run.Names.Member(index), orphans ? Propagation.Orphan : Propagation.Background);
                break;
            case 17:
                run.Tell($"somebody deletes the boot of {index}");
                Kubernetes.DeleteConfigMap(run.Names.Boot(index));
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
            // While a member is between two releases, nobody could make up for it.
            case 28 when Kubernetes.Pods.All(pod => pod.Metadata.DeletionTimestamp is null) && Etcd.ChangeDowngradeByHand() is { } what:
                run.Tell($"somebody {what} with etcdctl");
                break;
        }
    }

    private void Last(int most, Action end) => _lasting.Add((1 + run.Random.Next(most), end));

    /// <summary>A member that stands still loses what it has, or gets something else, and is started again.</summary>
    private void Damage(SimulatedMember member, string how, Action<SimulatedVolume> change)
    {
        if (
            Kubernetes.VolumeOf(member.Index) is not { } volume
            || !Etcd.IsWholeWithout(member.Data.Id, one => run.IndexOfPeer(one.PeerUrl) is { } at ? Kubernetes.DataOf(at) : null)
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
        int[] others = [.. Etcd.Running.Select(one => one.Index).Where(other => other != index && run.Random.Next(3) > 0)];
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

    /// <summary>A commit asks for the next release, or for the one before, which comes too late before etcd 3.6 as a rule.</summary>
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

    /// <summary>Somebody removes a member with etcdctl, which etcd takes.</summary>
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
            // etcd refuses what would cost the majority.
        }
    }
#pragma warning restore CA5394
}
