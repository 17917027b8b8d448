namespace GitOpsOperator.EndToEnd.Tests.Operations;

/// <summary>
/// Runs three operator pods from deploy/, and randomly kills, pauses and partitions them while they change a cluster. The API server's
/// audit log must show no write from a replica after another replica has taken over.
/// </summary>
public sealed class FencingTests
{
    private const string ClientFile = "clusters/orders.yaml";
    private const int LeaseSeconds = 6;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(10)]
    [InlineData(50, Traits = [Tier.Trait, Tier.Storm])]
    public async Task Former_leader_makes_no_write_after_another_replica_takes_over(int rounds)
    {
        await SandboxSupport.SkipUnlessAvailableAsync();
        var folder = Directory.CreateTempSubdirectory("fencing-").FullName;
        await PlayAsync(folder, rounds);
        Directory.Delete(folder, recursive: true);
    }

    private static async Task PlayAsync(string folder, int rounds)
    {
        await using var environment = await SandboxEnvironment.StartAsync(
            new(DemoPrograms.Beside, Path.Combine(folder, "environment"), Binaries.Folder, null),
            _ => { },
            Token
        );
        var overlay = await DeployOverlay.WriteAsync(
            Path.Combine(folder, "environment"),
            Checkout.Deploy,
            environment.GitInside,
            new(Replicas: 3, LeaseDuration: LeaseSeconds),
            Token
        );
        var clone = await DesiredStateClone.CreateAsync(
            Path.Combine(folder, "clone"),
            environment.Git,
            environment.Repository,
            Checkout.Example,
            DemoContext.StatusBranch,
            Token
        );
        await clone.UseEtcdAsync(Binaries.Etcd(Binaries.Newest), Token);
        await environment.KubectlAsync(["apply", "-k", overlay], Token);
        await environment.KubectlAsync(
            ["-n", OperatorAccess.Namespace, "rollout", "status", "deployment/gitops-operator", TestWaitLimit.Argument],
            Token
        );
        var commit = await clone.PushAsync("Three members", Token);
        await ConvergedAsync(3);
        await environment.TakeCertificatesAsync(Token);
        await environment.StartWriterAsync(Token);

        var random = new Random(TestSeed.Choose());
        var size = 3;
        for (var round = 0; round < rounds; round++)
        {
            var next = size == 3 ? 5 : 3;
            await clone.ReplaceAsync(ClientFile, $"size: {size}", $"size: {next}", Token);
            commit = await clone.PushAsync($"Size {next}", Token);
            size = next;
            await Task.Delay(TimeSpan.FromMilliseconds(random.Next(500, 6000)), Token);
            await DisturbAsync(random);
        }

        await ConvergedAsync(size);
        var (nothingLost, account) = await environment.VerifyAsync(Token);
        TestContext.Current.TestOutputHelper?.WriteLine(account);
        Assert.True(nothingLost, account);

        var pods = await PodsByAddressAsync();
        var late = Evaluate(
            await File.ReadAllLinesAsync(Path.Combine(folder, "environment", "sandbox", "logs", "audit.jsonl"), Token),
            pods,
            out var writes,
            out var guarded,
            out var leaders
        );
        TestContext.Current.TestOutputHelper?.WriteLine(
            $"rounds {rounds}, writes {writes}, leaders {leaders}, under way when the network broke and harmless afterwards "
                + $"{guarded}, too late {late.Count}"
        );
        Assert.True(leaders > 1, "nobody ever took over, so nothing was judged");
        Assert.Empty(late);

        Task ConvergedAsync(int members) =>
            Eventually.ReturnsAsync(
                () => clone.StatusAsync(DemoContext.StatusPath, Token),
                text =>
                    text is not null
                    && StatusFile.Parse(text) is { Phase: "Converged" } status
                    && status.Revision == commit
                    && status.HealthyVoters == members,
                text => $"not converged at {commit}; git says: {text}",
                Token
            );

        async Task DisturbAsync(Random random)
        {
            var names = (await PodsByAddressAsync()).Values.ToList();
            var holder = (
                await environment.KubectlAsync(
                    ["-n", OperatorAccess.Namespace, "get", "lease", "gitops-operator-default", "-o", "jsonpath={.spec.holderIdentity}"],
                    Token
                )
            ).Split('_')[0];

            // Usually target the leader, because only the leader can make a harmful write. Sometimes target a second replica as well.
            var victims = new List<string> { names.Contains(holder) && random.Next(5) > 0 ? holder : names[random.Next(names.Count)] };
            if (random.Next(3) == 0)
            {
                victims.Add(names.Where(name => name != victims[0]).ElementAt(random.Next(names.Count - 1)));
            }

            var healing = new List<(string Error, string Pod)>();
            foreach (var pod in victims)
            {
                var injectedFault = ((string[])["kill", "stop", "stop", "partition"])[random.Next(4)];
                var done = await DoneAsync(injectedFault, pod);
                TestContext.Current.TestOutputHelper?.WriteLine(
                    $"{injectedFault} {pod}{(pod == holder ? ", which is active" : "")}{(done ? "" : ": it is down by itself")}"
                );
                if (done && injectedFault != "kill")
                {
                    healing.Add((injectedFault == "stop" ? "continue" : "heal", pod));
                }
            }

            await Task.Delay(TimeSpan.FromMilliseconds(random.Next((LeaseSeconds + 1) * 1000, (LeaseSeconds + 6) * 1000)), Token);
            foreach (var (injectedFault, pod) in healing)
            {
                await DoneAsync(injectedFault, pod);
            }
        }

        // Returns false if the pod has no running container. The liveness probe terminates a container that was paused for too long, and
        // the kubelet backs off after repeated restarts.
        async Task<bool> DoneAsync(string injectedFault, string pod)
        {
            try
            {
                await environment.InjectFaultAsync(injectedFault, $"{OperatorAccess.Namespace}/{pod}", Token);
                return true;
            }
            catch (DemoFailedException down) when (down.Message.Contains("has no running container", StringComparison.Ordinal))
            {
                return false;
            }
        }

        async Task<Dictionary<string, string>> PodsByAddressAsync() =>
            (
                await environment.KubectlAsync(
                    [
                        "-n",
                        OperatorAccess.Namespace,
                        "get",
                        "pods",
                        "-o",
                        "jsonpath={range .items[*]}{.status.podIP} {.metadata.name}{\"\\n\"}{end}",
                    ],
                    Token
                )
            )
                .Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Select(line => line.Split(' '))
                .ToDictionary(words => words[0], words => words[1]);
    }

    /// <summary>
    /// Returns the harmful writes that arrived after another replica had acquired the Lease, in the order of the API server's revisions. A
    /// request that was in flight during a partition can arrive after the partition heals, even if its sender has stepped down. Such a
    /// write is harmless in only three cases: an update with a resource version, as for the record, a write to an object that only displays
    /// a cluster, and a patch of a PVC. This test expands no volume, so such a patch only adds the annotations for Argo CD.
    /// </summary>
    private static List<string> Evaluate(string[] audit, Dictionary<string, string> pods, out int writes, out int guarded, out int leaders)
    {
        var entries = audit.Select(line => JsonElement.Parse(line)).ToList();
        var holders = entries
            .Where(entry => entry.TryGetProperty("holder", out _))
            .Select(entry =>
                (Revision: entry.GetProperty("revision").GetInt64(), Pod: (entry.GetProperty("holder").GetString() ?? "").Split('_')[0])
            )
            .OrderBy(entry => entry.Revision)
            .ToList();
        leaders = holders.Where((entry, index) => entry.Pod.Length > 0 && (index == 0 || holders[index - 1].Pod != entry.Pod)).Count();
        var checkedEntries = entries
            .Where(entry =>
                entry.GetProperty("resource").GetString() is not ("leases" or "events")
                && entry.GetProperty("code").GetInt32() is >= 200 and < 300
            )
            .ToList();
        writes = checkedEntries.Count;
        var late = checkedEntries
            .Where(entry =>
                pods.TryGetValue(entry.GetProperty("address").GetString()!, out var pod)
                && holders.LastOrDefault(holder => holder.Revision <= entry.GetProperty("arrived").GetInt64()) is { Pod.Length: > 0 } holder
                && holder.Pod != pod
            )
            .ToList();

        // Kubernetes has no fencing tokens, so a replica that is paused right after its leadership check still sends that one request. A
        // deletion is harmless here, because it has a UID precondition and concerns a member that has already been removed.
        var interrupted = late.Where(entry => entry.GetProperty("verb").GetString() == "delete")
            .DistinctBy(entry =>
                holders.LastOrDefault(holder =>
                    holder.Revision <= entry.GetProperty("arrived").GetInt64()
                    && holder.Pod == pods[entry.GetProperty("address").GetString()!]
                )
            );
        var harmful = late.Except(interrupted)
            .Where(entry =>
                entry.GetProperty("verb").GetString() != "update"
                && entry.GetProperty("resource").GetString()!.Split('/')[0] is not ("etcdclusters" or "managedprometheuses" or "valkeys")
                && (entry.GetProperty("verb").GetString(), entry.GetProperty("resource").GetString())
                    is not
                    ("patch", "persistentvolumeclaims")
            )
            .ToList();
        guarded = late.Count - harmful.Count;
        return [.. harmful.Select(entry => entry.GetRawText())];
    }
}
