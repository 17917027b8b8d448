namespace GitOpsOperator.Reconcile.Decisions;

/// <summary>The desired state of one cluster.</summary>
public interface IDesired
{
    ClusterKey Cluster { get; }

    /// <summary>The last commit that changed the manifest.</summary>
    string Commit { get; }

    /// <summary>The reason why the last accepted spec is used instead of the newest spec. Null if the newest spec is used.</summary>
    Blocker? SpecRejection => null;

    DriftMode Mode => DriftMode.Correct;

    /// <summary>The text that each drift entry shows while the manifest stops all changes. Null at other times.</summary>
    string? PauseReason => null;
}
