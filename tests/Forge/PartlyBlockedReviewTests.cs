using GitOpsOperator.Reconcile.Decisions;

namespace GitOpsOperator.Forge.Tests;

[Tier(Tier.Test)]
public sealed class PartlyBlockedReviewTests
{
    private static readonly Blocker Quota = new(ReconcileBlockers.WriteForbidden, "the quota is full", "Raise it");

    [GitHubFact]
    public async Task Existing_blocker_fails_only_the_changes_that_it_holds()
    {
        await using var repository = await ReviewedRepository.StartAsync();
        var document = ReviewedRepository.Document(3);
        string[] edits =
        [
            ReviewedRepository.Document(5),
            document.Replace("1Gi", "2Gi"),
            document.Replace(
                "name: orders",
                "name: orders\n  labels: {team: a}\n  annotations: {gitops-operator.dev/object-labels: team=a}"
            ),
        ];
        var heads = edits.Select((edit, index) => repository.Propose(index + 1, files: (ReviewedRepository.File, edit))).ToList();
        async Task<string> ReviewAsync()
        {
            await repository.PassAsync();
            return string.Join(' ', heads.Select(head => repository.Forge.Statuses.Last(status => status.Commit == head).State));
        }

        repository.Clusters.Amend = (manifest, plan) =>
            plan with
            {
                Verdict = PlanVerdict.Waits,
                Stop = Quota with { HeldPart = manifest.Fields["spec.storage.size"] },
            };
        Assert.Equal("success pending success", await ReviewAsync());
        Assert.Contains("already blocked", repository.Comment(1).Split("<details")[0]);

        repository.Clusters.Amend = (_, plan) => plan with { Verdict = PlanVerdict.Refused, Stop = Quota };
        Assert.Equal("failure failure success", await ReviewAsync());

        // The next poll notices a fix in Kubernetes without a new commit.
        repository.Clusters.Amend = (_, plan) => plan;
        Assert.Equal("success success success", await ReviewAsync());
    }

    [GitHubFact]
    public async Task Skipped_check_and_emergency_stop_are_visible_and_pass()
    {
        await using var repository = await ReviewedRepository.StartAsync();
        repository.Clusters.Amend = (_, plan) => plan with { NotChecked = ["quotas: missing <b>permission"] };
        repository.Clusters.Halts = new(["stopped by <b>hand"]);
        repository.Propose(1, files: (ReviewedRepository.File, ReviewedRepository.Document(5)));

        await repository.PassAsync();

        var status = Assert.Single(repository.Forge.Statuses);
        Assert.Equal("success", status.State);
        Assert.StartsWith("Partly checked. 4 steps for 1 of 1 cluster, with 1 warning. Not checked: ", status.Description);
        var visibleText = repository.Comment(1).Split("<details")[0];
        Assert.Contains("Not checked: quotas", visibleText);
        Assert.Contains("stopped by", visibleText);
        Assert.DoesNotContain(" <b>", visibleText);
    }
}
