using GitOpsOperator.Operator.Repositories;
using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Sync.Budgets;

namespace GitOpsOperator.Operator.PullRequests.Changes;

/// <summary>
/// Limits the share of a repository's memory budget that pull request reviews can use. The tracked branch is counted first, and pull
/// requests may use half of the remaining memory. Pull requests from untrusted authors may use only a quarter of the remaining memory.
/// These limits reserve memory for trusted authors and for the tracked branch.
/// </summary>
/// <param name="maxReadTime">The CPU time limit for reading one revision.</param>
internal sealed class ProposalMemory(BudgetAccount account, TimeSpan maxReadTime)
{
    private const string Subject = "The pull request";

    /// <summary>
    /// The estimated number of bytes for one changed cluster. The estimate covers the cluster's plan and its section of the pull request
    /// comment.
    /// </summary>
    private const long BytesPerChange = 4096;

    private readonly BudgetClaim _targetClaim = account.CreateClaim();
    private readonly BudgetClaim _proposalsClaim = account.CreateClaim();

    public void SetCachedBytes(long bytes) => _proposalsClaim.Set(bytes);

    public ReadingMeter CreateTargetMeter(string revision) =>
        new($"Target revision {revision[..12]}", account)
        {
            CreditBytes = _targetClaim.Bytes,
            MaxTime = maxReadTime,
            ReserveMemory = state => ReserveTargetMemory(revision, state),
        };

    /// <exception cref="OverBudgetException">The target branch's manifests exceed the memory budget.</exception>
    private void ReserveTargetMemory(string revision, DesiredState desiredState)
    {
        if (!_targetClaim.TryResize(desiredState.Bytes))
        {
            throw ReadingMeter.CreateOverBudgetError(
                $"Target revision {revision[..12]}",
                account,
                _targetClaim.Bytes + account.AvailableBytes
            );
        }
    }

    public ReadingMeter CreateHeadMeter() => new(Subject, account) { MaxBytes = account.AvailableBytes / 2, MaxTime = maxReadTime / 4 };

    /// <param name="proposal">The changes to check. On input, <c>Bytes</c> covers only the changed files.</param>
    /// <exception cref="OverBudgetException">The proposal exceeds the memory budget.</exception>
    public Proposal MeasureAndEnforceBudget(Proposal proposal, bool isTrusted)
    {
        var bytes = proposal.Bytes + proposal.Changes.Sum(EstimateBytes) + proposal.Findings.Sum(MemoryEstimate.MeasureFinding);
        bytes += proposal.Prerequisites.Sum(EstimatePrerequisiteBytes);
        var remainingBytes = _proposalsClaim.Bytes + account.AvailableBytes;
        var allowedBytes = isTrusted ? remainingBytes / 2 : remainingBytes / 4;
        var freeBytes = Math.Max(0, allowedBytes - _proposalsClaim.Bytes);
        if (bytes > freeBytes)
        {
            throw ReadingMeter.CreateOverBudgetError(Subject, account, freeBytes);
        }

        return proposal with
        {
            Bytes = bytes,
        };
    }

    private static long EstimatePrerequisiteBytes(Prerequisite item)
    {
        const long BytesPerObject = 512;
        var dataLength = item.Data?.Sum(entry => entry.Key.Length + (entry.Value?.Length ?? 0L)) ?? 0;
        return BytesPerObject + (sizeof(char) * (item.Json.Length + dataLength));
    }

    /// <summary>
    /// Estimates the memory use of one cluster's change. A changed field is stored twice, in the diff and in the manifest. Unchanged fields
    /// are shared with the target branch's manifest. Each selected resource, such as a monitor, costs only one reference.
    /// </summary>
    private static long EstimateBytes(ProposedChange change)
    {
        const int CopiesPerField = 2;
        var fieldBytes = CopiesPerField * MemoryEstimate.MeasurePaths(change.Fields.Select(field => field.Path));
        var resourceCount = change.Manifest?.ResourceFiles.Count() ?? 0L;
        return BytesPerChange + fieldBytes + (resourceCount * IntPtr.Size);
    }
}
