using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;
using GitOpsOperator.Demo.Environments;
using GitOpsOperator.Demo.Steps;

namespace GitOpsOperator.Demo;

/// <summary>Implements <c>make demo</c>. Each step makes a commit or injects a failure, and then checks the result.</summary>
public static partial class LocalDemo
{
    /// <summary>The file on the status branch that summarizes all clusters.</summary>
    private const string Overview = "status/README.md";

    /// <summary>The address of the operator's web UI inside the sandbox's network.</summary>
    private static readonly IPEndPoint PageInside = new(IPAddress.Loopback, 8080);

    /// <summary>A short grace period keeps the demo fast. It is safe because the failed member in this demo never recovers.</summary>
    private static readonly TimeSpan ShortGrace = TimeSpan.FromSeconds(10);

    private static readonly string[] Domains = ["etcd/", "prometheus/", "alertmanager/"];

    /// <summary>The main steps, which take about two minutes.</summary>
    private static readonly (string Title, Func<DemoContext, CancellationToken, Task> RunAsync)[] Main =
    [
        ("An etcd cluster of three members, from a commit", BeginAsync),
        ("A pull request with its plan, size: 5, and the merge", (context, token) => PullRequestStep.RunAsync(context, 3, 5, token)),
        ("A member is killed and its volume wiped: it is replaced", FailureSteps.MemberWipedAsync),
        ("What git says of all this", EndAsync),
    ];

    private static readonly (string Title, Func<DemoContext, CancellationToken, Task> RunAsync)[] All =
    [
        ("An etcd cluster of three members, declared in git", BeginAsync),
        ("size: 5: learners join one at a time and are promoted", (context, token) => context.ResizeAsync(3, 5, token)),
        (
            "A pull request, size: 3: the reviewer reads the plan; the leader moves away first, members leave one by one",
            (context, token) => PullRequestStep.RunAsync(context, 5, 3, token)
        ),
        ("A member is killed and its volume wiped", FailureSteps.MemberWipedAsync),
        ("size: 0 is refused, and nothing is touched", InvalidDocumentStep.RunAsync),
        ("Somebody scales a member to nothing by hand", ManualEditStep.RunAsync),
        ("The operator is killed in the middle of a scale-up", FailureSteps.OperatorKilledAsync),
        ("A Prometheus finds the members by itself, and a rule joins by a commit", PrometheusSteps.RunAsync),
        ("A rule written in haste is refused, alone", PrometheusSteps.BadRuleAsync),
        ("An alert reaches its receiver once, though every Alertmanager is restarted", AlertmanagerSteps.RunAsync),
        ("What git says of all this", EndAsync),
    ];

    /// <returns>0 if every step succeeded, every change matched its plan and no acknowledged write was lost. Otherwise, 1.</returns>
    public static async Task<int> RunAsync(DemoOptions options, TextWriter output, CancellationToken cancellationToken)
    {
        var terminal = new Terminal(output, colour: !Console.IsOutputRedirected);
        var clock = Stopwatch.StartNew();
        try
        {
            await using var environment = await SandboxEnvironment.StartAsync(
                options.Environment with
                {
                    Listen = $"{PageInside}",
                    Grace = options.All ? options.Environment.Grace : ShortGrace,
                },
                line => Repeat(terminal, line, isBrief: !options.All),
                cancellationToken
            );
            var clone = await DesiredStateClone.CreateAsync(
                Path.Combine(options.Environment.Folder, "clone"),
                environment.Git,
                environment.Repository,
                options.Example,
                DemoContext.StatusBranch,
                cancellationToken
            );
            await clone.UseEtcdAsync(environment.EtcdReleases[^1], cancellationToken);
            var context = new DemoContext(terminal, environment, clone, isBrief: !options.All);
            var page = environment.ShowPage(PageInside);
            terminal.Say($"The operator's page, from the first step on: {page}");
            terminal.Say(
                options.All
                    ? "Twelve steps, some six minutes."
                    : "Four steps, some two minutes; `make demo ALL=1` shows twelve, and `make demo KEEP=1` leaves all running."
            );
            terminal.Say(
                $"A git server at {environment.Git}, a cluster on this machine, and an operator that reads the one and keeps the other."
            );
            var steps = options.All ? All : Main;
            foreach (var (index, step) in steps.Index())
            {
                terminal.Step(index + 1, step.Title);
                await step.RunAsync(context, cancellationToken);
            }

            var nothingLost = await VerifyAsync(context, cancellationToken);
            if (options.All)
            {
                terminal.Step(steps.Length + 1, "A disaster: all members but one lose their data");
                await DisasterStep.RunAsync(context, cancellationToken);
                nothingLost &= await VerifyAsync(context, cancellationToken);
            }

            if (options.Keep)
            {
                await KeepAsync(options, context, page, cancellationToken);
            }

            terminal.Say(string.Create(CultureInfo.InvariantCulture, $"\nDone in {clock.Elapsed.TotalSeconds:F0} s."));
            return nothingLost && context.IsAsPlanned ? 0 : 1;
        }
        catch (DemoFailedException failure)
        {
            terminal.Bad(failure.Message);
            terminal.Say($"The logs are in {options.Environment.Folder}.");
            return 1;
        }
    }

