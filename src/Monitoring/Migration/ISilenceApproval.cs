namespace GitOpsOperator.Monitoring.Migration;

/// <summary>Predicts whether a takeover loses silences, so that the converted manifest can include the approval.</summary>
public interface ISilenceApproval
{
    /// <summary>Returns whether the takeover loses silences, based only on the manifest.</summary>
    bool LosesSilences(ClusterManifest manifest);

    /// <summary>Returns the digest that approves the loss, or null if the running StatefulSet keeps its silences or is missing.</summary>
    Task<string?> ComputeDigestAsync(ClusterManifest manifest, IKubernetes client, CancellationToken cancellationToken);
}
