using System.Globalization;
using GitOpsOperator.Sandbox.Node;
using k8s;

namespace GitOpsOperator.Sandbox.Storm;

/// <summary>Performs scheduled storm events on the current members. It skips any action that would leave too few intact members.</summary>
internal sealed class StormActionRunner(StormContext scene, StormCommits commits)
{
    /// <summary>
    /// The fsync delays in seconds. They range from delays that cause etcd warnings to delays that cause a leader election.
    /// </summary>
    private static readonly string[] DiskDelays = ["0.02", "0.1", "0.4", "1.5"];
    private static readonly TimeSpan RestartPatience = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(50);

    private readonly HashSet<string> _copied = new(StringComparer.Ordinal);
    private readonly HashSet<string> _seen = new(StringComparer.Ordinal);

    /// <returns>A description of the target, or null if the action is currently impossible.</returns>
    public async Task<string?> DoAsync(StormEvent drawn, CancellationToken cancellationToken)
    {
        var members = await scene.Sight.MembersAsync(cancellationToken);
        _seen.UnionWith(members.Select(member => member.Name));
        var random = new Random(drawn.Pick);
        var shuffled = members.Where(member => member.Address is not null).ToArray();
        random.Shuffle(shuffled);
        var running = shuffled.Where(member => member.Response is not null).ToList();
        var voter = running.Find(member => member.Response is { IsLearner: false } && !scene.Damaged.ContainsKey(member.Name));
        var node = NodeOptions.Names[random.Next(NodeOptions.Names.Count)];
        var action = drawn.Action;
        return action switch
        {
            _ when action == StormAction.CutMinority => await CutMinorityAsync(drawn, shuffled, cancellationToken),
            _ when action == StormAction.CutMajority => await CutAsync(drawn, shuffled, (_, _) => true, cancellationToken),
            _ when action == StormAction.CutRing => shuffled.Length < 4
                ? null
                : await CutAsync(drawn, shuffled, (index, other) => IsFar(index, other, shuffled.Length), cancellationToken),
            _ when action == StormAction.CutOneWay => await CutAsync(drawn, shuffled, (index, _) => index == 0, cancellationToken),
            _ when action == StormAction.CutOff => await LastingAsync(
                drawn,
                shuffled.FirstOrDefault(),
                Sandbox.Faults.Partition,
                Sandbox.Faults.Heal,
                cancellationToken
            ),
            _ when action == StormAction.CutFromOperator => await CutFromOperatorAsync(drawn, shuffled, cancellationToken),
            _ when action == StormAction.Kill => await OnceAsync(running.FirstOrDefault(), Sandbox.Faults.Kill, cancellationToken),
            _ when action == StormAction.Stop => await LastingAsync(
                drawn,
                running.FirstOrDefault(),
                Sandbox.Faults.Stop,
                Sandbox.Faults.Continue,
                cancellationToken
            ),
            _ when action == StormAction.Wipe => await DamageAsync(voter, Sandbox.Faults.Wipe, cancellationToken),
            _ when action == StormAction.CopyVolume => await CopyAsync(shuffled, cancellationToken),
            _ when action == StormAction.OldVolume => await DamageAsync(
                running.Find(member => _copied.Contains(member.Name) && !scene.Damaged.ContainsKey(member.Name)),
                Sandbox.Faults.OldVolume,
                cancellationToken
            ),
            _ when action == StormAction.Force => await ForceAsync(voter, drawn.Lasts, cancellationToken),
            _ when action == StormAction.SlowDisk => await SlowDiskAsync(
                drawn,
                running.FirstOrDefault(),
                DiskDelays[random.Next(DiskDelays.Length)],
                cancellationToken
            ),
            _ when action == StormAction.SlowStart => await SlowAsync(
                drawn,
                Sandbox.Faults.SlowStart,
                node,
                $"1-{1 + random.Next(120)}",
                cancellationToken
            ),
            _ when action == StormAction.SlowStorage => await SlowAsync(
                drawn,
                Sandbox.Faults.SlowStorage,
                node,
                $"1-{1 + random.Next(60)}",
                cancellationToken
            ),
            _ when action == StormAction.UnresponsiveAddresses => await SlowAsync(
                drawn,
                Sandbox.Faults.UnresponsiveAddresses,
                node,
                $"5-{6 + random.Next(90)}",
                cancellationToken
            ),
            _ when action == StormAction.ApiFrozen => Freeze(drawn),
            _ when action == StormAction.ApiLate => BeLate(drawn, TimeSpan.FromSeconds(1 + random.Next(12))),
            _ when action == StormAction.OperatorKilled => await KillOperatorAsync(drawn),
            _ when action == StormAction.OperatorPaused => await PauseOperatorAsync(drawn, cancellationToken),
            _ when action == StormAction.OperatorTwice => StartSecondOperator(drawn),
            _ when action == StormAction.ClockJumps => JumpClock(
                drawn,
                TimeSpan.FromMinutes(random.Next(2, 240) * (random.Next(2) == 0 ? 1 : -1))
            ),
            _ when action == StormAction.DeletePod => await DeletePodAsync(shuffled.FirstOrDefault(), cancellationToken),
            _ when action == StormAction.DeleteStatefulSet => await DeleteStatefulSetAsync(shuffled.FirstOrDefault(), cancellationToken),
            _ when action == StormAction.NodeDown => await LoseNodeAsync(drawn, node, cancellationToken),
            _ when action == StormAction.CutNewcomer => AwaitNewcomer(drawn, cancellationToken),
            _ => await commits.DoAsync(drawn, cancellationToken),
        };
    }

