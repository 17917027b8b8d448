using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Sandbox.Api;

namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary>Whoever reads what the operator says, and knows what is true.</summary>
internal sealed class SimulatedPerson(Simulation run)
{
    /// <summary>What somebody does who reads the remediation and knows what is true.</summary>
    public void Answer()
    {
        if (run.Last is not (Decision<EtcdStep>.Blocked or Decision<EtcdStep>.Refused))
        {
            return;
        }

        var by = (run.Last as Decision<EtcdStep>.Blocked)?.By ?? ((Decision<EtcdStep>.Refused)run.Last).By;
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

        foreach (var cure in by.Cures)
        {
            switch (cure)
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

    /// <summary>To what all run already or soon will, or one release on where there is one, as is advised.</summary>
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
    /// Whether somebody who knows everything would give up what a member has stored: it follows another history.
    /// </summary>
    private bool IsOfNoUse(string member) =>
        run.Names.IndexOfMember(member) is not { } index
        || run.Kubernetes.DataOf(index) is not { } data
        || run.Etcd.Members.All(member => member.Id != data.Id)
        || run.Etcd.Damaged.Contains(data.Id);
}
