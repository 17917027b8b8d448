using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Sandbox.Api;

namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary>Simulates an administrator who reads the operator's reports and knows the true state of the cluster.</summary>
internal sealed class SimulatedAdministrator(Simulation run)
{
    /// <summary>
    /// Applies the operator's remediation if the cluster is blocked or a change was refused. Data loss is approved only for unusable data.
    /// </summary>
    public void Respond()
    {
        if (run.Last is not (Decision<EtcdStep>.Blocked or Decision<EtcdStep>.Refused))
        {
            return;
        }

        var by = (run.Last as Decision<EtcdStep>.Blocked)?.Cause ?? ((Decision<EtcdStep>.Refused)run.Last).Cause;
        if (by.Rule.StartsWith("version-", StringComparison.Ordinal))
        {
            ChangeVersion(by.Rule == "version-downgrade");
            return;
        }

        if (by.Rule is "record-lost" or "leftovers-without-record")
        {
            run.Tell("somebody puts the record back");
            run.Kubernetes.RestoreRecord();
            return;
        }

        foreach (var repair in by.Fixes)
        {
            switch (repair)
            {
                case BlockerFix.Approve { Digest: var digest, Members: { Length: > 0 } members }
                    when !digest.Split(", ").All(run.Approvals.Contains) && members.All(IsOfNoUse):
                    run.Tell($"somebody approves that what {string.Join(", ", members)} stored goes");
                    run.Approve(digest);
                    return;
                case BlockerFix.DeletePod { Name: var pod }:
                    run.Kubernetes.Delete(Kinds.Pod, pod);
                    break;
            }
        }
    }

    /// <summary>
    /// Commits the version that the remediation suggests. This is the newest running version after a refused downgrade. Otherwise, it is
    /// the next version on the upgrade path, if there is a next version.
    /// </summary>
    private void ChangeVersion(bool cannotGoBack)
    {
        EtcdVersion[] running = [.. run.Etcd.Running.Select(member => EtcdVersion.TryParse(member.Version, out var runs) ? runs : default)];
        if (running.Length > 0)
        {
            run.Commit(spec =>
                spec with
                {
                    Version = cannotGoBack
                        ? running.Max()
                        : SimulatedFaults.Versions.Where(version => version > running.Min()).DefaultIfEmpty(running.Max()).First(),
                }
            );
        }
    }

    /// <summary>
    /// Returns whether a member's data can safely be discarded, because it is missing, damaged, or not part of the current cluster.
    /// </summary>
    private bool IsOfNoUse(string member) =>
        run.Names.ParseMemberIndex(member) is not { } index
        || run.Kubernetes.FindData(index) is not { } data
        || run.Etcd.Members.All(member => member.Id != data.Id)
        || run.Etcd.Damaged.Contains(data.Id);
}
