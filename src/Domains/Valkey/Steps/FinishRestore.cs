namespace GitOpsOperator.Domains.Valkey.Steps;

/// <summary>Promotes the additional member that has loaded a backup. The other members then replace their data with its copy.</summary>
internal sealed record FinishRestore(int Index) : ValkeyStep
{
    public override StepDescription Describe(ValkeyLive liveBefore) =>
        DescribeHarmless(liveBefore, Index, $"replace the data: make {liveBefore.Names.GetMember(Index)} the primary (approved)") with
        {
            Subject = liveBefore.Cluster.Name,
            Risk = RiskClass.Data,
            ReplacesData = true,
            PermanentLoss = "all writes since the restored backup are lost",
            Undo = null,
            ClientImpact = "clients reconnect, and all writes since the backup are lost",
            IsDisruptive = liveBefore.HasPrimary,
        };

    /// <summary>The fence is lifted, because no replica has the new data yet. The evidence about the old data no longer matters.</summary>
    public ValkeyLive WithLoaderAsPrimary(ValkeyLive live) =>
        live with
        {
            Record = live.Record! with
            {
                Size = Index + 1,
                Primary = Index,
                IsRestoring = false,
                IsFenced = false,
                IsPrimaryAhead = false,
                IsDisputed = false,
            },
        };

    /// <summary>The old primary stops its writes first, so that an interruption does not leave two primaries.</summary>
    public override ImmutableArray<Write> ListWrites(ValkeyLive live) =>
        [
            .. from member in live.Members
            where member.Server is { IsPrimary: true, IsLoading: false }
            select new ValkeyWrite.SetRole(member.Index, Follows: member.Index) { IsOptional = true },
            .. new Promote(Index).ListWrites(WithLoaderAsPrimary(live)),
        ];
}