    /// <summary>Copies the volumes of all members, so that old copies are available from the start of the storm.</summary>
    public async Task CopyAllAsync(CancellationToken cancellationToken)
    {
        foreach (var member in await scene.Sight.MembersAsync(cancellationToken))
        {
            await CopyAsync([member], cancellationToken);
        }
    }

    private Task<string?> CutMinorityAsync(StormEvent drawn, StormMemberObservation[] members, CancellationToken cancellationToken)
    {
        var few = Math.Max(1, (members.Length - 1) / 2);
        return CutAsync(drawn, members, (index, other) => index < few != other < few, cancellationToken);
    }

    /// <summary>Checks whether two positions in a ring are not adjacent.</summary>
    private static bool IsFar(int index, int other, int count) =>
        Math.Abs(index - other) is var distance && distance > 1 && distance < count - 1;

    /// <param name="cut">Receives the indexes of a sender and a receiver, and returns true to drop that traffic.</param>
    private async Task<string?> CutAsync(
        StormEvent drawn,
        StormMemberObservation[] members,
        Func<int, int, bool> cut,
        CancellationToken cancellationToken
    )
    {
        var pairs = (
            from index in Enumerable.Range(0, members.Length)
            from other in Enumerable.Range(0, members.Length)
            where index != other && cut(index, other)
            select (From: members[index], To: members[other])
        ).ToList();
        if (pairs.Count == 0)
        {
            return null;
        }

        foreach (var (from, to) in pairs)
        {
            await scene.Faults.CutAsync(from.Pod, to.Address!, cancellationToken);
        }

        var pods = pairs.Select(pair => pair.From.Pod).Distinct().ToList();
        scene.Last(drawn.Action.Name, drawn.Lasts, async token =>
        {
            foreach (var pod in pods)
            {
                await scene.Faults.OfPodAsync(Sandbox.Faults.Heal, pod, token);
            }
        });
        return string.Join(", ", pairs.Select(pair => $"{pair.From.Name}→{pair.To.Name}"));
    }

    private async Task<string?> CutFromOperatorAsync(
        StormEvent drawn,
        StormMemberObservation[] members,
        CancellationToken cancellationToken
    )
    {
        if (members.Length == 0 || !await scene.Faults.CutAsync(members[0].Pod, StormPrograms.OperatorAddress, cancellationToken))
        {
            return null;
        }

        scene.Last($"{drawn.Action.Name}, {members[0].Name}", drawn.Lasts, token =>
            scene.Faults.OfPodAsync(Sandbox.Faults.Heal, members[0].Pod, token)
        );
        return members[0].Name;
    }

    private async Task<string?> OnceAsync(StormMemberObservation? member, FaultKind injectedFault, CancellationToken cancellationToken) =>
        member is not null && await scene.Faults.OfPodAsync(injectedFault, member.Pod, cancellationToken) ? member.Name : null;

    private async Task<string?> LastingAsync(
        StormEvent drawn,
        StormMemberObservation? member,
        FaultKind begin,
        FaultKind end,
        CancellationToken cancellationToken
    )
    {
        if (await OnceAsync(member, begin, cancellationToken) is not { } name)
        {
            return null;
        }

        scene.Last($"{drawn.Action.Name}, {name}", drawn.Lasts, token => scene.Faults.OfPodAsync(end, member!.Pod, token));
        return name;
    }

