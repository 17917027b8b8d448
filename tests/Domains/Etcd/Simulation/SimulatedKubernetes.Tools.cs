using System.Text.RegularExpressions;

namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary><content>Simulates the pods that run etcd's tools to save and restore snapshots.</content></summary>
internal sealed partial class SimulatedKubernetes
{
    /// <summary>The saved snapshots, keyed by PVC UID and file path.</summary>
    private readonly Dictionary<(string Claim, string File), SimulatedSnapshot> _snapshots = [];

    /// <summary>Whether tool pods never finish.</summary>
    public bool AreToolsHung { get; set; }

    /// <summary>Runs all containers of a tool pod to completion in a single round.</summary>
    private void RunTool(V1Pod pod)
    {
        if (pod.Metadata.DeletionTimestamp is not null)
        {
            Remove(pod);
        }
        else if (pod.Name().EndsWith("-check", StringComparison.Ordinal))
        {
            RunTrial(pod);
        }
        else if (AreToolsHung && pod.Status?.Phase != "Running")
        {
            var running = new V1ContainerStatus
            {
                Name = pod.Spec.Containers[0].Name,
                State = new() { Running = new() },
            };
            Put(pod, new V1PodStatus { Phase = "Running", ContainerStatuses = [running] });
        }
        else if (!AreToolsHung && pod.Status?.Phase is not ("Succeeded" or "Failed") && !IsHeldUp(pod) && !LacksDataClaim(pod))
        {
            var error = (pod.Spec.InitContainers ?? [])
                .Concat(pod.Spec.Containers)
                .Select(program => RunProgram(pod, string.Join(' ', program.Command ?? [])))
                .FirstOrDefault(words => words is not null);
            Put(pod, new V1PodStatus { Phase = error is null ? "Succeeded" : "Failed", Message = error });
        }
    }

    private void RunTrial(V1Pod pod)
    {
        if (pod.Status?.Phase == "Succeeded" || IsHeldUp(pod))
        {
            return;
        }

        var exits = pod.Spec.Containers.Select(container => new V1ContainerStatus
        {
            Name = container.Name,
            State = new() { Terminated = new() },
        });
        Put(pod, new V1PodStatus { Phase = "Succeeded", ContainerStatuses = [.. exits] });
    }

    /// <summary>The operator creates a restore pod before its PVC, and Kubernetes does not start the pod until the PVC exists.</summary>
    private bool LacksDataClaim(V1Pod pod) =>
        pod.Spec.Volumes?.Any(volume => volume is { Name: "data", PersistentVolumeClaim: not null }) == true
        && FindClaim(pod, "data") is null;

    /// <summary>Runs one command and returns its error message, or null if the command succeeds.</summary>
    private string? RunProgram(V1Pod pod, string command)
    {
        var snapshots = FindClaim(pod, "snapshots") ?? pod.Metadata.Uid;
        if (Save().Match(command) is { Success: true } save)
        {
            if (_etcd.Save() is not { } saved)
            {
                return "context deadline exceeded";
            }

            _snapshots[(snapshots, save.Groups["file"].Value)] = saved;
            return null;
        }

        if (Restore().Match(command) is not { Success: true } restore)
        {
            return null;
        }

        if (!_snapshots.TryGetValue((snapshots, restore.Groups["file"].Value), out var snapshot))
        {
            return $"open {restore.Groups["file"].Value}: no such file or directory";
        }

        if (FindClaim(pod, "data") is { } data)
        {
            var volume = _volumes.TryGetValue(data, out var known) ? known : _volumes[data] = new(pod.Spec.NodeName);
            volume.Data = SimulatedEtcd.Restore(snapshot, restore.Groups["url"].Value, restore.Groups["token"].Value);
        }

        return null;
    }

    /// <summary>Returns the UID of the PVC that backs a pod's volume, or null if the volume has no PVC.</summary>
    private string? FindClaim(V1Pod pod, string volume) =>
        pod.Spec.Volumes?.FirstOrDefault(candidate => candidate.Name == volume)?.PersistentVolumeClaim is { } claim
            ? Store.Get(Claims, Namespace, claim.ClaimName)?.Uid
            : null;

    [GeneratedRegex(@"snapshot save (?<file>\S+)")]
    private static partial Regex Save();

    [GeneratedRegex(
        @"snapshot restore (?<file>\S+)(.*--initial-cluster-token=(?<token>\S+))?(.*--initial-advertise-peer-urls=(?<url>\S+))?"
    )]
    private static partial Regex Restore();
}
