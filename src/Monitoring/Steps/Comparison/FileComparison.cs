namespace GitOpsOperator.Monitoring.Steps.Comparison;

/// <summary>Compares the configuration that is rendered from Git with the configuration that is stored in Kubernetes.</summary>
public abstract class FileComparison
{
    public abstract FileVariants Variants { get; }

    /// <summary>The reason why the manifests in Git cannot be applied, and the remediation. Null if there is no error.</summary>
    public abstract (string Reason, string Remediation)? RenderingError { get; }

    /// <summary>
    /// Returns true if the configuration that is stored in Kubernetes is identical to the given files. Leftover files of removed shards are
    /// ignored.
    /// </summary>
    public abstract bool IsPublished(ServerFiles files);

    /// <summary>
    /// Returns true if the operator has published a configuration other than <c>files</c>. Manual edits and deletions of the objects do not
    /// count.
    /// </summary>
    public abstract bool HasPublishedOtherThan(ServerFiles files);

    public abstract ImmutableArray<int> ListChangedShards(ServerFiles files, IEnumerable<int> shards);

    /// <summary>
    /// Returns true if a new pod can start with the given configuration without losing data. The configuration may have been rendered for a
    /// different pod template.
    /// </summary>
    public virtual bool CanStartWith(ServerFiles files) => true;

    /// <summary>
    /// Returns a digest of each manifest's contribution to the files, keyed by name (see <see cref="SuspectResources"/>).
    /// </summary>
    public abstract ImmutableSortedDictionary<string, string> GetResourceDigests(ServerFiles files);

    public abstract ImmutableArray<ConfiguredItem> ListItems(ServerFiles files);
}

/// <param name="Desired">The files for the desired pods, or null if the manifests cannot be rendered.</param>
/// <param name="ForRunningPods">The files for the version, shard count and retention in use, or null if they equal Desired.</param>
/// <param name="Preferred">The variant that suits the existing pods, or null if they can load neither variant.</param>
/// <param name="Fallback">
/// The files to try after a rejection. They combine the selected resources in Git with the last known good manifest and its Secrets.
/// </param>
public sealed record FileVariants(ServerFiles? Desired, ServerFiles? ForRunningPods, ServerFiles? Preferred, ServerFiles? Fallback);
