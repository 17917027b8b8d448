using GitOpsOperator.Reconcile.Decisions.Approvals;

namespace GitOpsOperator.Operator.Rollouts;

/// <summary>The result of running an edit on the cluster whose manifest it changes.</summary>
internal enum EditResult
{
    Untested,

    /// <summary>The cluster has run the new value through its wave's soak time.</summary>
    Passed,

    /// <summary>The cluster failed with the new value. The result outlasts a revert, suspension or removal of that cluster.</summary>
    Failed,
}

/// <summary>A new value for one field of one manifest. The field and the value are digests.</summary>
internal readonly record struct FieldEdit(string Field, string Value, EditResult Result = EditResult.Untested)
{
    /// <summary>The field of an edit that stands for too many edits to store. Its value is the digest of the whole spec.</summary>
    public const string EntireSpec = "*";

    /// <summary>Stands for the edits of an invalid manifest until the manifest is corrected.</summary>
    public static readonly FieldEdit Unreadable = new("?", "unreadable");

    /// <summary>Replaces <see cref="Unreadable"/> if the corrected manifest does not contain the change. No cluster can pass it.</summary>
    public static readonly FieldEdit Withdrawn = new("?", "withdrawn");

    /// <summary>The previous value of a list, if the cluster does not run that value. Returning to it undoes the edit.</summary>
    public string? Replaces { get; init; }

    public bool IsEntireSpec => Field == EntireSpec;

    public bool IsSameAs(FieldEdit other) => Field == other.Field && Value == other.Value;
}

/// <summary>The part of a change that applies to one cluster.</summary>
/// <param name="Wave">The index of the cluster's wave. It is stored because the cluster's manifest may be removed from Git.</param>
/// <param name="Commits">The abbreviated commits that made the edits.</param>
internal sealed record ChangePart(int Wave, ImmutableArray<string> Commits, ImmutableArray<FieldEdit> Edits)
{
    public bool IsUnreadable => Edits.Contains(FieldEdit.Unreadable);

    public bool HasPassed => Edits.All(edit => edit.Result == EditResult.Passed);
}

internal readonly record struct ClusterPart(ClusterKey Cluster, ChangePart Part);

/// <summary>The edits that one commit made, and their results so far. Commits that arrive in the same poll form one change.</summary>
/// <param name="Id">A digest of the previous revision and the edits. A review can therefore compute it before the merge.</param>
/// <remarks>Tests that a later edit of a list inherits form a separate change with the same ID, so one approval covers both.</remarks>
internal sealed record RolloutChange(string Id, ImmutableSortedDictionary<ClusterKey, ChangePart> Parts)
{
    /// <summary>Returns the digest that lets this change proceed without the results of a wave.</summary>
    public string ComputeApproval(Wave wave) => ContentDigest.Compute(["skip wave", wave.Name, Id]);
}
