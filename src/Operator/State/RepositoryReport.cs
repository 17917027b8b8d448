using System.Collections.Immutable;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.State;

/// <summary>What is to be said of a repository as a whole.</summary>
/// <param name="Error">Why it cannot be followed now; null while it can.</param>
/// <param name="Findings">Everything found wrong in its documents at <paramref name="Revision"/>.</param>
public sealed record RepositoryReport(string Repository, string? Revision, string? Error, ImmutableArray<Finding> Findings)
{
    /// <summary>The limit for bulk changes gives each held cluster the same finding.</summary>
    private const string RepeatedRule = "too-many-clusters-changed";

    /// <summary>The findings to list for the whole repository, without repetitions.</summary>
    public IEnumerable<Finding> ListedFindings =>
        Findings
            .Index()
            .DistinctBy(entry => entry.Item.Rule == RepeatedRule ? (-1, entry.Item.Message) : (entry.Index, ""))
            .Select(entry => entry.Item);

    /// <summary>The rollout of <see cref="Revision"/> in waves; null where none is under way.</summary>
    public RolloutReport? Rollout { get; init; }

    /// <summary>True if every YAML file is read as it is, without Kustomize.</summary>
    public bool IsReadPlain { get; init; }
}
