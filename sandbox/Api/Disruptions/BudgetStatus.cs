using System.Globalization;
using System.Text.Json.Nodes;

namespace GitOpsOperator.Sandbox.Api.Disruptions;

/// <summary>
/// Updates the status of PodDisruptionBudgets. Kubernetes uses a separate controller for this. The sandbox runs it inside the API server,
/// together with the eviction endpoint that checks the budgets.
/// </summary>
internal sealed class BudgetStatus(Store store, TimeProvider time)
{
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            // The store closes a subscription that falls behind. Each new subscription recounts all budgets, so no change is missed.
            using var changes = store.Subscribe(null, null, store.Revision);
            Count(_ => true);
            while (await changes.Changes.WaitToReadAsync(cancellationToken))
            {
                var budgets = new HashSet<string>(StringComparer.Ordinal);
                var namespaces = new HashSet<string>(StringComparer.Ordinal);
                while (changes.Changes.TryRead(out var change))
                {
                    if (change.Object.Kind == Kinds.PodDisruptionBudget)
                    {
                        budgets.Add(change.Object.Uid);
                    }
                    else if (change.Object.Kind.IsPod || (Kinds.Scalable.Contains(change.Object.Kind) && HasPods(change.Object.Namespace)))
                    {
                        namespaces.Add(change.Object.Namespace);
                    }
                }

                if (budgets.Count + namespaces.Count > 0)
                {
                    Count(budget => budgets.Contains(budget.Uid) || namespaces.Contains(budget.Namespace));
                }
            }
        }
    }

    /// <summary>Checks whether the namespace has pods. Without pods, a change to a replica count cannot affect a budget.</summary>
    private bool HasPods(string @namespace) => store.List(Kinds.Pod, @namespace).Objects.Count > 0;

    private void Count(Func<StoredObject, bool> isConcerned)
    {
        lock (store.Gate)
        {
            foreach (var stored in store.List(Kinds.PodDisruptionBudget, null).Objects.Where(isConcerned))
            {
                var node = stored.ToNode();
                var status = CreateStatus(node, BudgetCount.Of(node, store));
                if (!JsonNode.DeepEquals(node["status"], status))
                {
                    node["status"] = status;
                    store.Put(stored.Kind, node);
                }
            }
        }
    }

    private JsonObject CreateStatus(JsonObject budget, BudgetCount count)
    {
        var status = (budget["status"]?.DeepClone() as JsonObject) ?? [];
        status["disruptionsAllowed"] = count.Allowed;
        status["currentHealthy"] = count.Healthy;
        status["desiredHealthy"] = count.Desired;
        status["expectedPods"] = count.Expected;
        status["observedGeneration"] = budget.Number("metadata", "generation") ?? 0;
        status["conditions"] = new JsonArray(Condition(budget, count));

        // Round-trip through JSON, so that the result can be compared with the stored status.
        return JsonNode.Parse(Json.Bytes(status))!.AsObject();
    }

    private JsonObject Condition(JsonObject budget, BudgetCount count)
    {
        var (value, reason) = count switch
        {
            { Error: not null } => ("False", "SyncFailed"),
            { Allowed: > 0 } => ("True", "SufficientPods"),
            _ => ("False", "InsufficientPods"),
        };
        var before = budget.Items("status", "conditions").FirstOrDefault(condition => condition.Text("type") == "DisruptionAllowed");
        var since = before.Text("status") == value ? before.Text("lastTransitionTime") : null;
        return new()
        {
            ["type"] = "DisruptionAllowed",
            ["status"] = value,
            ["reason"] = reason,
            ["message"] = count.Error ?? "",
            ["observedGeneration"] = budget.Number("metadata", "generation") ?? 0,
            ["lastTransitionTime"] = since ?? time.GetUtcNow().ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture),
        };
    }
}
