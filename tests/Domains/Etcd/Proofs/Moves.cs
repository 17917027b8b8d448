using GitOpsOperator.Domains.Etcd.Faults;
using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Planning;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Domains.Etcd.Tests.Planning;
using GitOpsOperator.Reconcile.Deciding;

namespace GitOpsOperator.Domains.Etcd.Tests.Proofs;

/// <summary>What may happen next in a world besides what the operator does.</summary>
internal static class Moves
{
    /// <summary>The world by itself, in any order and with any luck; none of these needs anyone to do anything.</summary>
    public static IEnumerable<(string What, World To)> Natural(World world)
    {
        var model = new EtcdModel(world.Desired, Scene.Hashes);
        foreach (var member in world.Truth.Members)
        {
            var moved = Advance(world, model, world.Truth, member.Index);
            if (!ReferenceEquals(moved, world.Truth))
            {
                foreach (var to in Elections(world with { Truth = moved with { Settled = false } }))
                {
                    yield return ($"{member.Index} goes on", to);
                }
            }

            switch (member.Endpoint)
            {
                // One that never starts is a thing gone wrong of its own, which may come three times in a row. Where there is no majority,
                // nobody knows who is listed, and whatever is there and silent is so for long at some time.
                case EndpointLive.Unreachable { BeyondGrace: false, CannotStart: false }
                    when member.Entry is { Started: true }
                        || !world.HasQuorum
                        || (
                            member.Entry is not null
                            && (
                                !world.Disturbed
                                || world.Truth.Record is { FailedJoins: > 0 }
                                || member.Pod is { Fault: not null } or { WaitingReason: not null }
                            )
                        ):
                    yield return (
                        $"{member.Index} is silent for long",
                        world.With(member.Index, UnresponsiveMember.ForLong) with
                        {
                            Wrong = Math.Max(1, world.Wrong),
                        }
                    );
                    break;
                case EndpointLive.Unreachable { BeyondGrace: true }
                    when member is { Entry: not null, Boot: not null, Pod: { DataLost: false, Terminating: false } }:
                    var silent = world.With(member.Index, m => m.Silent()).Truth;
                    var back = Advance(world, model, silent, member.Index);
                    if (ReferenceEquals(back, silent))
                    {
                        break;
                    }

                    foreach (var to in Elections(world with { Truth = back with { Settled = false } }))
                    {
                        yield return ($"{member.Index} comes back late", to);
                    }

                    break;
            }
        }

        foreach (var (at, silent) in world.Truth.ForeignVoters.Index().Where(one => !World.IsUp(one.Item)))
        {
            if (!silent.IsUnresponsiveForLong)
            {
                yield return (
                    $"{silent.Member.Name} is silent for long",
                    world with
                    {
                        Truth = world.Truth.WithForeign(at, m => m with { Endpoint = new EndpointLive.Unreachable(true) }),
                    }
                );
            }

            var status = Scene.Foreign(1, World.Versions[0]).ForeignVoters[0].Status! with { MemberId = silent.Id, LeaderId = 0 };
            var back = world.Truth.WithForeign(at, m => m with { Endpoint = new EndpointLive.Reachable(status) });
            foreach (var to in Elections(world with { Truth = back with { Settled = false } }))
            {
                yield return ($"{silent.Member.Name} comes back", to);
            }
        }

        if (world.Truth.Snapshot is { State: SnapshotState.UnderWay })
        {
            yield return ("the snapshot goes on", world with { Truth = EtcdModel.AdvanceSnapshot(world.Truth) });
            if (!world.Disturbed)
            {
                yield return (
                    "the snapshot fails",
                    world with
                    {
                        Truth = world.Truth with { Snapshot = world.Truth.Snapshot with { State = SnapshotState.Failed } },
                        Wrong = world.Wrong + 1,
                    }
                );
            }
        }

        if (world is { Connections: Connections.Missing, IsRefused: true })
        {
            yield return ("the voters lack connections for long", world with { Connections = Connections.MissingForLong });
        }

        if (!world.Truth.Settled)
        {
            yield return ("settles", world with { Truth = world.Truth with { Settled = true } });
        }
    }

