using GitOpsOperator.Operator.Repositories;
using GitOpsOperator.Specs;
using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Sync.Budgets;

namespace GitOpsOperator.Operator.PullRequests;

/// <summary>
/// The memory that reviews take of their repository's account. Pull requests have half of what the followed branch leaves, and those of
/// authors who are not trusted a quarter: strangers leave room for the team's reviews, and reviews for the branch.
/// </summary>
/// <param name="maxReadTime">Processor time to read one revision.</param>
internal sealed class ProposalMemory(BudgetAccount account, TimeSpan maxReadTime)
{
    private const string What = "The pull request";

    /// <summary>A changed cluster's plan and its part of the comment.</summary>
    private const long BytesPerChange = 4096;

    private readonly BudgetClaim _target = account.Claim();
    private readonly BudgetClaim _proposals = account.Claim();

    /// <summary>Records the bytes of all proposals that are kept.</summary>
    public void Count(long bytes) => _proposals.Set(bytes);

    public ReadingMeter BeginTarget(string revision) =>
        new($"The target {revision[..12]}", account)
        {
            Credit = _target.Bytes,
            MaxTime = maxReadTime,
            Admit = state => AdmitTarget(revision, state),
        };

    /// <exception cref="OverBudgetException">There is no room for its documents.</exception>
    private void AdmitTarget(string revision, DesiredState state)
    {
        if (!_target.TryResize(state.Bytes))
        {
            throw ReadingMeter.Refusal($"The target {revision[..12]}", account, _target.Bytes + account.Room);
        }
    }

    public ReadingMeter BeginHead() => new(What, account) { MaxBytes = account.Room / 2, MaxTime = maxReadTime / 4 };

    /// <summary>Returns the proposal with its size, if there is room to keep it beside the others.</summary>
    /// <param name="proposal">Its bytes are those of the files that it changes.</param>
    /// <exception cref="OverBudgetException">There is no room.</exception>
    public Proposal Admit(Proposal proposal, bool isTrusted)
    {
        var bytes = proposal.Bytes + proposal.Changes.Sum(Estimate) + proposal.Findings.Sum(MemoryEstimate.ForFinding);
        var room = Math.Max(0, ((_proposals.Bytes + account.Room) / (isTrusted ? 2 : 4)) - _proposals.Bytes);
        return bytes <= room ? proposal with { Bytes = bytes } : throw ReadingMeter.Refusal(What, account, room);
    }

    /// <summary>
    /// A changed field is kept twice, in the difference and in the document. The other fields are shared with the target's document, and
    /// of each part there is only a reference.
    /// </summary>
    private static long Estimate(ProposedChange change) =>
        BytesPerChange
        + (2 * MemoryEstimate.ForPaths(change.Fields.Select(field => field.Path)))
        + ((change.Document?.PartFiles.Count() ?? 0L) * IntPtr.Size);
}
