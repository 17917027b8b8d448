using GitOpsOperator.Reconcile.Approvals;
using GitOpsOperator.Reconcile.Deciding;

namespace GitOpsOperator.Reconcile.Restarts;

/// <summary>A step's effect on a pod: the step deletes the pod, or changes the template of its successor.</summary>
/// <param name="SpecHash">Identifies the desired pod settings. The hash must be the same for all pods of the cluster.</param>
public sealed record PodReplacement(ClusterKey Cluster, string PodName, NewPod Next, string SpecHash, ImmutableArray<string> Approvals)
{
    /// <summary>True if clients have no service until the new pod runs. Only such a replacement needs a trial pod.</summary>
    public required bool IsLastServing { get; init; }

    /// <summary>True if the pod is already down. A repair is checked only if its template has already failed a check.</summary>
    public bool IsRepair { get; init; }

    /// <summary>The command that prints the server's version. Needed only if the container starts the server through a script.</summary>
    public IReadOnlyList<string>? VersionCommand { get; init; }

    public ConfigurationTest? Test { get; init; }

    /// <summary>Users commit this digest, so its inputs must never change.</summary>
    public string Approval => ContentDigest.Compute(["unchecked restart", $"{Cluster}", SpecHash]);

    public bool IsApproved => Approvals.Contains(Approval);
}

/// <summary>Commands that validate the mounted configuration files with the server's new image.</summary>
/// <param name="Tool">The name and version of the program, for messages.</param>
/// <param name="FilesDigest">Identifies the files, so that the test runs again when they change.</param>
public sealed record ConfigurationTest(
    string Tool,
    ImmutableArray<string[]> Commands,
    string FilesDigest,
    BlockerRule Rule,
    Func<string, string> MaskSecrets
);
