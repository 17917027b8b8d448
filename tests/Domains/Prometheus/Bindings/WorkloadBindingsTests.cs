using System.Text.Json.Nodes;
using GitOpsOperator.Domains.Prometheus.Bindings;

namespace GitOpsOperator.Domains.Prometheus.Tests.Bindings;

/// <summary>Tests the bindings in a monitor's status, which list each Prometheus that selects the monitor.</summary>
public sealed class WorkloadBindingsTests
{
    private static readonly ClusterKey Main = new("prometheus", "monitoring", "main");
    private static readonly ClusterKey Other = new("prometheus", "monitoring", "other");
    private static readonly DateTimeOffset Then = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly SelectedObject Selected = new("ServiceMonitor shop/web", "in the cluster", IsIncluded: true, "selected");

    [Fact]
    public void Binding_matches_the_prometheus_operator_format()
    {
        var bindings = WorkloadBindings.ComputeBindingsIfChanged(null, Main, Selected, 3, Then);

        Assert.True(
            JsonNode.DeepEquals(
                JsonNode.Parse(
                    """
                    [{"group": "monitoring.coreos.com", "resource": "prometheuses", "name": "main", "namespace": "monitoring", "conditions":
                      [{"type": "Accepted", "status": "True", "observedGeneration": 3, "lastTransitionTime": "2026-01-01T00:00:00Z"}]}]
                    """
                ),
                bindings
            ),
            bindings?.ToJsonString()
        );
    }

    [Fact]
    public void Unchanged_binding_is_not_rewritten()
    {
        var status = Status(WorkloadBindings.ComputeBindingsIfChanged(null, Main, Selected, 3, Then)!);

        Assert.Null(WorkloadBindings.ComputeBindingsIfChanged(status, Main, Selected, 3, Then.AddDays(1)));
        Assert.Null(WorkloadBindings.ComputeBindingsIfChanged(status, Other, null, 3, Then.AddDays(1)));
    }

    [Fact]
    public void Rejected_resource_gets_a_condition_with_reason_and_transition_time()
    {
        var status = Status(WorkloadBindings.ComputeBindingsIfChanged(null, Main, Selected, 3, Then)!);

        var edited = WorkloadBindings.ComputeBindingsIfChanged(status, Main, Selected, 4, Then.AddDays(1))!;
        var refused = WorkloadBindings.ComputeBindingsIfChanged(
            Status(edited),
            Main,
            Selected with
            {
                IsIncluded = false,
                Error = "no such key",
            },
            4,
            Then.AddDays(2)
        )!;

        Assert.Equal("2026-01-01T00:00:00Z", Condition(edited)["lastTransitionTime"]!.ToString());
        Assert.Equal(
            ("False", "InvalidConfiguration", "no such key", "2026-01-03T00:00:00Z"),
            (
                Condition(refused)["status"]!.ToString(),
                Condition(refused)["reason"]!.ToString(),
                Condition(refused)["message"]!.ToString(),
                Condition(refused)["lastTransitionTime"]!.ToString()
            )
        );
    }

    [Fact]
    public void Deselection_removes_only_the_binding_of_that_Prometheus()
    {
        var both = WorkloadBindings.ComputeBindingsIfChanged(
            Status(WorkloadBindings.ComputeBindingsIfChanged(null, Main, Selected, 1, Then)!),
            Other,
            Selected,
            1,
            Then
        )!;

        var left = WorkloadBindings.ComputeBindingsIfChanged(Status(both), Main, Selected with { IsIncluded = false }, 1, Then)!;

        Assert.Equal("other", Assert.Single(left)!["name"]!.ToString());
    }

    private static JsonObject Status(JsonArray bindings) => new() { ["bindings"] = bindings.DeepClone() };

    private static JsonNode Condition(JsonArray bindings) => Assert.Single(Assert.Single(bindings)!["conditions"]!.AsArray())!;
}
