namespace GitOpsOperator.Domains.Valkey.Steps;

/// <summary>A Service that selects the primary of the record that was stored last.</summary>
internal sealed record RoutedService(ObjectId Id) : IObjectId
{
    /// <summary>
    /// Points the client Service, and then any additional Service, at the recorded primary. A promotion must complete, so neither a
    /// predicted refusal nor an error of the additional Service stops it.
    /// </summary>
    public static IEnumerable<Write> ListWrites(ValkeyLive live)
    {
        yield return new Write.Apply(new RoutedService(new ObjectId(ObjectType.ClientService))) { SkipsDryRun = true };
        if (live.Objects.ContainsKey(ObjectId.AdditionalService))
        {
            yield return new Write.Apply(new RoutedService(ObjectId.AdditionalService)) { IsOptional = true };
        }
    }
}
