using GitOpsOperator.Demo.Environments;

namespace GitOpsOperator.Demo;

/// <summary>
/// The shared context of the sandbox demo's steps. It provides the environment and compares plans with the executed steps.
/// </summary>
/// <param name="isBrief">True to shorten the output so that a user can read it while the demo runs.</param>
internal sealed class DemoContext(Terminal terminal, SandboxEnvironment environment, DesiredStateClone clone, bool isBrief)
    : GitContext(terminal, clone)
{
    private readonly KubernetesEvents _events = new(environment.KubectlAsync);
    private PlannedChange? _planned;

    public SandboxEnvironment Environment => environment;

    /// <summary>The server that hosts the repository, or null if the sandbox hosts it.</summary>
    public LocalGitea? Gitea { get; init; }

    public bool IsBrief => isBrief;

    /// <summary>True if the operator has executed exactly the planned steps for every change so far.</summary>
    public bool IsAsPlanned { get; private set; } = true;

    /// <summary>The reason why a step did not run. The demo continues, but does not end as a success.</summary>
    public string? SkipReason { get; private set; }

    public void Skip(string reason)
    {
        SkipReason = reason;
        Terminal.Bad($"Skipped, because {reason}.");
    }

    public async Task ResizeAsync(int from, int to, CancellationToken cancellationToken)
    {
        var commit = await CommitSizeAsync(from, to, cancellationToken);
        await ConvergedAsync(commit, to, cancellationToken);
        await AsPlannedAsync(cancellationToken);
    }

    /// <summary>Changes the cluster size with a commit on main, and returns the commit ID.</summary>
    public async Task<string> CommitSizeAsync(int from, int to, CancellationToken cancellationToken)
    {
        await WriteSizeAsync(from, to, cancellationToken);
        await ShowPlanAsync(cancellationToken);
        return await PushSizeAsync(from, to, cancellationToken);
    }

    public async Task ShowPlanAsync(CancellationToken cancellationToken) =>
        await ShowPlanAsync([Clone.Folder], "$ gitops-operator plan", cancellationToken);

    /// <summary>Shows the plan of a folder of the clone, such as <c>clusters/monitoring</c>.</summary>
    public Task ShowPlanAsync(string folder, CancellationToken cancellationToken) =>
        ShowPlanAsync([Path.Combine(Clone.Folder, folder)], $"$ gitops-operator plan {folder}", cancellationToken);

    /// <summary>Shows the plan of a pushed branch, and returns the plan as JSON.</summary>
    public Task<string> ShowBranchPlanAsync(string branch, CancellationToken cancellationToken)
    {
        Terminal.Print($"Pushed branch {branch}. On a pull request, the operator would post this plan as a comment:");
        string[] arguments = ["--revision", $"refs/heads/{branch}"];
        return ShowPlanAsync(arguments, $"$ gitops-operator plan {string.Join(' ', arguments)}", cancellationToken);
    }

    /// <summary>Shows the plan of a branch that is never merged, so the previous plan remains the one that the operator follows.</summary>
    public async Task<string> ShowRejectedPlanAsync(string branch, CancellationToken cancellationToken)
    {
        var mergedChange = _planned;
        var json = await ShowBranchPlanAsync(branch, cancellationToken);
        _planned = mergedChange;
        return json;
    }

    /// <param name="arguments">The arguments that select the folder or revision to plan.</param>
    /// <param name="displayText">The command line to display, as a user would type it.</param>
    private async Task<string> ShowPlanAsync(IReadOnlyList<string> arguments, string displayText, CancellationToken cancellationToken)
    {
        Terminal.Print(displayText);
        var jsonFile = $"{Clone.Folder}-plan.json";
        var plan = await environment.PlanAsync([.. arguments, "--json-file", jsonFile], cancellationToken);
        if (plan.ExitCode is 2)
        {
            throw new DemoFailedException($"`plan` failed: {plan.Error}{plan.Output}");
        }

        Terminal.Quote(plan.Output);
        var json = await System.IO.File.ReadAllTextAsync(jsonFile, cancellationToken);
        _planned = await PlannedChange.ReadAsync(json, _events, cancellationToken);
        return json;
    }

    /// <summary>Waits until the operator has executed a step of the most recently shown plan.</summary>
    /// <param name="kind">The kind of the step in plans and Events, such as <c>AddLearner</c>.</param>
    public Task UntilDoneAsync(string kind, CancellationToken cancellationToken) =>
        Planned.UntilDoneAsync(kind, StepDeadline, cancellationToken);

    /// <summary>Compares the plan that was shown last with the steps that were carried out since, and shows the result.</summary>
    public async Task AsPlannedAsync(CancellationToken cancellationToken, string? onlyCluster = null)
    {
        var differences = await Planned.CompareAsync(StepDeadline, cancellationToken, onlyCluster);
        if (differences.Count > 0)
        {
            IsAsPlanned = false;
            Terminal.Bad($"the executed steps differ from the plan\n{string.Join('\n', differences)}");
            return;
        }

        Terminal.Good($"the operator followed the plan{(onlyCluster is null ? "" : $" for {onlyCluster}")} ({Planned.InWords})");
    }

    private PlannedChange Planned => _planned ?? throw new InvalidOperationException("No plan has been shown yet");
}