    /// <summary>A version that exits at start never gets as far as to answer.</summary>
    private static EtcdLive Advance(World world, EtcdModel model, EtcdLive truth, int index)
    {
        var moved = model.AdvanceMember(truth, index);
        if (
            ReferenceEquals(moved, truth)
            || World.IsUp(truth.Members.First(m => m.Index == index))
            || moved.Members.FirstOrDefault(m => m.Index == index) is not { Pod: { Image: { } image } pod } member
            || !World.IsUp(member)
            || World.VersionOf(image) != world.Broken
        )
        {
            return moved;
        }

        return pod.Fault is not null || truth.Members.First(m => m.Index == index).Pod!.Fault is not null
            ? truth
            : EtcdModel.Change(truth, index, m => m with { Pod = m.Pod! with { Fault = "etcd exited with 1", WaitingReason = null } });
    }

    /// <summary>One more thing that goes wrong, and only while fewer are wrong than the scope has at once.</summary>
    public static IEnumerable<(string What, World To)> Faults(World world, Scope scope)
    {
        yield return ("the operator starts anew", Restarted(world));
        if (world.Truth.Record is null || world.Wrong >= scope.Faults || world.IsAtTheLast(scope))
        {
            yield break;
        }

        foreach (
            var heir in Representatives(world)
                .Where(m => m.Entry is { IsLearner: false } && World.IsUp(m) && m.Index != world.Leader?.Index && world.HasQuorum)
        )
        {
            var moved = new EtcdModel(world.Desired, Scene.Hashes).ApplyTo(
                world.Truth,
                new EtcdStep.MoveLeader(0, 0, heir.Index, heir.Entry!.Id)
            );
            yield return ($"{heir.Index} comes to lead", world with { Truth = moved, Wrong = world.Wrong + 1 });
        }

        if (ByHand(world) is { } downgrade)
        {
            yield return downgrade;
        }

        // At any other time nobody asks them for their connections.
        if (
            world is { Connections: Connections.All, Voters.Length: > 1, Truth.Record.Intent: EtcdIntent.Add { Index: var joining } }
            && world.Truth.Members.All(m => m.Index != joining)
        )
        {
            yield return ("the voters lose connections", world with { Connections = Connections.Missing, Wrong = world.Wrong + 1 });
        }

        foreach (var (at, member) in world.Truth.ForeignVoters.Index())
        {
            var silent = world.Truth.WithForeign(at, m => m with { Endpoint = new EndpointLive.Unreachable(false) });
            var removed = new EtcdModel(world.Desired, Scene.Hashes).ApplyTo(world.Truth, new EtcdStep.RemoveForeignMember(member.Member));
            foreach (
                var (what, truth) in new[] { ("is killed", silent), ("is removed by hand", removed) }.Where(fault =>
                    fault.Item2 == silent ? World.IsUp(member) : world.VoterCount > 1
                )
            )
            {
                foreach (var to in Elections(world with { Truth = truth with { Settled = false }, Wrong = world.Wrong + 1 }))
                {
                    yield return ($"{member.Member.Name} {what}", to);
                }
            }
        }

        foreach (var member in Representatives(world))
        {
            foreach (var (what, change) in MemberFaults.Enumerate(member).Concat(Evictions(member)))
            {
                var truth = EtcdModel.Change(world.Truth, member.Index, change) with { Settled = false };
                foreach (var to in Elections(world with { Truth = truth, Wrong = world.Wrong + 1 }))
                {
                    yield return ($"{member.Index} {what}", to);
                }
            }

            if (member.Entry is { } entry && world.VoterCount > 1)
            {
                var model = new EtcdModel(world.Desired, Scene.Hashes);
                foreach (
                    var to in Elections(
                        world with
                        {
                            Truth = model.ApplyTo(world.Truth, new EtcdStep.RemoveMember(member.Index, entry.Id)),
                            Wrong = world.Wrong + 1,
                        }
                    )
                )
                {
                    yield return ($"{member.Index} is removed by hand", to);
                }
            }
        }
    }

    /// <summary>What a new document may be the cure of: it says where pods run.</summary>
    private static IEnumerable<(string What, Func<MemberLive, MemberLive> Change)> Evictions(MemberLive member) =>
        member is { Pod: not null, Entry.Started: true, StatefulSet: not null } ? [("is evicted and finds no node", OnNoNode)] : [];

    private static MemberLive OnNoNode(MemberLive member) =>
        UnresponsiveMember.MakeUnresponsive(member) with
        {
            Pod = UnresponsiveMember.MakeUnresponsive(member).Pod! with
            {
                Phase = PodPhase.Pending,
                Node = null,
                NodeNotReadyReason = "no node takes its pod",
            },
        };

