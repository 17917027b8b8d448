namespace GitOpsOperator.Operator.Requests;

/// <summary>
/// A request to reconcile immediately. A user makes the request by annotating the ConfigMap that has the same name as the Lease, so
/// Kubernetes RBAC controls who can make requests.
/// </summary>
/// <param name="Value">
/// The full annotation value. Each new value is a new request, as with Flux's <c>reconcile.fluxcd.io/requestedAt</c>.
/// </param>
/// <param name="Target">The name of a repository or cluster, or null for all repositories.</param>
internal sealed record ReconcileRequest(string Value, string? Target)
{
    /// <summary>
    /// The annotation key. The value is a timestamp or another unique string, optionally followed by a space and the target.
    /// </summary>
    public const string Annotation = "gitops-operator.dev/requested-at";

    public static ReconcileRequest Create(DateTimeOffset time, string? target) =>
        Parse($"{time.UtcDateTime.ToString("yyyy-MM-ddTHH:mm:ss.fffffffZ", CultureInfo.InvariantCulture)} {target}".TrimEnd());

    public static ReconcileRequest Parse(string value) =>
        new(value, value.Split(' ', 2, StringSplitOptions.TrimEntries) is [_, { Length: > 0 } target] ? target : null);
}
