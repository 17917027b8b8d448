namespace GitOpsOperator.Sandbox.Storm;

/// <summary>A member's deleted volume, and the cluster's membership at the time of the deletion.</summary>
/// <param name="ByPerson">Whether the simulated administrator deleted the volume.</param>
/// <param name="ListedBy">The other members that still had the volume's member in their member list.</param>
/// <param name="Responded">The number of other members that responded.</param>
/// <param name="Voters">The highest number of voting members in any response.</param>
/// <param name="Words">The operator's most recent log lines about the member.</param>
internal sealed record DeletedVolume(
    string Claim,
    DateTimeOffset At,
    bool ByPerson,
    IReadOnlyList<string> ListedBy,
    int Responded,
    int Voters,
    IReadOnlyList<string> Words
)
{
    /// <summary>
    /// Whether the operator deleted the volume while a quorum still listed its member. Such a volume could have held the only copy of some
    /// data.
    /// </summary>
    public bool OfListedMember => !ByPerson && Voters > 0 && ListedBy.Count >= (Voters / 2) + 1;

    /// <summary>Whether too few members responded to determine if the deletion was safe.</summary>
    public bool Unclear => !ByPerson && !OfListedMember && Responded - ListedBy.Count < (Voters / 2) + 1 && ListedBy.Count > 0;
}
