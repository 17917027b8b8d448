using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Members.Settings;
using GitOpsOperator.Reconcile.Status;

namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary>Checks the true state of a cluster after the operator has become idle.</summary>
internal static class FinalStateChecker
{
    /// <summary>The maximum number of attempts for a write. Replication between members can require several attempts.</summary>
    private const int Attempts = 30;

    /// <param name="expected">The rule that is expected to block the operator, or null if the cluster should converge.</param>
    /// <returns>A description of the first failed check, or null if all checks pass.</returns>
    public static string? Find(SimulatedScenario day, string? expected)
    {
        if (day.Report is not { } report || day.Document is not { } document)
        {
            return "the operator does not say how the cluster is";
        }

        if (expected is not null)
        {
            return report.Blocker?.Rule == expected ? null : $"{expected} is to keep it from going on, and it is {DescribeReport(report)}";
        }

        if (report.Phase != GetPhase(day, document))
        {
            return $"it is to be as its document says, and is {DescribeReport(report)}";
        }

        if (report.Phase == ClusterPhase.Blocked && report.Blocker?.Kind != ReconcileBlockers.ManifestUnusable)
        {
            return $"only its newest document is to keep it from having converged, and it is {DescribeReport(report)}";
        }

        return document switch
        {
            { Spec.Suspend: true } => null,
            { Tombstone: not null } => Deleted(day, document),
            { Spec.Hibernate: true } => Asleep(day),
            _ => Running(day, document.Spec),
        };
    }

    /// <summary>
    /// Returns the expected phase. A cluster is blocked while its newest manifest is invalid, even if it matches the previous manifest.
    /// </summary>
    private static ClusterPhase GetPhase(SimulatedScenario day, EtcdClusterManifest manifest)
    {
        if (manifest.Spec.Suspend)
        {
            return ClusterPhase.Suspended;
        }

        return day.ValidationError is not null ? ClusterPhase.Blocked : ClusterPhase.Converged;
    }

    private static string DescribeReport(ClusterReport report) =>
        $"{report.Phase}: {(report.Activity.Length > 0 ? report.Activity : report.Summary)}"
        + $"{(report.Remedy is { } remedy ? $". {remedy}" : "")}";

    private static string? Deleted(SimulatedScenario day, EtcdClusterManifest manifest)
    {
        if (day.Kubernetes.Pods.Any())
        {
            return "it is deleted, and pods of it are left";
        }

        if (manifest.DeletesVolumes && day.Kubernetes.FindData(0) is not null)
        {
            return "its volumes were to be deleted";
        }

        return !manifest.DeletesVolumes ? Kept(day) : null;
    }

    private static string? Asleep(SimulatedScenario day) => day.Kubernetes.Pods.Any() ? "it sleeps, and pods of it are left" : Kept(day);

    private static string? Kept(SimulatedScenario day) =>
        day.Etcd.Members.Any(member => day.IndexOfPeer(member.PeerUrl) is not { } index || day.Kubernetes.FindData(index) is null)
            ? "its volumes were to be kept"
            : null;

    private static string? Running(SimulatedScenario day, EtcdSpec spec)
    {
        if (day.Kubernetes.Record?.Accepted?.Spec != spec)
        {
            return "another document is in force than the newest";
        }

        if (day.Etcd.RefusesWrites)
        {
            return "an alarm keeps clients from writing";
        }

        if (day.Etcd.Serving is null || day.Etcd.Members.Count(member => !member.IsLearner) != spec.Size)
        {
            return $"{spec.Size} voters were to serve";
        }

        if (day.Etcd.Auth.IsEnabled != spec.Auth is not null)
        {
            return day.Etcd.Auth.IsEnabled ? "etcd asks for users that the document does not know" : "etcd asks for no users";
        }

        var behind = day.Kubernetes.Behind(day.Names.ClientService).ToList();
        if (behind.Count != spec.Size)
        {
            return $"the clients' Service leads to {behind.Count} of {spec.Size} members";
        }

        if (behind.Find(pod => pod.Spec.Containers[0].Image != spec.Image) is { } other)
        {
            return $"{other.Metadata.Name} runs {other.Spec.Containers[0].Image}";
        }

        return behind.Find(pod => !CanWrite(day, pod, spec.Tls?.Clients ?? TlsMode.Disabled)) is { } refusing
            ? $"{refusing.Metadata.Name} takes no write of a client"
            : day.Plan();
    }

    /// <summary>Returns whether an application that connects as documented can write through the pod.</summary>
    private static bool CanWrite(SimulatedScenario day, V1Pod pod, TlsMode mode)
    {
        var member = day.Etcd.Running.Single(member => member.PodUid == pod.Metadata.Uid);
        var certificate = day.Kubernetes.MountedBy(day.Names.ClientCertificate);
        if (
            (mode != TlsMode.Required && !day.Trust.TakesClient(member, caller: null))
            || (mode != TlsMode.Disabled && (certificate is null || !day.Trust.TakesClient(member, certificate)))
        )
        {
            return false;
        }

        var before = day.Etcd.Writes;
        for (var attempt = 0; attempt < Attempts && day.Etcd.Writes == before; attempt++)
        {
            day.Etcd.Write(member);
        }

        return day.Etcd.Writes > before;
    }
}
