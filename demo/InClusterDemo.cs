using System.Diagnostics;
using System.Globalization;
using GitOpsOperator.Demo.Environments;

namespace GitOpsOperator.Demo;

/// <summary>
/// Implements <c>make demo-in-cluster</c>. The operator runs as in production: in two pods that <c>kubectl apply -k deploy/</c> creates,
/// with only the permissions from deploy/.
/// </summary>
public static class InClusterDemo
{
    private static readonly (string Title, Func<InClusterContext, CancellationToken, Task> RunAsync)[] Steps =
    [
        ("Install the operator with kubectl apply -k deploy/", DeployAsync),
        ("Create a three-member etcd cluster with a commit", BeginAsync),
        ("Scale to five members, and kill the active operator pod during the change", LeaderKilledAsync),
        ("Uninstall the operator and its CRDs with kubectl delete -k deploy/, then kill each etcd member", OperatorRemovedAsync),
        ("Reinstall the operator, which resumes managing the etcd cluster without modifying it", TakenOverAsync),
    ];

    /// <summary>Runs the demo in a new sandbox.</summary>
    /// <param name="deploy">The path of the deploy/ folder.</param>
    /// <returns>0 if every step succeeded and no acknowledged write was lost, and 1 otherwise.</returns>
    public static Task<int> RunAsync(DemoOptions options, string deploy, TextWriter output, CancellationToken cancellationToken) =>
        RunAsync(output, options.Environment.Folder, async terminal =>
        {
            await using var sandbox = await SandboxEnvironment.StartAsync(options.Environment, _ => { }, cancellationToken);
            terminal.Print("Started a local sandbox cluster. The operator's pods run your local build.");
            return await RunAsync(
                terminal,
                new(sandbox.Kubectl, sandbox.Kubeconfig, "gitops-operator:sandbox", "gitops-sandbox:sandbox", sandbox.KillAsync)
                {
                    Etcd = sandbox.EtcdReleases[^1],
                },
                Path.Combine(options.Environment.Folder, "demo"),
                options.Example,
                deploy,
                cancellationToken
            );
        });

    /// <summary>Runs the demo on an existing cluster, and deletes the demo's resources afterward.</summary>
    /// <param name="folder">The working folder. Its content is deleted at startup.</param>
    /// <returns>0 if every step succeeded and no acknowledged write was lost, and 1 otherwise.</returns>
    public static Task<int> RunAsync(
        ForeignCluster cluster,
        string folder,
        string example,
        string deploy,
        TextWriter output,
        CancellationToken cancellationToken
    ) => RunAsync(output, folder, terminal =>
        {
            if (Directory.Exists(folder))
            {
                Directory.Delete(folder, recursive: true);
            }

            terminal.Print($"Using the Kubernetes cluster from {cluster.Kubeconfig}.");
            return RunAsync(
                terminal,
                new(cluster.Kubectl, cluster.Kubeconfig, cluster.Image, cluster.SandboxImage, KillAsync: null),
                folder,
                example,
                deploy,
                cancellationToken
            );
        });

    private static async Task<int> RunAsync(TextWriter output, string folder, Func<Terminal, Task<bool>> runAsync)
    {
        var terminal = new Terminal(output, colour: !Console.IsOutputRedirected);
        var clock = Stopwatch.StartNew();
        try
        {
            var nothingLost = await runAsync(terminal);
            terminal.Print(string.Create(CultureInfo.InvariantCulture, $"\nDone in {clock.Elapsed.TotalSeconds:F0} s."));
            return nothingLost ? 0 : 1;
        }
        catch (DemoFailedException failure)
        {
            terminal.Bad(failure.Message);
            terminal.Print($"The logs are in {folder}.");
            return 1;
        }
    }

    private static async Task<bool> RunAsync(
        Terminal terminal,
        ClusterAccess access,
        string folder,
        string example,
        string deploy,
        CancellationToken cancellationToken
    )
    {
        await using var environment = await ClusterEnvironment.StartAsync(access, folder, cancellationToken);
        var clone = await DesiredStateClone.CreateAsync(
            Path.Combine(folder, "clone"),
            environment.Git,
            environment.Repository,
            example,
            GitContext.StatusBranch,
            cancellationToken
        );
        if (access.Etcd is { } etcd)
        {
            await clone.UseEtcdAsync(etcd, cancellationToken);
        }

        var overlay = await DeployOverlay.WriteAsync(
            folder,
            deploy,
            ClusterEnvironment.GitInside,
            new() { Image = access.Image, GitPort = ClusterEnvironment.GitPort },
            cancellationToken
        );
        var context = new InClusterContext(new(terminal, clone), environment, overlay);
        terminal.Print($"The Git repository is at {environment.Git}. Pods access it at {ClusterEnvironment.GitInside}.");
        try
        {
            foreach (var (index, step) in Steps.Index())
            {
                terminal.Step(index + 1, step.Title);
                await step.RunAsync(context, cancellationToken);
            }

            var (nothingLost, result) = await environment.VerifyAsync(cancellationToken);
            terminal.Print("");
            (nothingLost ? (Action<string>)terminal.Good : terminal.Bad)(result);
            return nothingLost;
        }
        finally
        {
            // Clean up even after a failure or an interruption, because the cluster may belong to the user.
            await ClearAsync(context);
        }
    }

