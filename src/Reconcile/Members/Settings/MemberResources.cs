using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Reconcile.Members.Settings;

public static class MemberResources
{
    public static V1ResourceRequirements Render(ResourceRequirements resources) =>
        new() { Requests = Render(resources.Requests), Limits = Render(resources.Limits) };

    private static Dictionary<string, ResourceQuantity>? Render(ImmutableSortedDictionary<string, Quantity> quantities) =>
        quantities.IsEmpty ? null : quantities.ToDictionary(entry => entry.Key, entry => new ResourceQuantity($"{entry.Value}"));
}
