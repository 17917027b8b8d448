namespace GitOpsOperator.TestKit.ModelChecks;

/// <summary>
/// Checks that operators followed their plans. The operator must run the steps that were planned at the start of a change, in the planned
/// order, until the cluster converges. Bookkeeping steps may run in any order. After convergence, the plan must be empty. The verdict
/// of each plan must also match the outcome (see <see cref="RecordedVerdicts"/>).
/// </summary>
internal sealed class PlanAdherenceChecker
{
    private readonly List<string> _broken = [];

    /// <param name="passes">The reconcile passes of any number of clusters, in chronological order.</param>
    public PlanAdherenceChecker(IEnumerable<PlannedPass> passes)
    {
        foreach (var cluster in passes.GroupBy(pass => pass.Cluster))
        {
            foreach (var change in Changes(cluster))
            {
                Compare(change);
            }

            _broken.AddRange(RecordedVerdicts.FindContradictions(cluster));
        }
    }

    /// <summary>The number of plans that were completed exactly as shown.</summary>
    public int Kept { get; private set; }

    /// <summary>A description of each violated plan, including the steps that ran instead.</summary>
    public IReadOnlyList<string> Broken => _broken;

    /// <summary>Splits the passes into changes. A change ends when the cluster converges or another change begins.</summary>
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

        // If another change or the end of the recording interrupted the plan, compare only the steps that ran.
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

    /// <summary>Returns the steps in order, without bookkeeping. Consecutive retries of an unfinished step count as one step.</summary>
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