    /// <summary>Somebody enables a downgrade with etcdctl, or cancels one; null where etcd takes neither.</summary>
    private static (string What, World To)? ByHand(World world)
    {
        var statuses = world.Voters.Select(MemberHealth.Status).OfType<EndpointStatus>().ToArray();
        if (!world.HasQuorum || statuses.Max(status => status.StorageVersion) is not { } data)
        {
            return null;
        }

        if (statuses.Any(status => status.DowngradeTarget is not null))
        {
            return ("a downgrade is cancelled by hand", To(null));
        }

        return world.Running.All(runs => runs.FirstOfMinor == data)
            ? ("a downgrade is enabled by hand", To(data with { Minor = data.Minor - 1 }))
            : null;

        World To(EtcdVersion? target) => world with { Truth = EtcdModel.GoBackTo(world.Truth, target), Wrong = world.Wrong + 1 };
    }

    /// <summary>
    /// Newer commits: any size while nothing is in flight, and the far end of the other direction in the middle of a change; any version
    /// while nothing or a restart is in flight, once with a size too; and one that exits at start. A second commit before the first was
    /// accepted is as if the first had never been, so it is left out.
    /// </summary>
    public static IEnumerable<(string What, World To)> Commits(World world, Scope scope)
    {
        var size = world.Desired.Spec.Size;
        var version = world.Desired.Spec.Version.ToString();
        var ephemeral = world.Desired.Spec.Storage is EtcdStorage.Ephemeral;
        if (world.Truth.Record is not { Accepted: var accepted } record || accepted != world.Desired.Source)
        {
            yield break;
        }

        if (world.Desired.Tombstone is not null)
        {
            yield break;
        }

        if (record.Import is not null)
        {
            yield return ("a tombstone undoes the import", world with { Desired = world.Desired with { Tombstone = record.Incarnation } });
        }

        if (world.IsAtTheLast(scope))
        {
            yield return ("a commit goes back", world with { Desired = Scene.Desired(size, ephemeral, scope.Asked[^2]) });
            yield break;
        }

        var sizes = record switch
        {
            _ when !scope.Resizing || record.SnapshotDue || (world.IsRolling && world.Disturbed) => [],
            { Intent: null } when world.IsRolling => [1, scope.Largest],
            { FailedJoins: > 0 } or { Intent: not null } when world.Disturbed => [],
            { Intent: EtcdIntent.Remove } => [scope.Largest],
            { Intent: not null } => [1],
            _ => Enumerable.Range(1, scope.Largest),
        };
        foreach (var other in sizes.Where(other => other != size))
        {
            yield return ($"a commit wants {other}", world with { Desired = Scene.Desired(other, ephemeral, version) });
        }

        // While something else is wrong, only the way back from a restart that does not end.
        if (record.Intent is not (null or EtcdIntent.Update) || (world.Disturbed && record.Intent is null))
        {
            yield break;
        }

        foreach (var other in scope.Asked.Where(other => other != version))
        {
            yield return ($"a commit wants {other}", world with { Desired = Scene.Desired(size, ephemeral, other) });
            if (record.Intent is null && !world.Disturbed)
            {
                var broken = Scene.Desired(size, ephemeral, other);
                yield return (
                    $"a commit wants {other}, which exits at start",
                    world with
                    {
                        Desired = broken,
                        Wrong = world.Wrong + 1,
                        Broken = broken.Spec.Version,
                    }
                );
                yield return (
                    $"a commit wants {other} and {scope.Largest}",
                    world with
                    {
                        Desired = Scene.Desired(scope.Largest, ephemeral, other),
                    }
                );
            }
        }
    }

