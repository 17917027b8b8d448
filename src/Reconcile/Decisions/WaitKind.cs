namespace GitOpsOperator.Reconcile.Decisions;

/// <summary>The kind of event that the operator waits for. Unlike the text of a wait, the kind contains no names or countdowns.</summary>
public enum WaitKind
{
    /// <summary>A pod starts or restarts.</summary>
    PodStart,

    /// <summary>A pod terminates, or the deletion of another object finishes.</summary>
    Deletion,

    /// <summary>A member responds or reports its state.</summary>
    Response,

    /// <summary>A member catches up with its peers or takes over their work.</summary>
    CatchUp,

    /// <summary>The members agree on a leader and a member list, and both stay unchanged for some time.</summary>
    Stability,

    VolumeExpansion,

    /// <summary>A tool pod or a server finishes work on stored data, such as a snapshot, a restore or a migration.</summary>
    DataTask,

    /// <summary>A manifest, a configuration or a certificate reaches the process that uses it.</summary>
    Propagation,

    /// <summary>A safety check or a health check passes.</summary>
    Check,

    /// <summary>The status branch becomes readable.</summary>
    GitAccess,

    /// <summary>Change control permits the next step.</summary>
    Clearance,

    /// <summary>The user takes a step that the manifest has left to them, such as the cutover of an import. Nothing has failed.</summary>
    UserAction,
}
