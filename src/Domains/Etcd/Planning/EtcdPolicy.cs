using System.Collections.Immutable;
using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>Judges the steps of a cluster whose document was recalled from its record by the policy of its repository.</summary>
/// <remarks>A takeover needs no rule here: nobody is called for a recalled document.</remarks>
internal static class EtcdPolicy
{
    /// <summary>Returns why the step is forbidden. Null if it may run.</summary>
    public static Finding? FindViolation(DocumentPolicy policy, EtcdDesired recalled, EtcdLive live, EtcdStep step)
    {
        if (step is EtcdStep.IssueCertificate)
        {
            return null;
        }

        // Steps render from the record as it is now, which may have been edited since it was recalled.
        var specs = live.Record is { } record ? EtcdRecordJson.Specs(record).Append(recalled.Spec) : [recalled.Spec];
        var violations = new PolicyViolations(policy, "EtcdCluster", specs.Select(spec => ToDocument(recalled, spec)));
        return violations.Cluster
            ?? When(LeadsToPod(live, step), violations.Pods)
            ?? When(OpensService(live, step), violations.OpenService)
            ?? When(step is EtcdStep.DeleteClaim && recalled.Tombstone is not null, violations.VolumeDeletion);
    }

    private static Finding? When(bool applies, Finding? violation) => applies ? violation : null;

    /// <summary>Returns whether the step makes a pod, or takes away something that only a new pod brings back.</summary>
    private static bool LeadsToPod(EtcdLive live, EtcdStep step) =>
        step switch
        {
            EtcdStep.StartSeed or EtcdStep.StartMember or EtcdStep.RestoreMember or EtcdStep.UpdateMember => true,
            EtcdStep.TakeSnapshot or EtcdStep.RestoreSnapshot => true,
            EtcdStep.AddLearner or EtcdStep.OrphanStatefulSet => true,
            EtcdStep.WriteRecord { Record.Intent: not null } => live.Record?.Intent is null,
            EtcdStep.DeleteMember => live.Record?.Successor is not null,
            EtcdStep.RevertDrift revert => revert.Target.StartsWith("StatefulSet/", StringComparison.Ordinal),
            _ => false,
        };

    /// <summary>Returns whether the step creates the clients' Service, changes it, or reverts somebody's change of it.</summary>
    private static bool OpensService(EtcdLive live, EtcdStep step)
    {
        var service = $"Service/{new EtcdNames(live.Cluster).ClientService}";
        return step switch
        {
            EtcdStep.ApplyShared { ClientServiceType: not null } => true,
            EtcdStep.ApplyShared => live.Shared.ClientServiceHash is null || live.Drifts.Any(drift => drift.Target == service),
            EtcdStep.RevertDrift revert => revert.Target == service,
            _ => false,
        };
    }

    private static EtcdClusterDocument ToDocument(EtcdDesired recalled, EtcdSpec spec) =>
        new(
            recalled.Cluster,
            new(recalled.Source.Path, recalled.Source.Line, 1),
            recalled.Source.BlobId,
            ImmutableSortedDictionary<string, string>.Empty,
            ImmutableSortedDictionary<string, string>.Empty,
            spec
        );
}
