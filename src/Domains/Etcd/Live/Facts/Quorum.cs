namespace GitOpsOperator.Domains.Etcd.Live.Facts;

/// <summary>Calculates etcd's quorum, which is a majority of the voters.</summary>
public static class Quorum
{
    public static int GetMajority(int voterCount) => (voterCount / 2) + 1;

    /// <summary>Returns how many more voters can fail before writes stop. The result is negative if quorum is already lost.</summary>
    public static int GetFaultTolerance(int voterCount, int healthyCount) => healthyCount - GetMajority(voterCount);
}