    private async Task<string?> CopyAsync(StormMemberObservation[] members, CancellationToken cancellationToken)
    {
        // Skip damaged members, because the copy would contain the damaged data.
        var member = Array.Find(members, member => member.Response is not null && !scene.Damaged.ContainsKey(member.Name));
        if (await OnceAsync(member, Sandbox.Faults.CopyVolume, cancellationToken) is not { } name)
        {
            return null;
        }

        _copied.Add(name);
        return name;
    }

    /// <summary>
    /// Whether another member can be damaged while a majority remains intact. Callers must also check the health of the other members.
    /// </summary>
    private bool MayDamage => scene.Damaged.Count < (scene.Desired.Size - 1) / 2;

    /// <summary>
    /// Checks that the cluster can lose a member, and heals other faults first if necessary. Damaging a member is a more valuable test than
    /// another partition. No faults are healed while a node is down.
    /// </summary>
    private async Task<bool> IsHealthyOnceHealedAsync(string without, CancellationToken cancellationToken)
    {
        if (await scene.IsHealthyWithoutAsync(without, cancellationToken))
        {
            return true;
        }

        if (scene.NodeDown is not null)
        {
            return false;
        }

        await scene.HealAsync(without, cancellationToken);
        return await scene.IsHealthyWithoutAsync(without, cancellationToken);
    }

    /// <summary>Stops a member and damages its data, after checking that the other members hold all committed writes.</summary>
    private async Task<string?> DamageAsync(StormMemberObservation? member, FaultKind injectedFault, CancellationToken cancellationToken)
    {
        if (!MayDamage || member is null || !await scene.Faults.OfPodAsync(Sandbox.Faults.Stop, member.Pod, cancellationToken))
        {
            return null;
        }

        scene.Faults.Keep(member.Pod);
        var damaged =
            await IsHealthyOnceHealedAsync(member.Name, cancellationToken)
            && await scene.Faults.OfPodAsync(injectedFault, member.Pod, cancellationToken);
        scene.Faults.Release(member.Pod);
        if (damaged)
        {
            scene.Damage(member.Name);
            return member.Name;
        }

        await scene.Faults.OfPodAsync(Sandbox.Faults.Continue, member.Pod, cancellationToken);
        return null;
    }

    /// <summary>
    /// Partitions a member, restarts it with force-new-cluster, and reconnects it to its peers. The writer is blocked from reaching the
    /// member, because any writes that the member acknowledged would be lost through no fault of the operator.
    /// </summary>
    private async Task<string?> ForceAsync(StormMemberObservation? member, TimeSpan lasts, CancellationToken cancellationToken)
    {
        if (!MayDamage || member is null || !await scene.Faults.OfPodAsync(Sandbox.Faults.Partition, member.Pod, cancellationToken))
        {
            return null;
        }

        scene.Faults.Keep(member.Pod);
        if (
            !await IsHealthyOnceHealedAsync(member.Name, cancellationToken)
            || await RestartsAsync(member.Pod, cancellationToken) is not { } before
        )
        {
            scene.Faults.Release(member.Pod);
            await scene.Faults.OfPodAsync(Sandbox.Faults.Heal, member.Pod, cancellationToken);
            return null;
        }

        scene.Damage(member.Name);
        await scene.ForceAsync(member.Name, "true", cancellationToken);
        await scene.Faults.OfPodAsync(Sandbox.Faults.Kill, member.Pod, cancellationToken);
        await UntilRestartedAsync(member.Pod, before, cancellationToken);
        await scene.Programs.PauseWriterAsync(cancellationToken);
        try
        {
            scene.Faults.Release(member.Pod);
            await scene.Faults.OfPodAsync(Sandbox.Faults.Heal, member.Pod, cancellationToken);
            await scene.Faults.CutAsync(member.Pod, StormPrograms.WriterAddress, cancellationToken);
            scene.Faults.Keep(member.Pod);
        }
        finally
        {
            await scene.Programs.ContinueWriterAsync(cancellationToken);
        }

        // Inject no other faults during this time, so that the operator's reaction can be observed.
        scene.Journal.Tell($"{member.Name} now runs as a separate cluster");
        var startedAt = scene.Time.GetTimestamp();
        var message = "";
        while (scene.Time.GetElapsedTime(startedAt) < lasts + RestartPatience)
        {
            await scene.EndDueAsync(cancellationToken);
            if (
                await scene.Desired.StatusAsync(DesiredCluster.Name, cancellationToken)
                    is { Blocked: { Rule: "two-histories" or "departure-unconfirmed" } blocked }
                && blocked.Rule != message
            )
            {
                scene.Journal.Tell($"the operator reports {message = blocked.Rule}: {blocked.Reason}");
            }

            await Task.Delay(TimeSpan.FromSeconds(1), scene.Time, cancellationToken);
        }

        scene.Journal.Count(message.Length > 0 ? $"forced member detected by {message}" : "forced member not detected in time");
        for (var tries = 0; tries < 10 && !await scene.TakeAwayAsync(member.Name, cancellationToken); tries++)
        {
            await scene.HealAsync(member.Name, cancellationToken);
        }

        return member.Name;
    }

