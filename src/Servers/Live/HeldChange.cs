using System.Text.Json;
using GitOpsOperator.Reconcile.Reviews;

namespace GitOpsOperator.Servers.Live;

/// <summary>A reviewed change that the operator has put on hold. This record is stored in Kubernetes.</summary>
/// <param name="Change">The hash of the server manifest. Older operator releases append a slash and the configuration digest.</param>
public sealed record HeldChange(string Change, ReviewedPlan Reviewed)
{
    public const string Annotation = "gitops-operator.dev/held-change";

    /// <summary>The last commit that changed the manifest, or null if an older operator release wrote this record.</summary>
    public string? Commit { get; init; }

    /// <summary>
    /// Returns whether Git still contains the held change. A new commit to the manifest releases the hold, because its author is assumed to
    /// have seen the reason for the hold.
    /// </summary>
    public bool IsOf(string desiredHash, string commit) => Change.Split('/')[0] == desiredHash && (Commit is null || Commit == commit);

    /// <summary>Parses the annotation. Returns null if the value is missing or invalid.</summary>
    public static HeldChange? Read(string? text)
    {
        try
        {
            if (text is null)
            {
                return null;
            }

            return JsonSerializer.Deserialize<HeldChange>(text) is { Change: not null, Reviewed: not null } held ? held : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public string Write() => JsonSerializer.Serialize(this);
}
