using System.Text.Json;
using System.Text.Json.Nodes;

namespace GitOpsOperator.Domains.Alertmanager.Live.Access;

/// <summary>Exports and imports silences in the JSON format of Alertmanager's API.</summary>
internal sealed class SilenceClient(ServerClient client, TimeProvider time)
{
    private const string Path = "api/v2/silences";

    /// <summary>Alertmanager assigns a new ID and start time to an imported silence, so these fields identify it instead.</summary>
    private static readonly string[] IdentifyingFields = ["matchers", "endsAt", "createdBy", "comment"];

    /// <summary>Returns the active and pending silences.</summary>
    /// <exception cref="ServerCallException">The server does not respond.</exception>
    public async Task<byte[]> ExportAsync(ServerAddress server, CancellationToken cancellationToken)
    {
        var silences = await client.TryQueryAsync<List<JsonElement>>(
            server,
            async (session, token) => await ListUnexpiredSilencesAsync(session, token),
            cancellationToken
        ) ?? throw new ServerCallException($"cannot read the silences from {server.Root}");
        return JsonSerializer.SerializeToUtf8Bytes(silences);
    }

    /// <summary>Creates the silences that the server lacks, so an interrupted import can be repeated.</summary>
    /// <returns>The silences that the server rejected, or null if it did not respond.</returns>
    public Task<List<JsonElement>?> ImportAsync(ServerAddress server, byte[] silencesJson, CancellationToken cancellationToken) =>
        client.TryQueryAsync<List<JsonElement>>(
            server,
            (session, token) => ImportAndListRejectedAsync(session, silencesJson, token),
            cancellationToken
        );

    private async Task<List<JsonElement>?> ImportAndListRejectedAsync(
        ServerSession session,
        byte[] silencesJson,
        CancellationToken cancellationToken
    )
    {
        var existingSilences = await ListUnexpiredSilencesAsync(session, cancellationToken);
        var rejectedSilences = new List<JsonElement>();
        var savedSilences = SelectUnexpired(JsonElement.Parse(silencesJson));
        foreach (var silence in savedSilences.ExceptBy(existingSilences.Select(GetIdentity), GetIdentity))
        {
            var request = JsonObject.Create(silence)!;
            request.Remove("id");
            if (!await session.TryPostJsonAsync(Path, request.ToJsonString(), cancellationToken))
            {
                rejectedSilences.Add(silence);
            }
        }

        return rejectedSilences;
    }

    private async Task<List<JsonElement>> ListUnexpiredSilencesAsync(ServerSession session, CancellationToken cancellationToken) =>
        [.. SelectUnexpired(await session.GetJsonAsync(Path, cancellationToken))];

    private IEnumerable<JsonElement> SelectUnexpired(JsonElement silences) =>
        silences.EnumerateArray().Where(silence => silence.GetProperty("endsAt").GetDateTimeOffset() > time.GetUtcNow());

    private static string GetIdentity(JsonElement silence) => JsonSerializer.Serialize(IdentifyingFields.Select(silence.GetProperty));
}
