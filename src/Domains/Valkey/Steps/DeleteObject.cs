namespace GitOpsOperator.Domains.Valkey.Steps;

internal sealed record DeleteObject(ObjectId Id, bool EndsService) : ValkeyStep
{
    public override StepDescription Describe(ValkeyLive liveBefore)
    {
        var description = DescribeHarmless(
            liveBefore,
            memberIndex: null,
            $"delete {Id.GetTarget(liveBefore.Names)}",
            isMinor: !EndsService
        ) with
        {
            Symbol = StepSymbol.Remove,
        };
        if (Id.IsNamedByUser)
        {
            return description with
            {
                IsMinor = false,
                Risk = RiskClass.Outage,
                ClientImpact = "clients that still use this name cannot connect",
            };
        }

        if (!EndsService)
        {
            return description;
        }

        var losesData = liveBefore.Record?.Spec.Storage is MemberStorage.Ephemeral || liveBefore.MayLoseDataInRestart(liveBefore.Primary);
        return description with
        {
            Risk = losesData ? RiskClass.Data : RiskClass.Outage,
            PermanentLoss = losesData ? "all keys are lost" : null,
            Undo = losesData ? null : description.Undo,
            ClientImpact = "the cluster stops serving",

            // The primary stops first. A later wait for a window would let a replica take over.
            IsDisruptive = Id.Index == liveBefore.Primary.Index && !liveBefore.HasNothingToLose,
        };
    }

    public override ImmutableArray<Write> ListWrites(ValkeyLive live) => [new Write.Delete(Id.Kind, Id.GetName(live.Names))];
}
