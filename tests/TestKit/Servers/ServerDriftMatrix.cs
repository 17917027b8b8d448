using GitOpsOperator.Monitoring.Steps.Comparison;
using GitOpsOperator.Monitoring.Steps.Execution;
using GitOpsOperator.TestKit.Drift;

namespace GitOpsOperator.TestKit.Servers;

/// <summary>Edits or deletes every object of a Prometheus or Alertmanager, and compares the drift report with the raw objects.</summary>
internal sealed class ServerDriftMatrix(ObservedCluster cluster, Func<Task<(ServerComparison Context, ServerRendering Rendering)>> observe)
{
    public static MatrixTheoryData<EditOperation, bool> Cases => new(Enum.GetValues<EditOperation>(), [false, true]);

    public async Task AssertEditsAsync(EditOperation operation, bool recreatesPods)
    {
        var edits = (await ListEditableAsync()).SelectMany(item => MatrixEdit.Create(item, operation)).ToArray();
        await Task.WhenAll(edits.Select(cluster.Raw.ApplyAsync));
        Assert.Empty(edits.Select(edit => edit.Target).Except(await ListDriftedAsync()));
        if (recreatesPods)
        {
            await cluster.RecreatePodsAsync();
        }

        await RevertAsync();
        var edited = (await cluster.Raw.ListOwnedAsync()).Where(item => edits.Any(edit => edit.IsPresentIn(item)));
        Assert.Equal(edited.Select(RawObjects.FormatTarget).ToHashSet(), await ListDriftedAsync());

        await cluster.RecreatePodsAsync();
        Assert.Empty(await ListDriftedAsync());
    }

    /// <summary>StatefulSets are deleted last, because the report omits the dependent objects of a missing StatefulSet.</summary>
    public async Task AssertDeletionsAsync()
    {
        foreach (var item in (await ListEditableAsync()).OrderBy(item => ($"{item["kind"]}" == "StatefulSet", $"{item["kind"]}" == "Pod")))
        {
            await cluster.Raw.DeleteAsync(RawObjects.FormatTarget(item));
            var isDrift = $"{item["kind"]}" != "Pod";
            Assert.Equal(isDrift, (await ListDriftedAsync()).Contains(RawObjects.FormatTarget(item)));
        }
    }

    /// <summary>The stored last known good state is the operator's record, which is not derived from Git.</summary>
    private async Task<List<JsonNode>> ListEditableAsync()
    {
        var record = $"Secret/{(await observe()).Context.Names.ConfirmedSecret}";
        return (await cluster.Raw.ListOwnedAsync()).FindAll(item =>
            !RawObjects.FormatTarget(item).StartsWith(record, StringComparison.Ordinal)
        );
    }

    private async Task RevertAsync()
    {
        await cluster.SettleAsync();
        var (context, rendering) = await observe();
        foreach (var fact in context.Live.Drifts)
        {
            await (
                fact.Reverts
                    ? cluster.RevertAsync(context, rendering, fact.Target)
                    : cluster.Raw.FollowAdviceAsync(fact.Target, fact.Action)
            );
        }
    }

    private async Task<HashSet<string>> ListDriftedAsync()
    {
        await cluster.SettleAsync();
        return [.. (await observe()).Context.Live.Drifts.Where(fact => fact.IsDrift).Select(fact => fact.Target)];
    }
}
