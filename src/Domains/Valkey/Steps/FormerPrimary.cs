using GitOpsOperator.Reconcile.Status.Text;
using GitOpsOperator.Specs.Text;

namespace GitOpsOperator.Domains.Valkey.Steps;

/// <summary>Describes the writes that a former primary discards when it becomes a replica, and where its pod keeps them.</summary>
internal static class FormerPrimary
{
    /// <summary>The folder that <c>files.sh</c> fills.</summary>
    public const string Folder = "/data/former-primary";

    /// <summary>Returns null unless the member is a primary that may have writes which its successor lacks.</summary>
    public static string? DescribeUnreplicatedWrites(ValkeyLive live, MemberLive member, ServerState successor)
    {
        if (member.Server is not ({ IsPrimary: true, IsLoading: false } server and ({ Keys: > 0 } or { Offset: not null })))
        {
            return null;
        }

        var byteCount = server.Offset - successor.FindLastOffset(server.History);
        if (byteCount <= 0)
        {
            return null;
        }

        var amount = byteCount is { } bytes
            ? $"had up to {ByteSize.Format(bytes)} of unreplicated writes"
            : $"may have unreplicated writes. Its offset cannot be compared, for example after a restart, and it had "
                + $"{Plural.Format(server.Keys, "key")} while its successor had {successor.Keys}";
        return $"former primary {live.Names.GetMember(member.Index)} {amount}. {DescribeFiles(live, member)}";
    }

    private static string DescribeFiles(ValkeyLive live, MemberLive member) =>
        member.Pod switch
        {
            { WritesNoFiles: true } => "It has no files to keep",
            { DiscardsFormerFiles: true } => "Its files are not kept, because an earlier release of the operator has created its pod",
            _ => $"If its volume has room, pod {live.Names.GetPod(member.Index)} keeps its files in {Folder} for a day. "
                + "See docs/valkey/failover.md",
        };
}
