using System.CommandLine;
using GitOpsOperator.Operator.Commands.Coloring;
using GitOpsOperator.Operator.Outputs.Reports;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Reporting;

namespace GitOpsOperator.Operator.Commands.Running;

/// <summary>Implements <c>wait</c>, which blocks until a cluster matches its manifest in Git.</summary>
internal static class WaitCommand
{
    /// <summary>How long to wait for the first response from an operator that may still be starting.</summary>
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromMinutes(1);

    public static Command Create()
    {
        var options = new OperatorOptions();
        var cluster = new ClusterArgument(otherwise: null);
        var revision = new Option<string?>("--revision")
        {
            Description = "Also wait until the operator has synced this commit or a descendant. Specify at least 7 characters of the hash",
        };
        revision.Validators.Add(result =>
        {
            if (result.GetValueOrDefault<string?>() is { } commit && (commit.Length is < 7 or > 64 || !commit.All(char.IsAsciiHexDigit)))
            {
                result.AddError($"--revision: invalid commit hash '{commit}'. Use at least 7 hex digits from git rev-parse HEAD");
            }
        });
        var timeout = TimeoutOption.Create(TimeSpan.FromMinutes(10));
        var command = new OperatorCommand(
            "wait",
            """
            Wait until the running operator reports that a cluster matches Git, and show the progress.

            If the cluster is blocked, the command keeps waiting, because most blockers are temporary. The command exits
            immediately if a new commit is required. A commit is required if a manifest or rule has an error, an
            approval is missing, or the cluster is suspended.
            """,
            OperatorCommand.Exit(ExitCode.Success, "the cluster has converged"),
            OperatorCommand.Exit(ExitCode.Progressing, "the cluster was still progressing at the timeout"),
            OperatorCommand.Exit(ExitCode.Blocked, "the cluster needs a new commit or was still blocked at the timeout")
        )
        {
            revision,
            timeout,
        };
        ColorOption.AddTo(command);
        cluster.AddTo(command);
        options.AddTo(command);
        command.SetAction(
            async (parsed, terminal, cancellationToken) =>
            {
                using var running = options.FindAll(parsed);
                var named = cluster.Read(parsed);
                var shard = await running.FindAsync(named.Cluster!.Value, cancellationToken);
                return await RunAsync(shard, named, parsed.GetValue(revision), parsed.GetValue(timeout), terminal, cancellationToken);
            }
        );
        return command;
    }

    private static async Task<ExitCode> RunAsync(
        OperatorClient running,
        ClusterSelection cluster,
        string? revision,
        TimeSpan timeout,
        Terminal terminal,
        CancellationToken cancellationToken
    )
    {
        var line = ProgressLine.OnConsole();
        var progress = WaitProgress.Unanswered;
        (string Text, long At)? lastAnswer = null;
        try
        {
            // Do not fail immediately if the cluster is unknown or the operator does not respond. The cluster may be in a commit that was
            // just pushed, and the operator may still be starting.
            var first = await ReadCertainAsync();
            var began = TimeProvider.System.GetTimestamp();
            var needsPoll = revision is null || WaitProgress.IsPast(first, revision);
            if (!needsPoll || await PollAsync())
            {
                var left = timeout - TimeProvider.System.GetElapsedTime(began);
                await running.WaitAsync(Judge, left > TimeSpan.Zero ? left : TimeSpan.Zero, cancellationToken, revision);
            }
        }
        catch (OperatorUnresponsiveException silent) when (lastAnswer is { } last)
        {
            var age = AgeText.Format(TimeProvider.System.GetElapsedTime(last.At));
            throw new OperatorUnresponsiveException($"{silent.Message.TrimEnd('.')}. Last reported status ({age} ago): {last.Text}");
        }
        finally
        {
            line.End();
        }

        var text = terminal.Colors.Write(progress.Text, ColoredText.ColorOf(progress.Verdict));
        terminal.Print($"{text} ({(progress.IsFinal ? "after" : "timed out after")} {line.Elapsed})");
        terminal.Print([.. progress.LeftOut.Select(fault => $"  {fault}"), progress.Remediation]);
        return progress.Code;

        // Force a poll, because the user may have pushed just after the operator last read the repository.
        async Task<bool> PollAsync()
        {
            progress = WaitProgress.Polling(cluster.Cluster!.Value);
            if (!await running.WaitForPollAsync(timeout, () => line.Show(progress.Text), cancellationToken))
            {
                return false;
            }

            if (revision is null)
            {
                _ = cluster.Select(await ReadCertainAsync());
            }

            return true;
        }

        WaitProgress Note(OperatorStatusDto status)
        {
            var answer = WaitProgress.FromStatus(status, cluster.Cluster!.Value, revision);
            lastAnswer = (answer.Text, TimeProvider.System.GetTimestamp());
            return answer;
        }

        bool Judge(OperatorStatusDto status)
        {
            progress = Note(status);
            if (!progress.IsFinal)
            {
                line.Show(progress.Text);
            }

            return progress.IsFinal;
        }

        async Task<OperatorStatusDto> ReadCertainAsync()
        {
            var limit = timeout < ResponseTimeout ? timeout : ResponseTimeout;
            return (
                await running.WaitAsync(IsCertain, limit, cancellationToken, revision, () => line.Show(WaitProgress.Unanswered.Text))
            ).Status;
        }

        bool IsCertain(OperatorStatusDto status)
        {
            Note(status);
            return revision is not null || WaitProgress.IsCertain(status, cluster.Cluster!.Value);
        }
    }
}