    private async Task<int?> RestartsAsync(string pod, CancellationToken cancellationToken) =>
        (await scene.Sight.PodsAsync(cancellationToken))
            .FirstOrDefault(candidate => candidate.Metadata.Name == pod)
            ?.Status?.ContainerStatuses?.FirstOrDefault()
            ?.RestartCount;

    private async Task UntilRestartedAsync(string pod, int before, CancellationToken cancellationToken)
    {
        var startedAt = scene.Time.GetTimestamp();
        while (scene.Time.GetElapsedTime(startedAt) < RestartPatience && !(await RestartsAsync(pod, cancellationToken) > before))
        {
            await Task.Delay(Look, scene.Time, cancellationToken);
        }

        // The member has read its environment by now, but it needs a moment to rewrite its data.
        await Task.Delay(TimeSpan.FromSeconds(2), scene.Time, cancellationToken);
    }

    private async Task<string?> SlowAsync(
        StormEvent drawn,
        FaultKind injectedFault,
        string node,
        string seconds,
        CancellationToken cancellationToken
    )
    {
        await scene.Faults.SlowAsync(injectedFault, node, seconds, cancellationToken);
        scene.Last($"{drawn.Action.Name}, {node}", drawn.Lasts, token => scene.Faults.SlowAsync(injectedFault, node, "0", token));
        return $"{node}, {seconds} s";
    }

    private async Task<string?> SlowDiskAsync(
        StormEvent drawn,
        StormMemberObservation? member,
        string seconds,
        CancellationToken cancellationToken
    )
    {
        if (member is null || !await scene.Faults.SlowDiskAsync(member.Pod, seconds, cancellationToken))
        {
            return null;
        }

        scene.Last($"{drawn.Action.Name}, {member.Name}", drawn.Lasts, token => scene.Faults.SlowDiskAsync(member.Pod, "0", token));
        return $"{member.Name}, {seconds} s";
    }

    private string? Freeze(StormEvent drawn)
    {
        scene.Way.Freeze();
        scene.Last(drawn.Action.Name, drawn.Lasts, _ =>
        {
            scene.Way.Thaw();
            return Task.CompletedTask;
        });
        return "for the operator";
    }

    private string? BeLate(StormEvent drawn, TimeSpan late)
    {
        scene.Way.Late = late;
        scene.Last(drawn.Action.Name, drawn.Lasts, _ =>
        {
            scene.Way.Late = TimeSpan.Zero;
            return Task.CompletedTask;
        });
        return string.Create(CultureInfo.InvariantCulture, $"by {late.TotalSeconds} s");
    }

    private async Task<string?> KillOperatorAsync(StormEvent drawn)
    {
        if (!scene.Programs.OperatorRuns(0))
        {
            return null;
        }

        await scene.Programs.KillOperatorAsync(0);
        scene.Last(drawn.Action.Name, drawn.Lasts, _ =>
        {
            scene.Programs.StartOperator(0);
            return Task.CompletedTask;
        });
        return "";
    }

    private async Task<string?> PauseOperatorAsync(StormEvent drawn, CancellationToken cancellationToken)
    {
        if (!scene.Programs.OperatorRuns(0))
        {
            return null;
        }

        await scene.Programs.PauseOperatorAsync(0, cancellationToken);
        scene.Last(drawn.Action.Name, drawn.Lasts, token => scene.Programs.ContinueOperatorAsync(0, token));
        return "";
    }

    private string? StartSecondOperator(StormEvent drawn)
    {
        if (scene.Programs.OperatorRuns(1))
        {
            return null;
        }

        scene.Programs.StartOperator(1);
        scene.Last(drawn.Action.Name, drawn.Lasts, _ => scene.Programs.KillOperatorAsync(1));
        return "";
    }

