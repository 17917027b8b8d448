using GitOpsOperator.Domains.Valkey.Access;
using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Domains.Valkey.Spec;
using GitOpsOperator.Drift.Comparison;

namespace GitOpsOperator.Domains.Valkey.Observing;

/// <summary>Compares the settings and roles of the running servers with the accepted manifest.</summary>
internal sealed class ValkeyStateDrift(ValkeyDesired desired, ValkeyLive live, ValkeyRecord record, RoleMemory roles)
{
    public const string Servers = "valkey/members";
    private const string Role = "role";

    public ImmutableArray<DriftFact> Detect() =>
        [
            .. from change in SpecChanges.List(record.Spec, desired.Spec)
            select new DriftFact(
                $"Valkey/{desired.Cluster.Name}",
                change.Name,
                DriftClass.Intent,
                change.After,
                change.Before,
                null,
                Reverts: false,
                "applied according to the plan"
            ),
            .. live.Members.SelectMany(CompareServer),
        ];

    /// <summary>Returns true if the failover rules depend on the value, so that no mode keeps it changed.</summary>
    public static bool IsAlwaysCorrected(DriftFact fact) =>
        fact.Target == Servers
        && fact.Path.Split('.')[^1] is var name
        && (name is Role or ServerQueries.Fence || ServerSettings.IsFixed(name));

    private IEnumerable<DriftFact> CompareServer(MemberLive member)
    {
        var name = live.Names.GetMember(member.Index);
        var isRolePending = roles.TrackPending(member, record);
        if (member.Server is not { Settings: { } settings } server || record is not { IsApplied: true, Operation: null })
        {
            return [DriftFact.CreateNotChecked(Servers, name, member.Error ?? "a change is in progress")];
        }

        (string Name, string Live, string Git)[] values =
        [
            .. record.Spec.Settings.DescribeChangesFrom(settings),
            .. server.Edits.Select(edit => (edit.Name, edit.Found, edit.Expected)),
            (Role, DescribeRole(server.Follows), DescribeRole(member.Index == record.Primary ? null : record.Primary)),
            (ServerQueries.Fence, DescribeFence(server), record.IsFenced ? "1" : "0"),
        ];
        return from value in values
            where value.Live != value.Git
            let path = $"{name}.{value.Name}"
            select isRolePending && value.Name is Role or ServerQueries.Fence
                ? DriftFact.CreateNotChecked(Servers, path, "the member is waiting for its role after a restart or a failover")
                : new DriftFact(Servers, path, DriftClass.Domain, value.Git, value.Live, null, Reverts: false, "corrected");
    }

    private static string DescribeFence(ServerState server) =>
        server switch
        {
            { RequiresSeveralReplicas: true } => "more than 1",
            _ => server.IsFenced ? "1" : "0",
        };

    private string DescribeRole(int? follows) =>
        follows switch
        {
            null => "primary",
            < 0 => "replica of another server",
            { } index => $"replica of {live.Names.GetMember(index)}",
        };
}