    /// <summary>
    /// What people do about a node that is lost: they bring it back, or give it up; about a network that is cut; and about a snapshot that
    /// failed. And what time does to joins that failed.
    /// </summary>
    public static IEnumerable<(string What, World To)> Nodes(World world)
    {
        if (world.Connections != Connections.All)
        {
            yield return ("the voters find each other", world with { Connections = Connections.All });
        }

        if (world.Truth is { JoinIsDue: false, Record: { Intent: null, FailedJoins: >= EtcdRecord.JoinsBeforePause } })
        {
            yield return ("another join is due", world with { Truth = world.Truth with { JoinIsDue = true } });
        }

        if (world.Truth.Snapshot is { State: SnapshotState.Failed })
        {
            yield return ("the pod of the failed snapshot is deleted", world with { Truth = world.Truth with { Snapshot = null } });
        }

        foreach (var member in world.Truth.Members.Where(m => m.Pod is { WaitingReason: not null, Terminating: false }))
        {
            yield return (
                $"{member.Index} can be started",
                world.With(member.Index, m => m.Silent() with { Pod = m.Silent().Pod! with { WaitingReason = null } })
            );
        }

        foreach (var member in world.Truth.Members.Where(m => m.Pod is { NodeNotReadyReason: not null, Terminating: false }))
        {
            yield return (
                $"{member.Index} has its node back",
                world.With(
                    member.Index,
                    m => m.Silent() with { Pod = m.Silent().Pod! with { Phase = PodPhase.Running, NodeNotReadyReason = null } }
                )
            );
            if (
                EtcdPlanner.Decide(world.Desired, world.Observed, Scene.Hashes).Decision
                    is Decision<EtcdStep>.Blocked { By.Rule: "member-without-node", By.Remediation: var remediation }
                && remediation.Split('"') is [_, var approval, _]
            )
            {
                yield return (
                    $"that {member.Index} is replaced is approved",
                    world with
                    {
                        Desired = world.Desired with { Approvals = [approval] },
                    }
                );
            }
        }
    }

    /// <summary>What the operator may see instead of the truth, for one look.</summary>
    public static IEnumerable<(string What, EtcdLive Seen)> Misperceptions(World world)
    {
        if (world.Truth.Membership is null || !world.HasQuorum)
        {
            yield break;
        }

        // Where only one is to be left, it knows all that was acknowledged, and its list is the one that is announced. Of a member that is
        // listed and of which nothing else is left only the list tells, whichever it is.
        var enough = world.Voters.Any(m => !MemberHealth.HasObjects(m))
            ? int.MaxValue
            : world.Truth.Record switch
            {
                null or { ClusterId: null } => int.MaxValue,
                { Intent: EtcdIntent.Remove } or { Import.Leaving: not null } => 3,
                _ => 2,
            };
        foreach (var member in world.Voters.Where(m => World.IsUp(m) && world.VoterCount >= enough))
        {
            yield return ($"believes {member.Index}, which was forced to be alone", SeenBy(world.Truth, member.Index, m => m));
            yield return (
                $"believes {member.Index}, which was forced to be alone, and cannot reach the others",
                SeenBy(world.Truth, member.Index, m => m.Silent())
            );
        }

        if (world.Disturbed)
        {
            yield break;
        }

        yield return ("sees no member list", EtcdModel.Blind(world.Truth));
        foreach (var (at, member) in world.Truth.ForeignVoters.Index())
        {
            foreach (var forLong in (bool[])[false, true])
            {
                yield return (
                    $"cannot reach {member.Member.Name}{(forLong ? " for long" : "")}",
                    world.Truth.WithForeign(at, m => m with { Endpoint = new EndpointLive.Unreachable(forLong) })
                );
            }
        }

        foreach (var member in Representatives(world).Where(World.IsUp))
        {
            yield return ($"cannot reach {member.Index}", EtcdModel.Change(world.Truth, member.Index, m => m.OutOfReach()));
            yield return (
                $"cannot reach {member.Index} for long",
                EtcdModel.Change(world.Truth, member.Index, m => m.OutOfReach(beyondGrace: true))
            );
        }
    }

    /// <summary>The list as one member has it that was forced to be alone, and the others as they answer.</summary>
    /// <remarks>Members of somebody else's are silent where the others are; where they answer, no list is believed.</remarks>
    public static EtcdLive SeenBy(EtcdLive truth, int index, Func<MemberLive, MemberLive> others) =>
        truth.ForeignVoters.Any(m => m.IsHealthy) && others(truth.Members[0]) == truth.Members[0]
            ? MemberListComparison.WithAuthoritativeList(truth, list: null)
            : SeenAlone(truth, index, others);

    private static EtcdLive SeenAlone(EtcdLive truth, int index, Func<MemberLive, MemberLive> others) =>
        truth with
        {
            Import = truth.Import is { } import ? import with { Members = [] } : null,
            Membership = truth.Membership! with { Entries = [truth.Members.Single(m => m.Index == index).Entry!] },
            OtherLists =
            [
                .. truth
                    .Members.Where(m => m.Index != index && MemberHealth.IsHealthyVoter(m))
                    .Select(m => new OtherListLive(m.Index, null)),
            ],
            Members =
            [
                .. truth
                    .Members.Select(m => m.Index == index ? m : others(m) with { Entry = null })
                    .Where(m => m.Entry is not null || MemberHealth.HasObjects(m)),
            ],
        };

