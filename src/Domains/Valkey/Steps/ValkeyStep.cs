using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Domains.Valkey.Steps;

/// <summary>The name of each derived type is public, because it appears in plans, metrics and Events.</summary>
internal abstract record ValkeyStep : IStep<ValkeyLive>
{
    public abstract StepDescription Describe(ValkeyLive before);

    public abstract ImmutableArray<Write> ListWrites(ValkeyLive live);

    /// <summary>Describes a step that clients do not notice. Other steps override the properties that differ.</summary>
    protected static StepDescription DescribeHarmless(ValkeyLive live, int? index, string sentence, bool isMinor = false) =>
        new()
        {
            Symbol = StepSymbol.Change,
            Subject = index is null ? live.Cluster.Name : live.Names.GetMember(index.Value),
            Sentence = sentence,
            ClientImpact = ClientImpact.None,
            Risk = RiskClass.None,
            Undo = "revert the commit",
            IsMinor = isMinor,
            IsDisruptive = false,
        };
}
