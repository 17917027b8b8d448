using GitOpsOperator.Reconcile.Decisions;

namespace GitOpsOperator.Domains.Etcd.Tests.ModelChecks;

/// <summary>Runs one model check and reports its results.</summary>
internal static class Exploration
{
    private const int TooMany = 2_000_000;

    // A single fault may require manual intervention only in these cases. The only copy of the data is lost. Three new members in a row
    // fail to start. A user deletes a StatefulSet and orphans its pod. A node is lost, including the node of the first member. A new member
    // cannot start. The network between the voters is partitioned. A user removes one of two members, and the remaining member's list is
    // not enough to confirm the removal.
    private static readonly string[] Ends =
    [
        "Converged",
        "Blocked joins-keep-failing",
        "Blocked member-without-node",
        "Blocked member-cannot-start",
        "Blocked voters-disconnected",
        "Blocked departure-unconfirmed",
        "Blocked seed-does-not-start",
        "Blocked pod-without-statefulset",
        "Blocked quorum-lost",
        "Blocked nothing-left",
    ];

    // An upgrade may also stop because the new version fails to start or the version change is not allowed. The planner detects a
    // disallowed change late if Git is reverted while the last member is unresponsive, and that member then recovers with the new version.
    private static readonly string[] EndsOfUpgrades =
    [
        .. Ends,
        "Blocked update-failed",
        "Blocked snapshot-failed",
        "Blocked version-jump",
        "Blocked version-downgrade",
        "Refused version-downgrade",
        "Refused version-jump",
    ];

    /// <param name="until">The property whose violation stops the search, or null to explore all states.</param>
    public static Explorer Run(
        Func<EtcdDesired, EtcdLive, Decision<EtcdStep>> next,
        Scope scope,
        bool ephemeral = false,
        string? until = null
    )
    {
        var explorer = new Explorer(next, scope);
        explorer.Explore(ephemeral, TooMany, until, TestContext.Current.CancellationToken);
        return explorer;
    }

    /// <summary>
    /// Asserts that no property was violated, that every desired size was reached, and that all terminal states are allowed.
    /// </summary>
    /// <param name="further">The terminal states to allow in addition to the states that a single fault can cause.</param>
    public static void AssertSafe(Explorer explorer, Scope scope, ITestOutputHelper output, params string[] further)
    {
        output.WriteLine(
            $"states explored: {explorer.States}, transitions: {explorer.Transitions} (up to {scope.Largest} members, "
                + $"{scope.Versions} versions, {scope.Faults} wrong at once)"
        );
        foreach (var (end, times) in explorer.Ends)
        {
            output.WriteLine($"  ends {end}: {times}");
        }

        Assert.True(explorer.Broken.Count == 0, string.Join("\n\n", explorer.Broken.Select(b => $"{b.Key}:\n  {b.Value}")));
        Assert.True(explorer.Ends["Converged"] >= (scope.Resizing ? scope.Largest : 1));
        Assert.Empty(explorer.Ends.Keys.Except([.. scope.Versions > 1 ? EndsOfUpgrades : Ends, .. further]));
    }
}