    /// <summary>A step whose first half only was done.</summary>
    public static IEnumerable<World> HalfDone(World world, EtcdStep step) =>
        InterruptedStep.Enumerate(world.Truth, step, Carried(world, step).First().Truth).Select(truth => world with { Truth = truth });

    /// <summary>The worlds that a step may lead to: etcd takes no change without a majority, and any voter may lead after it.</summary>
    public static IEnumerable<World> Carried(World world, EtcdStep step)
    {
        // Who is to be removed as lost is asked once more right before.
        var answersAgain =
            step is EtcdStep.RemoveMember { Index: var index }
            && world.Truth.Record?.Intent is EtcdIntent.Remove { Reason: RemovalReason.Lost or RemovalReason.Wiped }
            && world.Truth.Members.Any(m => m.Index == index && m.Entry is { IsLearner: false } && World.IsUp(m));
        var refused = step is EtcdStep.AddLearner && world.LacksConnections;
        return !EtcdModel.IsTaken(world.Truth, step) || answersAgain || refused
            ? [world]
            : Elections(world with { Truth = new EtcdModel(world.Desired, Scene.Hashes).ApplyTo(world.Truth, step) })
                .SelectMany(after => Connected(after, step));
    }

    /// <summary>Whoever is restarted finds the others again, unless the network is cut; and a new attempt has all its time.</summary>
    private static IEnumerable<World> Connected(World after, EtcdStep step)
    {
        if (after.Connections == Connections.All)
        {
            return [after];
        }

        if (step is EtcdStep.UpdateMember)
        {
            return [after, after with { Connections = Connections.All }];
        }

        return step is EtcdStep.WriteRecord ? [after with { Connections = Connections.Missing }] : [after];
    }

    private static World Restarted(World world) =>
        world with
        {
            Desired = world.Desired with { NewIncarnation = "incarnation-2" },
            Connections = world.Connections == Connections.All ? Connections.All : Connections.Missing,
            Truth = world.Truth with
            {
                Settled = false,
                Import = world.Truth.Import is { } import
                    ? import with
                    {
                        Members =
                        [
                            .. import.Members.Select(m =>
                                m.IsUnresponsiveForLong ? m with { Endpoint = new EndpointLive.Unreachable(false) } : m
                            ),
                        ],
                    }
                    : null,
                Members = [.. world.Truth.Members.Select(m => MemberHealth.IsUnresponsiveForLong(m) ? m.Silent() : m)],
            },
        };

    private static World With(this World world, int index, Func<MemberLive, MemberLive> change) =>
        world with
        {
            Truth = EtcdModel.Change(world.Truth, index, change),
        };

    /// <summary>Members are alike but for leading, for being a learner, and for who goes next: one of each kind stands for the
    /// others.</summary>
    private static IEnumerable<MemberLive> Representatives(World world) =>
        new[]
        {
            world.Leader,
            world.Voters.FirstOrDefault(v => v.Index != world.Leader?.Index),
            world.Voters.LastOrDefault(),
            world.Learners.FirstOrDefault(),
            world.Truth.Members.FirstOrDefault(m => m.Index == world.Truth.Record?.Intent?.Index),
        }
            .OfType<MemberLive>()
            .DistinctBy(m => m.Index);

    /// <summary>If the leader stands, it goes on leading; if not, any voter that is up may come to lead: here the first or the last of
    /// them.</summary>
    private static IEnumerable<World> Elections(World world)
    {
        var elected = world with { Truth = EtcdModel.Elect(world.Truth) };
        yield return elected;
        var up = world.Statuses.ToArray();
        if (
            !up.Any(v => up.Any(o => o.LeaderId == v.MemberId))
            && elected.HasQuorum
            && elected.VoterIds.Last(id => up.Any(status => status.MemberId == id)) is var last
            && elected.LeaderId != last
        )
        {
            yield return world with
            {
                Truth = EtcdModel.Elect(
                    new EtcdModel(world.Desired, Scene.Hashes).ApplyTo(elected.Truth, new EtcdStep.MoveLeader(0, 0, 0, last))
                ) with
                {
                    Settled = world.Truth.Settled,
                },
            };
        }
    }
}
