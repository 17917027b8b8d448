using GitOpsOperator.Reconcile.Members.Deletion;
using GitOpsOperator.Reconcile.Members.Hibernation;

namespace GitOpsOperator.Domains.Valkey.Steps;

/// <summary>
/// One action on a Valkey cluster. The name of each derived type is public, because it appears in plans, metrics and Events.
/// </summary>
internal abstract record ValkeyStep : IStep<ValkeyLive>
{
    public static implicit operator ValkeyStep(MemberStep step) => new Common(step);

    public abstract StepDescription Describe(ValkeyLive liveBefore);

    /// <summary>Lists the step's writes in order. There is no default, so that no step can skip the dry run by omission.</summary>
    public abstract ImmutableArray<Write> ListWrites(ValkeyLive live);

    bool IStep<ValkeyLive>.BypassesChangeControl => this is WriteRecord { IsEvidence: true };

    /// <summary>Stopping the cluster needs its own window, even if it interrupts or follows a rollout.</summary>
    public (bool Urgent, bool? HasStarted) ClassifyUrgency(ValkeyLive liveBefore) =>
        (Urgent: false, HasStarted: this is Common(DeleteObject or StartHibernation) or RequestBackup ? false : null);

    /// <summary>Returns the object that the step applies or reverts, or null if it does anything else.</summary>
    public virtual string? FindTarget(ValkeyLive live) => null;

    /// <summary>Adds the permanent effects of a step after which the primary runs the given version and settings.</summary>
    protected static StepDescription AddPrimaryRisks(
        StepDescription description,
        ValkeyLive liveBefore,
        Version version,
        ServerSettings settings
    )
    {
        if (description.Risk == RiskClass.Data)
        {
            return description;
        }

        if (liveBefore.Record!.IsPermanentUpgrade(version))
        {
            description = description with { Undo = null, PermanentLoss = DescribeUpgradeLoss(version) };
        }

        return liveBefore.WouldLackMemory(settings) ? AddFullMemoryRisk(description, settings) : description;
    }

    protected static string DescribeUpgradeLoss(Version version) =>
        $"Valkey releases before {version.Major}.{version.Minor} can no longer read the data";

    protected static StepDescription AddFullMemoryRisk(StepDescription description, ServerSettings settings)
    {
        var loss = settings.DescribeFullMemory();
        var impact = description.ClientImpact == ClientImpact.None ? loss : $"{loss}. In addition, {description.ClientImpact.Text}";
        return settings.RankEvictionPolicy() == 0
            ? description with
            {
                Risk = RiskClass.Outage,
                ClientImpact = impact,
            }
            : description with
            {
                Risk = RiskClass.Data,
                Undo = null,
                ClientImpact = impact,
                PermanentLoss = loss,
            };
    }

    /// <summary>Describes a step that clients do not notice. Other steps override the properties that differ.</summary>
    protected static StepDescription DescribeHarmless(ValkeyLive live, int? memberIndex, string sentence, bool isMinor = false) =>
        StepDescription.WithoutRisk(
            memberIndex is null ? live.Cluster.Name : live.Names.GetMember(memberIndex.Value),
            sentence,
            impact: ClientImpact.None,
            undo: "revert the change",
            isMinor
        );
}
