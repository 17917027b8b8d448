using GitOpsOperator.Domains.Valkey.Live.Access;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Drift.Comparison.Adoption;
using GitOpsOperator.Reconcile.Status.Text;

namespace GitOpsOperator.Domains.Valkey.Live.Observing;

/// <summary>Compares the settings and roles of the running servers with the accepted manifest.</summary>
internal sealed class ValkeyStateDrift(ValkeyDesired desired, ValkeyLive live, ValkeyRecord record, RoleMemory roles)
{
    public const string Servers = ValkeyNames.ServersTarget;
    private const string Role = "role";

    public ImmutableArray<DriftFact> Detect()
    {
        var pendingChanges = SpecChanges
            .List(record.Spec, desired.Spec)
            .Select(change => CreateIntentFact(change.Name, change.After, change.Before));
        return [.. pendingChanges, .. record.Hibernates ? [] : live.Members.SelectMany(CompareServer)];
    }

    private DriftFact CreateIntentFact(string path, string desiredValue, string acceptedValue) =>
        new(
            $"Valkey/{desired.Cluster.Name}",
            path,
            DriftClass.Intent,
            desiredValue,
            acceptedValue,
            null,
            Reverts: false,
            "applied according to the plan"
        );

    private List<DriftFact> CompareServer(MemberLive member)
    {
        var memberName = live.Names.GetMember(member.Index);
        var isRolePending = roles.ObserveAndCheckIfRolePending(member, record);
        if (member.Server is not { Settings: { } liveSettings } server || record is not { IsApplied: true, Operation: null })
        {
            return [DriftFact.CreateNotChecked(Servers, memberName, member.Error ?? "a change is in progress")];
        }

        var facts = new List<DriftFact>();
        foreach (var (settingName, liveValue, gitValue) in ListDifferences(member.Index, server, liveSettings))
        {
            var path = $"{memberName}.{settingName}";
            var isSetWithRole = settingName is Role or ServerQueries.FenceSetting;
            var fact =
                isRolePending && isSetWithRole
                    ? DriftFact.CreateNotChecked(Servers, path, "the member is waiting for its role after a restart or a failover")
                    : new DriftFact(Servers, path, DriftClass.Domain, gitValue, liveValue, null, Reverts: false, "corrected");

            // The failover rules depend on these values, so no mode keeps them changed.
            fact = fact with { IsAlwaysCorrected = isSetWithRole || ServerSettings.IsFixed(settingName) };
            facts.Add(CompareWithNewestManifest(fact, member, settingName));
        }

        return facts;
    }

    private DriftFact CompareWithNewestManifest(DriftFact fact, MemberLive member, string settingName)
    {
        var value = member.Server!.Settings!.FindValue(settingName);
        var setting = SettingDefinition.Compared.GetValueOrDefault(settingName);
        if (setting?.Kind != SettingKind.Live || value == record.Settings.FindValue(settingName))
        {
            return fact;
        }

        if (value == desired.Spec.Settings.FindValue(settingName))
        {
            return fact.MarkAsAdopted();
        }

        var maxMemory = ServerSettings.ParseMaxMemory(value);
        var exceedsMemoryLimit =
            settingName == ServerSettings.MaxMemory && maxMemory >= ServerSettings.ParseMaxMemory(member.Pod?.MemoryLimit);
        var isRaisedFurther = record.Settings.GetMaxMemory() < maxMemory && maxMemory < desired.Spec.Settings.GetMaxMemory();
        if (settingName == ServerSettings.MaxMemory && isRaisedFurther && !exceedsMemoryLimit)
        {
            return fact.MarkAsAdopted(ByteSize.Format(desired.Spec.Settings.GetMaxMemory()));
        }

        var isValidInManifest = setting.Format.Normalize(value) == value && !exceedsMemoryLimit;
        return isValidInManifest ? fact with { LinesToKeep = [ManifestLine.FromScalar($"spec.config.{settingName}", value)] } : fact;
    }

    private IEnumerable<(string Name, string Live, string Git)> ListDifferences(
        int memberIndex,
        ServerState server,
        ServerSettings liveSettings
    )
    {
        int? expectedUpstream = memberIndex == record.Primary ? null : record.Primary;
        var expectedFence = record.IsFenced ? "1" : "0";
        (string Name, string Live, string Git)[] comparisons =
        [
            .. record.Settings.DescribeChangesFrom(liveSettings),
            .. server.Edits.Select(edit => (edit.Name, edit.Found, edit.Expected)),
            (Role, DescribeRole(server.Follows), DescribeRole(expectedUpstream)),
            (ServerQueries.FenceSetting, DescribeFence(server), expectedFence),
        ];
        return comparisons.Where(comparison => comparison.Live != comparison.Git);
    }

    private static string DescribeFence(ServerState server) =>
        server switch
        {
            { RequiresSeveralReplicas: true } => "more than 1",
            { IsFenced: true } => "1",
            _ => "0",
        };

    private string DescribeRole(int? follows) =>
        follows switch
        {
            null => "primary",
            < 0 => "replica of another server",
            { } index => $"replica of {live.Names.GetMember(index)}",
        };
}
