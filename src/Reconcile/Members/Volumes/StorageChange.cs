using GitOpsOperator.Reconcile.Members.Settings;

namespace GitOpsOperator.Reconcile.Members.Volumes;

/// <param name="Claims">The PVC of each member, or null for a member that has none.</param>
public sealed record StorageChange(MemberStorage Before, MemberStorage After, IEnumerable<ClaimLive?> Claims, string? DefaultClass)
{
    /// <summary>Compares with the PVCs, so that a user can withdraw an expansion that Kubernetes or the driver has rejected.</summary>
    public bool IsPossible()
    {
        if (Before is not MemberStorage.Persistent oldVolume || After is not MemberStorage.Persistent newVolume)
        {
            return Before == After;
        }

        var shrinks = newVolume.Size < oldVolume.Size && Claims.Min(claim => claim?.GetProvidedSize()?.Units) > newVolume.Size.Units;
        var liveClasses = Claims.Select(claim => claim?.StorageClass).OfType<string>().Distinct();
        var namesLiveClass = liveClasses.SequenceEqual([newVolume.StorageClassName ?? DefaultClass]);
        return (oldVolume.StorageClassName == newVolume.StorageClassName || namesLiveClass) && !shrinks;
    }
}
