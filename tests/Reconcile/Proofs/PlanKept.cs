namespace GitOpsOperator.Reconcile.Tests.Proofs;

/// <summary>
/// Checks whether operators did what their plans said. The steps that a plan lists when a change begins are the steps that are then
/// decided, in that order, until the cluster has converged, and so is its bookkeeping, in any order. From then on its plan is empty.
/// </summary>
internal sealed class PlanKept
{
    private readonly List<string> _broken = [];

    /// <param name="passes">Of any clusters, in the order in which they were made.</param>
    public PlanKept(IEnumerable<PlannedPass> passes)
    {
        foreach (var change in passes.GroupBy(pass => pass.Cluster).SelectMany(Changes))
        {
            Compare(change);
        }
    }

    /// <summary>How many plans were carried out to their end as they were shown.</summary>
    public int Kept { get; private set; }

    /// <summary>Each plan that was not kept, with what was done instead.</summary>
    public IReadOnlyList<string> Broken => _broken;

    /// <summary>A change ends when the cluster has converged, or when another one begins.</summary>
    private static IEnumerable<List<PlannedPass>> Changes(IEnumerable<PlannedPass> passes)
    {
        var change = new List<PlannedPass>();
        foreach (var pass in passes)
        {
            if (change.Count > 0 && (change[^1].HasConverged || change[^1].Change != pass.Change))
            {
                yield return change;
                change = [];
            }

            change.Add(pass);
        }

        if (change.Count > 0)
        {
            yield return change;
        }
    }

    private void Compare(List<PlannedPass> change)
    {
        var foreseen = change.TakeWhile(pass => !pass.IsUnforeseen).ToList();
        if (foreseen is not [{ Plan: { } plan }, ..])
        {
            return;
        }

        List<DecidedStep> planned = [.. plan()];
        List<DecidedStep> done = [.. foreseen.Select(pass => pass.Step).OfType<DecidedStep>()];
        var listed = Listed(planned);
        var listedDone = Listed(done);
        var counted = Counted(planned);
        var countedDone = Counted(done);

        // What another change has overtaken, or the end of the recording, is done as far as it got.
        var isOver = foreseen[^1].HasConverged;
        var missing = isOver ? counted.Except(countedDone).ToList() : [];
        var surplus = Counted(done.Where(step => !step.IsOptional)).Except(counted).ToList();
        if ((isOver ? listed : listed.Take(listedDone.Count)).SequenceEqual(listedDone) && missing.Count + surplus.Count == 0)
        {
            Kept += isOver && planned.Count > 0 ? 1 : 0;
            return;
        }

        _broken.Add(
            $"""
            {foreseen[0].Cluster}, {foreseen[0].At:O} to {foreseen[^1].At:O}
            planned:
              {string.Join("\n  ", listed.Concat(missing))}
            done:
              {string.Join("\n  ", listedDone.Concat(surplus))}
            """
        );
    }

    /// <summary>In order. A step that is not done yet is decided on again, and counts once.</summary>
    private static List<string> Listed(IEnumerable<DecidedStep> steps)
    {
        var listed = new List<string>();
        foreach (var step in steps.Where(step => !step.IsBookkeeping && step.Sentence != listed.LastOrDefault()))
        {
            listed.Add(step.Sentence);
        }

        return listed;
    }

    private static List<string> Counted(IEnumerable<DecidedStep> steps) =>
        [.. steps.Where(step => step.IsBookkeeping).Select(step => step.Sentence).Distinct()];
}
