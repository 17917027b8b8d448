using System.Text.Json.Serialization;

namespace GitOpsOperator.Domains.Valkey.Live;

/// <summary>
/// Detects full copies that the member cannot load. The member then asks for another copy at once, or exits if the copy has module data.
/// It reports neither, so the evidence is the source's count of copies.
/// </summary>
/// <param name="Id">Identifies the member's pod and the source's process. A new pod or a restarted source begins a new attempt.</param>
/// <param name="EarlierCopies">The source's count when the attempt began, or when the member last had a complete copy.</param>
internal sealed record ImportAttempt(
    [property: JsonPropertyName("Id")] string Id,
    [property: JsonPropertyName("EarlierCopies")] long EarlierCopies
)
{
    private const int MaxFailedCopies = 2;

    /// <summary>The reason why the operator has stopped the attempt, or null.</summary>
    [JsonPropertyName("Failure")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Failure { get; init; }

    public static ImportAttempt Begin(MemberLive member, ServerState source) => new($"{member.Pod?.Uid} {source.RunId}", source.FullCopies);

    /// <summary>Returns the recorded attempt if it concerns the current pod and source.</summary>
    public static ImportAttempt? FindCurrent(ValkeyLive live) =>
        live is { Record.Operation: Operation.Bootstrap { Attempt: { } attempt }, Source.State: { } source }
        && attempt.Id == Begin(live.Primary, source).Id
            ? attempt
            : null;

    /// <summary>Returns true if the current attempt must be stopped now.</summary>
    public static bool IsFailing(ValkeyLive live)
    {
        if (FindCurrent(live) is not { Failure: null } attempt || live.Primary.Server is not { } server)
        {
            return false;
        }

        var isImporting = server.Follows == ServerState.ImportedServer;
        var failedCopies = live.Source.State!.FullCopies - attempt.EarlierCopies - (isImporting ? 1 : 0);
        return failedCopies >= MaxFailedCopies && !(isImporting && server.IsLinked);
    }
}
