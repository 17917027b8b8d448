namespace GitOpsOperator.Domains.Valkey.Steps;

/// <summary>Starts a new cluster, completes an interrupted promotion, undoes an interrupted switchover, or repairs the route.</summary>
/// <param name="IsFailover">True if writes may be lost.</param>
internal sealed record Promote(int Index, bool IsFailover = false) : ValkeyStep
{
    public override StepDescription Describe(ValkeyLive liveBefore)
    {
        var description = DescribeHarmless(
            liveBefore,
            Index,
            $"make {liveBefore.Names.GetMember(Index)} the primary and route clients to it"
        );
        if (liveBefore.Record!.Operation is Operation.Bootstrap bootstrap)
        {
            var bootstrapDescription = bootstrap.Import is { } importSource ? AddImportCutover(description, importSource) : description;
            var mayEvict = liveBefore.Primary.Server!.Keys > 0 && liveBefore.IsNearlyFull(liveBefore.Record.Settings);
            return mayEvict ? AddFullMemoryRisk(bootstrapDescription, liveBefore.Record.Settings) : bootstrapDescription;
        }

        return IsFailover ? AddFailoverRisk(description, liveBefore) : description;
    }

    private static StepDescription AddImportCutover(StepDescription description, ImportSource importSource) =>
        description with
        {
            Undo = null,
            PermanentLoss = $"later writes to {importSource} are not copied",
            ClientImpact = $"later writes to {importSource} are not copied",
        };

    private StepDescription AddFailoverRisk(StepDescription description, ValkeyLive liveBefore) =>
        description with
        {
            Risk = RiskClass.Data,
            Undo = null,
            ClientImpact = "writes that did not reach the new primary are lost",
            Warning = new("FailedOver", DescribeFailoverLoss(liveBefore)),
        };

    private string DescribeFailoverLoss(ValkeyLive live)
    {
        var server = live.Slots[Index].Server;
        var loss = server is { Keys: 0 }
            ? "the new primary has no keys, so the cluster has started empty"
            : $"failed over to {live.Names.GetMember(Index)}. Writes that did not reach the new primary are lost";
        var exceedsMaxMemory = server is { Settings: { } settings } && server.UsedMemory > settings.GetMaxMemory();
        var memoryNote = exceedsMaxMemory ? ". Its data exceeds its maxmemory, so it evicts keys or rejects writes" : "";
        var formerPrimaryNotes =
            from member in live.Members
            where member.Index != Index && server is not null
            let note = FormerPrimary.DescribeUnreplicatedWrites(live, member, server!)
            where note is not null
            select $". The {note}";
        return loss + memoryNote + string.Concat(formerPrimaryNotes);
    }

    public override ImmutableArray<Write> ListWrites(ValkeyLive live)
    {
        // A full or read-only volume must not prevent the repair of the Service.
        if (!IsFailover && Index == live.Primary.Index && live is { HasPrimary: true, Record.Operation: null })
        {
            return [.. RoutedService.ListWrites(live)];
        }

        var promotion = new Operation.Promotion(live.Slots[Index].Server!.RunId) { IsFailover = IsFailover, Routed = live.Routed };
        var record = live.Record!.WithPrimary(live.Slots[Index]) with
        {
            Operation = promotion,
            IsDisputed = live.Record.IsDisputed && !IsFailover,
            IsPrimaryAhead = live.Record.IsPrimaryAhead && Index == live.Record.Primary,
        };

        var otherMembers = live.Members.Where(member => member.Index != Index).ToList();
        Write Attach(MemberLive member) => new ValkeyWrite.SetRole(member.Index, Index) { IsOptional = true };
        return
        [
            .. PromotedReplica.MoveReaders(live, Index, isUrgent: true),
            new Write.Store(record),
            new ValkeyWrite.SetRole(Index, Follows: null),
            .. RoutedService.ListWrites(live),
            // With a replica, clients can write even if the operator fails now.
            .. otherMembers.Where(member => member.Server is { IsLoading: false, IsPrimary: false }).Select(Attach),
            new Write.Store(record with { Operation = null }),
            .. otherMembers.Where(member => member.Server is { IsLoading: false, IsPrimary: true }).Select(Attach),
            // A loading server accepts no role, and its clients would wait for it.
            .. from member in otherMembers
            where member.Server is { IsLoading: true, IsPrimary: true }
            select new ValkeyWrite.Disconnect(member.Index) { IsOptional = true },
        ];
    }
}
