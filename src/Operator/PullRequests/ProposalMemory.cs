using GitOpsOperator.Operator.Repositories;
using GitOpsOperator.Specs;
using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Sync.Budgets;

namespace GitOpsOperator.Operator.PullRequests;

/// <summary>
/// Limits how much of a repository's memory budget reviews can use. Pull requests may use half of the memory that the tracked branch leaves
/// free, or a quarter if the author is untrusted. These limits reserve memory for trusted authors and for the branch itself.
/// </summary>
/// <param name="maxReadTime">The CPU time limit for reading one revision.</param>
internal sealed class ProposalMemory(BudgetAccount account, TimeSpan maxReadTime)
{
    private const string What = "The pull request";

    /// <summary>The estimated size of a changed cluster's plan and its section of the comment.</summary>
    private const long BytesPerChange = 4096;

    private readonly BudgetClaim _target = account.Claim();
    private readonly BudgetClaim _proposals = account.Claim();

    /// <summary>Records the total size of the cached proposals, in bytes.</summary>
    public void Count(long bytes) => _proposals.Set(bytes);

    public ReadingMeter BeginTarget(string revision) =>
        new($"The target {revision[..12]}", account)
        {
            Credit = _target.Bytes,
            MaxTime = maxReadTime,
            Admit = state => AdmitTarget(revision, state),
        };

    /// <exception cref="OverBudgetException">The target's manifests exceed the memory budget.</exception>
    private void AdmitTarget(string revision, DesiredState state)
    {
        if (!_target.TryResize(state.Bytes))
        {
            throw ReadingMeter.Refusal($"The target {revision[..12]}", account, _target.Bytes + account.Room);
        }
    }

    public ReadingMeter BeginHead() => new(What, account) { MaxBytes = account.Room / 2, MaxTime = maxReadTime / 4 };

    /// <summary>Returns the proposal with its estimated size, if it fits in the budget together with the cached proposals.</summary>
    /// <param name="proposal">The proposal, whose <c>Bytes</c> so far covers only the changed files.</param>
    /// <exception cref="OverBudgetException">The proposal exceeds the memory budget.</exception>
    public Proposal Admit(Proposal proposal, bool isTrusted)
    {
        var bytes = proposal.Bytes + proposal.Changes.Sum(Estimate) + proposal.Findings.Sum(MemoryEstimate.ForFinding);
        var room = Math.Max(0, ((_proposals.Bytes + account.Room) / (isTrusted ? 2 : 4)) - _proposals.Bytes);
        return bytes <= room ? proposal with { Bytes = bytes } : throw ReadingMeter.Refusal(What, account, room);
    }

    /// <summary>
    /// Estimates the size of a change. A changed field is stored twice, in the diff and in the manifest. Unchanged fields are shared with
    /// the target's manifest, and each selected resource costs only one reference.
    /// </summary>
    private static long Estimate(ProposedChange change) =>
        BytesPerChange
        + (2 * MemoryEstimate.ForPaths(change.Fields.Select(field => field.Path)))
        + ((change.Document?.PartFiles.Count() ?? 0L) * IntPtr.Size);
}
