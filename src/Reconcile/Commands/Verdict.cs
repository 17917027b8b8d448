namespace GitOpsOperator.Reconcile.Commands;

/// <summary>A command's conclusion about a cluster, a repository or a manifest. Later values take precedence over earlier values.</summary>
public enum Verdict
{
    /// <summary>The command checked the item and found no problem.</summary>
    Done,

    /// <summary>The item does not match Git yet, and the operator continues without a new commit.</summary>
    Waiting,

    Changes,

    /// <summary>The cluster's manifest was removed.</summary>
    Unmanaged,

    /// <summary>A validation error, a rule or a missing approval blocks the change.</summary>
    Blocked,

    /// <summary>The command could not read or check the item.</summary>
    Unknown,
}

/// <summary>Derives the exit code of every command from its verdicts.</summary>
public static class ExitCodes
{
    /// <summary>Returns the exit code. A command succeeds only if it checked every requested item and found no problems.</summary>
    public static ExitCode From(params IEnumerable<Verdict> verdicts) =>
        verdicts.DefaultIfEmpty().Max() switch
        {
            Verdict.Done => ExitCode.Success,
            Verdict.Waiting => ExitCode.Progressing,
            Verdict.Changes => ExitCode.Changes,
            Verdict.Unmanaged => ExitCode.Unmanaged,
            Verdict.Blocked => ExitCode.Blocked,
            _ => ExitCode.Error,
        };
}
