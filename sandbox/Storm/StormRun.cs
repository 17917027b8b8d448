using System.Globalization;
using GitOpsOperator.Sandbox.Binaries;
using GitOpsOperator.Sandbox.History;
using GitOpsOperator.Sandbox.Launch;
using GitOpsOperator.Sandbox.Node;
using Grpc.Core;
using k8s;
using k8s.Autorest;

namespace GitOpsOperator.Sandbox.Storm;

/// <summary>
/// Runs one storm. It injects seeded random faults into a cluster while a client writes, and while commits wait for a canary and for
/// maintenance windows. It then heals all faults and checks that every acknowledged write still exists.
/// </summary>
internal sealed class StormRun(StormOptions options, TextWriter output, TimeProvider time)
{
    private const int Held = 0;
    private const int Violated = 3;
    private const int MaxConcurrent = 5;

    private static readonly TimeSpan FirstConvergence = TimeSpan.FromMinutes(4);
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(500);

    /// <returns>0 if <see cref="StormVerdict.Holds"/> is true, or 3 if a check failed.</returns>
    /// <exception cref="StormFailedException">The storm could not be run.</exception>
    public async Task<int> RunAsync(CancellationToken cancellationToken)
    {
        if (SandboxState.Running(Path.Combine(options.Directory, "sandbox")) is { } running)
        {
            throw new StormFailedException($"a sandbox is already running in {options.Directory} (process {running.Pid}). Stop it first");
        }

        if (Directory.Exists(options.Directory))
        {
            Directory.Delete(options.Directory, recursive: true);
        }

        var repositories = Path.Combine(options.Directory, "git");
        Directory.CreateDirectory(repositories);
        var versions = EtcdRoles.FindUpgradePath(new ImageBinaries(options.Binaries).Versions("etcd")).TakeLast(2).ToList();
        if (versions.Count < 2)
        {
            throw new StormFailedException(
                $"{options.Binaries} must contain two etcd releases of the same or adjacent minor versions. Run scripts/binaries.sh"
            );
        }

        if (!File.Exists(OperatorClock.LibraryIn(options.Binaries)))
        {
            throw new StormFailedException($"no libfaketime in {options.Binaries}. Run scripts/binaries.sh");
        }

        await using var journal = new StormJournal(output, Path.Combine(options.Directory, "storm.log"), time);
        journal.Tell(
            string.Create(CultureInfo.InvariantCulture, $"storm, seed {options.Seed}, {options.Duration.TotalMinutes:0.#} minutes")
        );
        var desired = new DesiredCluster(
            Path.Combine(repositories, "clusters.git"),
            Path.Combine(options.Directory, "clone"),
            new(versions[0])
        )
        {
            Tls = options.Tls,
        };
        await desired.CreateAsync(cancellationToken);
        await desired.PushAsync("Three members", cancellationToken);
        using var way = new ApiFaultProxy(time);
        await using var programs = await StormPrograms.StartAsync(options, repositories, way.Port, journal.Hear, time, cancellationToken);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var access = await KubernetesClientConfiguration.BuildConfigFromConfigFileAsync(new FileInfo(programs.Kubeconfig));
        using var client = new Kubernetes(access);
        var queries = new StormMemberClient(programs.ControlSocket, options.Certificates, time);
        var sight = new DirectClusterObserver(client, queries, time);
        var volumes = new VolumeWatch(client, sight, queries, journal, time);
        var scene = new StormContext(
            client,
            programs,
            new SandboxFaults(programs.ControlSocket),
            sight,
            desired,
            way,
            volumes,
            new RolloutWatch(client, programs, versions, journal, time),
            journal,
            time
        );
        var person = new StormAdministrator(scene, new Random(options.Seed));
        List<Task> beside = [way.RunAsync(new Uri(access.Host).Port, over.Token), volumes.RunAsync(over.Token)];
        try
        {
            await CreateClustersAsync(scene, person, cancellationToken);
            beside.Add(scene.Rollouts.RunAsync(over.Token));
            return await RunAsync(scene, person, queries, versions, cancellationToken);
        }
        finally
        {
            await over.CancelAsync();
            await Task.WhenAll(beside);
        }
    }

