using GitOpsOperator.Reconcile.Status;

namespace GitOpsOperator.Reconcile.Members.Hibernation;

/// <summary>Counts the PVCs of a hibernating cluster.</summary>
public readonly record struct HibernatingVolumes(int Intact, int Size)
{
    public bool AreIntact => Intact >= Size;

    public Condition? ReportDataAtRisk() => AreIntact ? null : new(Condition.DataAtRisk, true, "VolumeMissing", $"Only {this}");

    public override string ToString() => $"{Intact} of the {Size} PVCs of the hibernating cluster are intact";
}
