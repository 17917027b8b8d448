using System.Globalization;
using System.Text.Json;

namespace GitOpsOperator.Demo;

/// <summary>Reads the operator's Events for the demo's clusters with <c>kubectl get events</c>.</summary>
/// <param name="kubectlAsync">Runs kubectl and returns its output.</param>
internal sealed class KubernetesEvents(Func<IReadOnlyList<string>, CancellationToken, Task<string>> kubectlAsync)
{
    private const string Operator = "gitops-operator";

    /// <summary>Returns all of the operator's Events, oldest first.</summary>
    public async Task<IReadOnlyList<KubernetesEvent>> ReadAsync(CancellationToken cancellationToken)
    {
        using var list = JsonDocument.Parse(await kubectlAsync(["get", "events", "-o", "json"], cancellationToken));
        return
        [
            .. list
                .RootElement.GetProperty("items")
                .EnumerateArray()
                .Where(item => item.TryGetProperty("reportingComponent", out var writer) && $"{writer}" == Operator)
                .OrderBy(item =>
                    ulong.Parse($"{item.GetProperty("metadata").GetProperty("resourceVersion")}", CultureInfo.InvariantCulture)
                )
                .Select(KubernetesEvent.From),
        ];
    }
}