    // Shows only the operator's output about clusters. The full output is in the operator's log.
    private static void Repeat(Terminal terminal, string line, bool isBrief)
    {
        if (isBrief && !MainSteps().IsMatch(line))
        {
            return;
        }

        var at = Domains.Select(domain => line.IndexOf(domain, StringComparison.Ordinal)).FirstOrDefault(found => found >= 0, -1);
        if (at >= 0)
        {
            terminal.Quote(line[at..]);
        }
    }

    /// <summary>Matches the log lines of the major steps that a plan lists, and of convergence.</summary>
    [GeneratedRegex(": (add member|promote|remove member|start .+ as the seed of|converged at) ?")]
    private static partial Regex MainSteps();

    private static async Task BeginAsync(DemoContext context, CancellationToken cancellationToken)
    {
        var commit = await context.Clone.PushAsync("Add etcd cluster orders", cancellationToken);
        var document = await File.ReadAllLinesAsync(Path.Combine(context.Clone.Folder, DemoContext.File), cancellationToken);
        context.Terminal.Quote(string.Join('\n', document.Where(line => !context.IsBrief || !line.TrimStart().StartsWith('#'))));
        await context.ShowPlanAsync(cancellationToken);
        context.Environment.StartOperator();
        await context.ConvergedAsync(commit, 3, cancellationToken);
        await context.AsPlannedAsync(cancellationToken);
        await context.Environment.TakeCertificatesAsync(cancellationToken);
        await context.Environment.StartWriterAsync(cancellationToken);
        context.Terminal.Say("From now on a client writes through the Service orders-client and reads back what it wrote.");
    }

    private static async Task EndAsync(DemoContext context, CancellationToken cancellationToken)
    {
        if (context.IsBrief)
        {
            context.Terminal.Say($"{Overview}, on the branch {DemoContext.StatusBranch}:");
            context.Terminal.Quote(
                await context.FileUntilAsync(
                    Overview,
                    "five members",
                    text => text.Contains("5/5 healthy", StringComparison.Ordinal),
                    cancellationToken
                )
            );
            return;
        }

        context.Terminal.Quote(await context.Clone.StatusLogAsync(cancellationToken));
        context.Terminal.Say($"\n{DemoContext.StatusPath}:");
        context.Terminal.Quote(await context.FileUntilAsync(DemoContext.StatusPath, "the cluster", _ => true, cancellationToken));
    }

    /// <summary>Returns whether the cluster has every write that was acknowledged so far.</summary>
    private static async Task<bool> VerifyAsync(DemoContext context, CancellationToken cancellationToken)
    {
        var (nothingLost, result) = await context.Environment.VerifyAsync(cancellationToken);
        context.Terminal.Say("");
        (nothingLost ? (Action<string>)context.Terminal.Good : context.Terminal.Bad)(result);
        return nothingLost;
    }

    private static async Task KeepAsync(DemoOptions options, DemoContext context, Uri page, CancellationToken cancellationToken)
    {
        var folder = Path.Combine(options.Environment.Folder, "sandbox");
        context.Terminal.Say(
            $"""

            All is left running until you press Ctrl-C.
              the operator's page: {page}
              git clone {context.Environment.Git}
              kubectl --kubeconfig {folder}/kubeconfig get pods
              kubectl --kubeconfig {folder}/kubeconfig exec orders-0-0 -- etcdctl member list -w table
            """
        );
        await Task.Delay(Timeout.Infinite, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
