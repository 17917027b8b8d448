using System.Text.RegularExpressions;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Sandbox.Storm;

/// <summary>
/// Simulates an administrator. If the cluster has been blocked for a while, this class follows the operator's remediation advice.
/// </summary>
internal sealed partial class StormAdministrator(StormContext scene, Random random)
{
    private const string MemberName = DesiredCluster.Name + "-[0-9]+";

    /// <summary>The group is atomic, so that backtracking cannot split one list into two.</summary>
    private const string MemberList = "(?>" + MemberName + "(?:, " + MemberName + ")*)";

    /// <summary>How often the administrator reads the status.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan OfTruth = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan OfNodes = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan OfStoppedRollouts = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan OfTheRest = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan OfOldVolumes = TimeSpan.FromSeconds(120);

    private (string Rule, DateTimeOffset Since) _reported = ("", DateTimeOffset.MinValue);
    private (string Digests, DateTimeOffset Since) _offered = ("", DateTimeOffset.MinValue);

    /// <summary>Returns the name under which the journal counts how often the cluster has started to report a rule.</summary>
    public static string BlockedBy(string rule) => $"blocked by {rule}";

    /// <summary>Reads the cluster's status, and intervenes if the cluster has been blocked long enough.</summary>
    public async Task LookAsync(CancellationToken cancellationToken)
    {
        await scene.RefreshDamagedAsync(cancellationToken);
        for (var ended = await scene.Programs.RestartEndedOperatorsAsync(); ended > 0; ended--)
        {
            scene.Journal.Count("operator exited unexpectedly");
        }

        await ApproveUntestedAsync(cancellationToken);
        var status = await scene.Desired.StatusAsync(DesiredCluster.Name, cancellationToken);
        var rule = status?.Blocked?.Rule ?? "";
        if (rule != _reported.Rule)
        {
            _reported = (rule, scene.Time.GetUtcNow());
            if (rule.Length > 0)
            {
                scene.Journal.Count(BlockedBy(rule));
                scene.Journal.Tell($"the operator reports {status}");
            }
        }

        if (rule is "" or StormStatus.WindowRule or StormStatus.WaveRule)
        {
            await GiveUpOldVolumesAsync(cancellationToken);
            return;
        }

        var stands = scene.Time.GetUtcNow() - _reported.Since;
        var response = rule switch
        {
            "two-histories" or "departure-unconfirmed" => stands > OfTruth && await ChooseAsync(status!.Blocked!, cancellationToken),
            "member-without-node" => stands > OfNodes && await ReturnOrApproveAsync(status!.Blocked!, cancellationToken),
            "pod-does-not-end" => stands > OfNodes && await EndPodAsync(status!.Blocked!, cancellationToken),
            _ => stands > OfTheRest && await BringBackAsync(rule, cancellationToken),
        };
        if (response)
        {
            scene.Journal.Count($"answered {rule}");
            _reported = (rule, scene.Time.GetUtcNow());
        }
    }

    /// <summary>
    /// Approves a change that the canary can no longer pass. This happens if the operator fetched an edit of <c>orders</c> in the same poll
    /// as the commit that broke the canary. The offer is read from the summary, because the cluster's status may show another blocker.
    /// </summary>
    private async Task ApproveUntestedAsync(CancellationToken cancellationToken)
    {
        var summary = scene.Desired.IsCanaryIntact ? await scene.Desired.ReadStatusFileAsync("README.md", cancellationToken) : null;
        var digests = WaveOffer().Match(summary ?? "").Groups[1].Value;
        if (digests != _offered.Digests)
        {
            _offered = (digests, scene.Time.GetUtcNow());
        }

        if (digests.Length > 0 && scene.Time.GetUtcNow() - _offered.Since > OfStoppedRollouts && scene.Desired.WaveApprovals.Add(digests))
        {
            scene.Journal.Tell("the administrator approves a change that the canary has not passed");
            scene.Journal.Count("untested change approved");
            scene.Rollouts.Allow(scene.Desired.Settings);
            await scene.Desired.PushAsync("Skip the canary", cancellationToken);
        }
    }