    /// <summary>Shifts the operator's clock and later restores it, so the operator sees a jump in each direction.</summary>
    private string? JumpClock(StormEvent drawn, TimeSpan ahead)
    {
        var clock = scene.Programs.GetClock(0);
        if (!clock.IsRight)
        {
            return null;
        }

        clock.Jump(ahead);
        scene.Last(drawn.Action.Name, drawn.Lasts, _ =>
        {
            clock.Jump(TimeSpan.Zero);
            return Task.CompletedTask;
        });
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{Math.Abs(ahead.TotalMinutes)} minutes {(ahead > TimeSpan.Zero ? "ahead" : "back")}"
        );
    }

    private async Task<string?> DeletePodAsync(StormMemberObservation? member, CancellationToken cancellationToken) =>
        member is not null
        && await StormContext.TryAsync(() =>
            scene.Client.CoreV1.DeleteNamespacedPodAsync(member.Pod, DirectClusterObserver.Namespace, cancellationToken: cancellationToken)
        )
            ? member.Name
            : null;

    private async Task<string?> DeleteStatefulSetAsync(StormMemberObservation? member, CancellationToken cancellationToken) =>
        member is not null
        && await StormContext.TryAsync(() =>
            scene.Client.AppsV1.DeleteNamespacedStatefulSetAsync(
                member.Name,
                DirectClusterObserver.Namespace,
                cancellationToken: cancellationToken
            )
        )
            ? member.Name
            : null;

    private async Task<string?> LoseNodeAsync(StormEvent drawn, string node, CancellationToken cancellationToken)
    {
        if (scene.NodeDown is not null)
        {
            return null;
        }

        scene.NodeDown = node;
        await scene.Faults.OfNodeAsync(Sandbox.Faults.NodeDown, node, cancellationToken);
        scene.Last($"{drawn.Action.Name}, {node}", drawn.Lasts, async token =>
        {
            await scene.Faults.OfNodeAsync(Sandbox.Faults.NodeUp, node, token);
            scene.NodeDown = null;
        });
        return string.Create(CultureInfo.InvariantCulture, $"{node} for {drawn.Lasts.TotalSeconds:F0} s");
    }

    /// <summary>Partitions the next new member as soon as its pod has an address, which is before etcd starts.</summary>
    private string? AwaitNewcomer(StormEvent drawn, CancellationToken cancellationToken)
    {
        var over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        string? cut = null;
        var cutting = CutNewcomerAsync(name => cut = name, drawn.Pick % 2 == 0, over.Token);
        scene.Last(drawn.Action.Name, drawn.Lasts + TimeSpan.FromSeconds(30), async token =>
        {
            await over.CancelAsync();
            await cutting;
            over.Dispose();
            if (cut is not null)
            {
                await scene.Faults.OfPodAsync(Sandbox.Faults.Heal, cut + "-0", token);
                scene.Journal.Count("newcomer was cut off");
            }
        });
        return "the next new member";
    }

    /// <param name="isComplete">True to block all traffic, or false to block only traffic to the other members.</param>
    private async Task CutNewcomerAsync(Action<string> cut, bool isComplete, CancellationToken cancellationToken)
    {
        var seen = _seen.ToHashSet(StringComparer.Ordinal);
        try
        {
            while (true)
            {
                var pods = await scene.Sight.PodsAsync(cancellationToken);
                if (
                    pods.FirstOrDefault(pod => !seen.Contains(pod.Metadata.Name[..^2]) && !string.IsNullOrEmpty(pod.Status?.PodIP)) is
                    { } newcomer
                )
                {
                    if (isComplete)
                    {
                        await scene.Faults.OfPodAsync(Sandbox.Faults.Partition, newcomer.Metadata.Name, cancellationToken);
                    }
                    else
                    {
                        foreach (var other in pods.Where(pod => pod != newcomer && !string.IsNullOrEmpty(pod.Status?.PodIP)))
                        {
                            await scene.Faults.CutAsync(newcomer.Metadata.Name, other.Status.PodIP, cancellationToken);
                        }
                    }

                    cut(newcomer.Metadata.Name[..^2]);
                    scene.Journal.Tell(
                        $"newcomer {newcomer.Metadata.Name} is cut off from {(isComplete ? "everything" : "the other members")}"
                    );
                    return;
                }

                await Task.Delay(Look, scene.Time, cancellationToken);
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested) { }
    }
}