    private async Task CreateClustersAsync(StormContext scene, StormAdministrator person, CancellationToken cancellationToken)
    {
        scene.Programs.StartOperator(0);
        if (options.Certificates is { } folder)
        {
            await MountAsync(scene.Client, folder, cancellationToken);
        }

        if (await StormConvergence.WaitAsync(scene, person, FirstConvergence, cancellationToken) is { } way)
        {
            throw new StormFailedException($"the clusters did not converge before the storm: {way}");
        }
    }

    private async Task<int> RunAsync(
        StormContext scene,
        StormAdministrator person,
        StormMemberClient queries,
        IReadOnlyList<string> versions,
        CancellationToken cancellationToken
    )
    {
        scene.Programs.StartWriter();
        var commits = new StormCommits(scene, versions);
        var deeds = new StormActionRunner(scene, commits);
        await deeds.CopyAllAsync(cancellationToken);

        // The first faults hit a cluster whose upgrade has passed the canary and is waiting for the window.
        scene.Journal.Tell($"committed before the first window: {await commits.SwitchVersionAsync(cancellationToken)}");
        var startedAt = time.GetTimestamp();
        while (CountWaits(scene, StormStatus.WindowRule) == 0 && time.GetElapsedTime(startedAt) < FirstConvergence)
        {
            await Task.Delay(Tick, time, cancellationToken);
            await person.LookAsync(cancellationToken);
        }

        await scene.Programs.StartWindowsAsync(cancellationToken);
        await BlowAsync(scene, person, deeds, commits, cancellationToken);

        scene.Journal.Tell("the storm is over");
        await scene.HealAsync(but: null, cancellationToken);
        scene.Desired.Size = 3;
        scene.Desired.Change(scene.Desired.Settings with { Version = versions[^1] });
        await scene.Desired.PushAsync("After the storm", cancellationToken);
        var left = await StormConvergence.WaitAsync(scene, person, options.Settling, cancellationToken);
        var verdict = await EvaluateAsync(scene, queries, versions, left, cancellationToken);
        var status = (await scene.Desired.StatusAsync(DesiredCluster.Name, cancellationToken))?.ToString() ?? "none";
        foreach (var line in StormReport.Of(options, verdict, scene.Journal.Counts, status))
        {
            scene.Journal.Tell(line);
        }

        return verdict.Holds ? Held : Violated;
    }

    private static int CountWaits(StormContext scene, string rule) =>
        scene.Journal.Counts.GetValueOrDefault(StormAdministrator.BlockedBy(rule));

