namespace GitOpsOperator.Reconcile.Reporting;

public enum ClusterPhase
{
    /// <summary>The live state is as desired.</summary>
    Converged,

    /// <summary>A step is being executed or waited for.</summary>
    Progressing,

    /// <summary>Something outside has to change before the next safe step.</summary>
    Blocked,

    /// <summary>A rule forbids the desired state.</summary>
    Refused,

    /// <summary>The document says that nothing may be changed.</summary>
    Suspended,

    /// <summary>The document was removed from git. The cluster keeps running unchanged until the document comes back.</summary>
    Orphaned,
}
