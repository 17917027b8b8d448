using System.Text.Json;
using GitOpsOperator.Reconcile.Reviews;

namespace GitOpsOperator.Servers.Live;

/// <summary>A reviewed change that is held back, as it is kept in the cluster.</summary>
/// <param name="Change">Hash of the servers' own document. An earlier release has added a slash and the digest of the files.</param>
public sealed record HeldChange(string Change, ReviewedPlan Reviewed)
{
    public const string Annotation = "gitops-operator.dev/held-change";

    /// <summary>The last commit that had changed the document. Null if an earlier release has written it down.</summary>
    public string? Commit { get; init; }

    /// <summary>Returns whether git still says what is held back. Whoever commits the document again has seen why it waits.</summary>
    public bool IsOf(string desiredHash, string commit) => Change.Split('/')[0] == desiredHash && (Commit is null || Commit == commit);

    /// <summary>Nothing readable is nothing held back.</summary>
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
