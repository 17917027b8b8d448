namespace GitOpsOperator.Domains.Valkey.Steps;

internal sealed record WriteRecord(ValkeyRecord Record, string Reason) : ValkeyStep
{
    /// <summary>True if the step stores only a fact that a later observation cannot recover.</summary>
    public bool IsEvidence { get; init; }

    public override StepDescription Describe(ValkeyLive liveBefore) =>
        DescribeBackupLoss(liveBefore)
        ?? DescribeHarmless(liveBefore, memberIndex: null, $"update the operator's record: {Reason}", isMinor: true);

    /// <summary>
    /// Returns true if the step accepts other pods or another size, which need their own maintenance window. A return to the primary's
    /// template does not, because a failover could otherwise make the withdrawn version permanent.
    /// </summary>
    public bool EndsRollout(ValkeyLive liveBefore)
    {
        if (liveBefore.Record is not { } oldRecord)
        {
            return false;
        }

        if (oldRecord.Spec.Size != Record.Spec.Size)
        {
            return true;
        }

        return oldRecord.ChangesPods(Record.Spec) && liveBefore.Primary.Pod?.Hash != Record.ComputeTemplateHash();
    }

    private StepDescription? DescribeBackupLoss(ValkeyLive live) =>
        live.Record?.Uid == Record.Uid
            ? live.Record.CompareRetention(Record.Spec, live.Backup).DescribeApprovedStep(live.Cluster.Name)
            : null;

    public override ImmutableArray<Write> ListWrites(ValkeyLive live) => [new Write.Store(Record)];
}
