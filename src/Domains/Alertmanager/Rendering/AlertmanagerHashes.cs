using GitOpsOperator.Monitoring.Rendering;

namespace GitOpsOperator.Domains.Alertmanager.Rendering;

public sealed record AlertmanagerHashes()
    : ServerHashes(
        (desired, existing) => AlertmanagerRendering.RenderGoverningService((AlertmanagerDesired)desired, existing),
        (desired, _) => AlertmanagerRendering.CreateWorkload((AlertmanagerDesired)desired)
    )
{
    public static readonly AlertmanagerHashes Rendered = new();
}
