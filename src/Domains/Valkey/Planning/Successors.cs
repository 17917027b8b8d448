namespace GitOpsOperator.Domains.Valkey.Planning;

/// <summary>Ranks the members that could become the primary.</summary>
internal static class Successors
{
    /// <summary>
    /// Orders members that have the same writes by their fitness to become the primary. The oldest version is preferred, because it may be
    /// unable to replicate a newer one. The current primary's template suits the clients and the data.
    /// </summary>
    public static IEnumerable<MemberLive> Rank(ValkeyLive live, IEnumerable<MemberLive> members)
    {
        var primaryTemplateHash = live.Objects.GetValueOrDefault(ObjectId.ForMember(live.Primary.Index));
        static bool HasPodProblem(MemberLive member) =>
            member.Pod is { IsStranded: true } or { IsTerminating: true } or { HasUnreadySidecar: true };
        return members
            .OrderBy(member => member.IsUnfitForPromotion)
            .ThenBy(member => member.Server?.HasSkippedCommands)
            .ThenBy(HasPodProblem)
            .ThenBy(member => member.FailedHandovers)
            .ThenBy(member => member.Server?.Version)
            .ThenByDescending(member => member.Server?.Settings?.GetMaxMemory())
            .ThenBy(member => member.Pod?.Hash != primaryTemplateHash)
            .ThenBy(member => member.HasEndangeredFiles);
    }
}