    private static async Task ClearAsync(InClusterContext context)
    {
        try
        {
            await context.RemoveOperatorAsync(CancellationToken.None);
            await context.Environment.ClearAsync(CancellationToken.None);
            context.Terminal.Print("Removed the operator, its CRDs, and the etcd cluster with its volumes.");
        }
        catch (DemoFailedException failure)
        {
            // The exception is not rethrown, because it would hide the original failure.
            context.Terminal.Bad($"Cannot remove all of the demo's resources: {failure.Message}");
        }
    }

    private static async Task DeployAsync(InClusterContext context, CancellationToken cancellationToken)
    {
        context.Terminal.Quote(await context.KubectlAsync(["apply", "-k", context.Overlay], cancellationToken));
        await context.RolledOutAsync(cancellationToken);
        var leader = await context.LeaderAsync(_ => true, "an operator pod to acquire the Lease", cancellationToken);
        context.Terminal.Good($"both operator pods are ready: {leader} is active and the other pod is on standby");
    }

    private static async Task BeginAsync(InClusterContext context, CancellationToken cancellationToken)
    {
        var commit = await context.Git.Clone.PushAsync("Add etcd cluster orders", cancellationToken);
        context.Terminal.Quote(await File.ReadAllTextAsync(Path.Combine(context.Git.Clone.Folder, DemoContext.File), cancellationToken));
        await context.Git.ConvergedAsync(commit, 3, cancellationToken);
        await context.ShowClustersAsync(cancellationToken);
        await context.Environment.GiveCertificatesAsync(cancellationToken);
        await context.Environment.VerifyWritesContinueAsync(cancellationToken);
        context.Terminal.Print("A client now writes to etcd continuously for the rest of the demo.");
    }

    private static async Task LeaderKilledAsync(InClusterContext context, CancellationToken cancellationToken)
    {
        var leader = await context.LeaderAsync(_ => true, "an operator pod to acquire the Lease", cancellationToken);
        var learners = await context.CountEventsAsync("AddLearner", cancellationToken);
        await context.Git.WriteSizeAsync(3, 5, cancellationToken);
        var commit = await context.Git.PushSizeAsync(3, 5, cancellationToken);
        await InClusterContext.UntilAsync(
            async () => await context.CountEventsAsync("AddLearner", cancellationToken) > learners,
            "the operator to add a learner",
            cancellationToken
        );
        await context.Environment.KillAsync($"{InClusterContext.Namespace}/{InClusterContext.GetPodName(leader)}", cancellationToken);
        var clock = Stopwatch.StartNew();
        context.Terminal.Print($"A learner is joining. Pod {InClusterContext.GetPodName(leader)} was {context.Environment.Killing}.");
        var next = await context.LeaderAsync(holder => holder != leader, "a new leader to acquire the Lease", cancellationToken);
        context.Terminal.Print(string.Create(CultureInfo.InvariantCulture, $"{next} took over after {clock.Elapsed.TotalSeconds:F0} s."));
        await context.Git.ConvergedAsync(commit, 5, cancellationToken);
        await context.ShowClustersAsync(cancellationToken);
    }

    private static async Task OperatorRemovedAsync(InClusterContext context, CancellationToken cancellationToken)
    {
        var before = await context.DataAsync(cancellationToken);
        context.Terminal.Quote(await context.RemoveOperatorAsync(cancellationToken));
        foreach (var pod in before.Pods)
        {
            var life = await context.LifeAsync(pod, cancellationToken);
            await context.Environment.KillAsync($"default/{pod}", cancellationToken);
            await InClusterContext.UntilAsync(
                async () => await context.LifeAsync(pod, cancellationToken) != life && await context.IsReadyAsync(pod, cancellationToken),
                $"pod {pod} to restart and become ready",
                cancellationToken
            );
        }

        var after = await context.DataAsync(cancellationToken);
        if (!after.SameAs(before))
        {
            throw new DemoFailedException($"The pods, volumes or member IDs have changed.\nbefore: {before}\nafter:  {after}");
        }

        await context.Environment.VerifyWritesContinueAsync(cancellationToken);
        context.Terminal.Good(
            $"{before.Pods.Count} members were {context.Environment.Killing} and restarted with the same {before.Volumes.Count} "
                + "volumes and the same member IDs. The client is still writing"
        );
    }

    private static async Task TakenOverAsync(InClusterContext context, CancellationToken cancellationToken)
    {
        var before = await context.VersionsAsync(cancellationToken);
        await context.KubectlAsync(["apply", "-k", context.Overlay], cancellationToken);
        await context.RolledOutAsync(cancellationToken);
        await InClusterContext.UntilAsync(
            async () => await context.PhaseAsync(cancellationToken) == "Converged",
            "EtcdCluster orders to reach phase Converged",
            cancellationToken
        );
        await context.ShowClustersAsync(cancellationToken);
        var after = await context.VersionsAsync(cancellationToken);
        if (after != before)
        {
            throw new DemoFailedException($"The reinstalled operator modified existing objects.\nbefore:\n{before}\nafter:\n{after}");
        }

        context.Terminal.Good($"all {before.Split('\n').Length} objects are unchanged");
    }
}