    /// <summary>Waits for the operator to create the client Secret and writes its files to a directory, like a mounted Secret.</summary>
    private async Task MountAsync(IKubernetes client, string folder, CancellationToken cancellationToken)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(FirstConvergence);
        while (true)
        {
            var secrets = await client.CoreV1.ListNamespacedSecretAsync(
                DirectClusterObserver.Namespace,
                fieldSelector: $"metadata.name={DesiredCluster.Name}-client-tls",
                cancellationToken: deadline.Token
            );
            if (secrets.Items is [var secret])
            {
                Directory.CreateDirectory(folder);
                foreach (var (file, content) in secret.Data)
                {
                    await File.WriteAllBytesAsync(Path.Combine(folder, file), content, deadline.Token);
                }

                return;
            }

            await Task.Delay(Tick, time, deadline.Token);
        }
    }

    private async Task BlowAsync(
        StormContext scene,
        StormAdministrator person,
        StormActionRunner deeds,
        StormCommits commits,
        CancellationToken cancellationToken
    )
    {
        var startedAt = time.GetTimestamp();
        using var events = StormSchedule.Of(options.Seed).GetEnumerator();
        events.MoveNext();
        var next = time.GetUtcNow();
        var look = time.GetUtcNow();
        var isOpen = false;
        while (time.GetElapsedTime(startedAt) < options.Duration && scene.Programs.WriterRuns)
        {
            await scene.EndDueAsync(cancellationToken);
            if (scene.Programs.Windows.IsOpen(time.GetUtcNow()) != isOpen)
            {
                isOpen = !isOpen;
                scene.Journal.Tell(
                    isOpen ? "the window opens" : $"the window closes, committed: {await commits.SwitchVersionAsync(cancellationToken)}"
                );
            }

            if (time.GetUtcNow() >= look)
            {
                await person.LookAsync(cancellationToken);
                look = time.GetUtcNow() + StormAdministrator.Interval;
            }

            if (time.GetUtcNow() >= next && scene.Lasting < MaxConcurrent)
            {
                await DoAsync(scene, deeds, events.Current, cancellationToken);
                events.MoveNext();
                next = time.GetUtcNow() + events.Current.Pause;
            }

            await Task.Delay(Tick, time, cancellationToken);
        }
    }

    private static async Task DoAsync(StormContext scene, StormActionRunner deeds, StormEvent drawn, CancellationToken cancellationToken)
    {
        var lasts = drawn.Lasts > TimeSpan.Zero ? string.Create(CultureInfo.InvariantCulture, $", {drawn.Lasts.TotalSeconds:F0} s") : "";
        try
        {
            if (await deeds.DoAsync(drawn, cancellationToken) is { } whom)
            {
                scene.Journal.Count(drawn.Action.Name);
                scene.Journal.Tell($"#{drawn.Number} {drawn.Action.Name}: {whom}{lasts}");
            }
            else
            {
                scene.Journal.Count("not possible");
                scene.Journal.Tell($"#{drawn.Number} {drawn.Action.Name}: skipped, not possible in the current state");
            }
        }
        catch (Exception e) when (e is HttpOperationException or HttpRequestException or HostProgramException)
        {
            scene.Journal.Count("not possible");
            scene.Journal.Tell($"#{drawn.Number} {drawn.Action.Name}: {e.Message}");
        }
    }

    private async Task<StormVerdict> EvaluateAsync(
        StormContext scene,
        StormMemberClient queries,
        IReadOnlyList<string> versions,
        string? left,
        CancellationToken cancellationToken
    )
    {
        var ended = scene.Programs.WriterRuns
            ? null
            : string.Join(
                ' ',
                (await File.ReadAllLinesAsync(Path.Combine(options.Directory, "writer.log"), cancellationToken)).TakeLast(5)
            );
        await scene.Programs.StopWriterAsync();
        var histories = await ClientHistories.ReadAsync(scene.Programs.HistoryPath, cancellationToken);
        var stored = await StoredAsync(scene, queries, cancellationToken);
        var lost = stored is null ? null : histories.Puts.Lost(stored);
        var rollouts = new RolloutVerdict(
            options.Duration,
            CountWaits(scene, StormStatus.WindowRule),
            CountWaits(scene, StormStatus.WaveRule),
            scene.Rollouts.Violations
        );
        return new(histories.Puts, lost, histories.Verify(versions), ended, scene.Volumes.Deleted, left, rollouts);
    }

    /// <summary>
    /// Reads the stored keys with a linearizable read through any voting member. Returns null if no member can serve the read.
    /// </summary>
    private async Task<IReadOnlyDictionary<string, string>?> StoredAsync(
        StormContext scene,
        StormMemberClient queries,
        CancellationToken cancellationToken
    )
    {
        foreach (var member in (await scene.Sight.MembersAsync(cancellationToken)).Where(member => member.Response is { IsLearner: false }))
        {
            try
            {
                using var channel = queries.Connect(member.Address!);
                return await StoredKeys.ReadAsync(channel, time, cancellationToken);
            }
            catch (RpcException e)
            {
                scene.Journal.Tell($"cannot read from {member.Name}: {e.Status.Detail}");
            }
        }

        return null;
    }
}