    /// <summary>Resolves divergent histories, either by committing the requested approval or by removing the damaged member.</summary>
    private async Task<bool> ChooseAsync(StormStatus.Blocker blocked, CancellationToken cancellationToken)
    {
        var minority = scene.Damaged.OrderBy(entry => entry.Value).Select(entry => entry.Key).FirstOrDefault();
        if (
            minority is not null
            && random.Next(2) == 0
            && HistoryOffer().Matches(blocked.Remediation).FirstOrDefault(match => !match.Groups[2].Value.Split(", ").Contains(minority))
                is { } kept
        )
        {
            scene.Journal.Tell($"the administrator approves keeping the history of {kept.Groups[2].Value} instead of {minority}");
            scene.Journal.Count("history chosen by approval");
            scene.Desired.Approval = kept.Groups[1].Value;
            await scene.Desired.PushAsync($"{minority} is wrong", cancellationToken);
            return true;
        }

        if (minority is not null && await scene.TakeAwayAsync(minority, cancellationToken))
        {
            return true;
        }

        return await BringBackAsync(blocked.Rule, cancellationToken);
    }

    /// <summary>
    /// Either restores a failed node or approves the loss of its member. After an approval, the node can still return later.
    /// </summary>
    private async Task<bool> ReturnOrApproveAsync(StormStatus.Blocker blocked, CancellationToken cancellationToken)
    {
        if (
            random.Next(2) == 0
            && scene.NodeDown is not null
            && scene.Damaged.Count < (scene.Desired.Size - 1) / 2
            && Approval().Match(blocked.Remediation) is { Success: true } approval
            && Member().Match(blocked.Reason) is { Success: true } member
            && await scene.IsHealthyWithoutAsync(member.Value, cancellationToken)
        )
        {
            scene.Journal.Tell($"the administrator approves the loss of {member.Value}");
            scene.Journal.Count("member on a failed node declared lost");
            scene.Damage(member.Value);
            scene.Desired.Approval = approval.Groups[1].Value;
            await scene.Desired.PushAsync($"{member.Value} is lost", cancellationToken);
            return true;
        }

        return await BringBackAsync("member-without-node", cancellationToken);
    }

    private async Task<bool> EndPodAsync(StormStatus.Blocker blocked, CancellationToken cancellationToken)
    {
        if (
            scene.NodeDown is { } downNode
            && Member().Match(blocked.Reason) is { Success: true } member
            && (await scene.Sight.MembersAsync(cancellationToken)).Any(entry => entry.Name == member.Value && entry.Node == downNode)
            && await scene.IsHealthyWithoutAsync(member.Value, cancellationToken)
        )
        {
            scene.Journal.Tell($"the administrator force-deletes the pod of {member.Value} because node {downNode} is down");
            return await StormContext.TryAsync(() =>
                scene.Client.CoreV1.DeleteNamespacedPodAsync(
                    $"{member.Value}-0",
                    DirectClusterObserver.Namespace,
                    new V1DeleteOptions { GracePeriodSeconds = 0 },
                    cancellationToken: cancellationToken
                )
            );
        }

        return await BringBackAsync("pod-does-not-end", cancellationToken);
    }

    private async Task<bool> BringBackAsync(string rule, CancellationToken cancellationToken)
    {
        if (scene.Lasting == 0)
        {
            return false;
        }

        scene.Journal.Tell($"the administrator removes all active faults to resolve {rule}");
        await scene.HealAsync(but: null, cancellationToken);
        return true;
    }

    /// <summary>Removes damaged members that do not recover, as an administrator would remove a member with a broken disk.</summary>
    private async Task GiveUpOldVolumesAsync(CancellationToken cancellationToken)
    {
        var now = scene.Time.GetUtcNow();
        foreach (var (member, since) in scene.Damaged.Where(entry => now - entry.Value > OfOldVolumes).ToList())
        {
            if (scene.Volumes.Has($"data-{member}-0") && scene.NodeDown is null && await scene.TakeAwayAsync(member, cancellationToken))
            {
                scene.Journal.Count("damaged member removed without an operator request");
            }
        }
    }

    [GeneratedRegex("gitops-operator.dev/approve: \"([0-9a-f]+)\"")]
    private static partial Regex Approval();

    [GeneratedRegex("Stopped:.*gitops-operator.dev/approve: \"([0-9a-f,]+)\"")]
    private static partial Regex WaveOffer();

    /// <summary>
    /// Matches an approval digest (group 1), followed by the members to keep (group 2) and then the members to discard. The status has no
    /// typed field for these values, so the pattern relies on their order and ignores the words between them.
    /// </summary>
    [GeneratedRegex("\"([0-9a-f]{16})\"[^\"]*?(" + MemberList + ")[^\"]*?" + MemberList)]
    private static partial Regex HistoryOffer();

    [GeneratedRegex(MemberName)]
    private static partial Regex Member();
}
