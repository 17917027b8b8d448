using GitOpsOperator.Domains.Alertmanager.Rendering;
using GitOpsOperator.Monitoring.Steps.Comparison;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Decisions.Approvals;

namespace GitOpsOperator.Domains.Alertmanager.Steps;

public sealed class AlertmanagerComparison(AlertmanagerDesired desired, AlertmanagerLive live, AlertmanagerHashes hashes) : ServerComparison
{
    public override AlertmanagerDesired Desired { get; } = desired.WithLiveState(live);

    public override AlertmanagerLive Live => live;

    public override AlertmanagerNames Names => live.Names;

    public override ServerMessages Messages => AlertmanagerBlockers.Messages;

    public override AlertmanagerFileComparison Files => field ??= new(this);

    public override AlertmanagerPodComparison Pods => field ??= new(this, hashes);

    public override AlertmanagerProcessComparison Processes => field ??= new(this);

    public override ImmutableArray<DataEffect> Losses => AlertmanagerLosses.FindDataLosses(this);

    public override Blocker CreateApprovalBlocker(ImmutableArray<DataEffect> losses, string digest) =>
        AlertmanagerLosses.CreateApprovalBlocker(this, losses, digest);

    protected override bool HasUnstoredState => live.KeptVersion is null || CanStoreMissingSourcesOrSpec();

    public override AlertmanagerLive BuildConfirmedState(ServerFiles files, bool isFullyRolledOut, DateTimeOffset now) =>
        (AlertmanagerLive)base.BuildConfirmedState(files, isFullyRolledOut, now) with
        {
            KeptVersion = isFullyRolledOut ? Desired.Version : live.KeptVersion,
        };

    /// <summary>
    /// Returns true if the operator can add missing details to the stored last known good configuration. These details are the list of
    /// merged AlertmanagerConfigs and the spec, and they can be added only if the Secret has room. The operator needs both to build a
    /// fallback configuration.
    /// </summary>
    private bool CanStoreMissingSourcesOrSpec()
    {
        var storedFiles = live.Confirmed!;
        if (storedFiles is { Sources: not null, Spec: not null })
        {
            return false;
        }

        var newSecret = AlertmanagerRendering.RenderConfirmedSecret(Desired, live with { Confirmed = live.Rendered.Files });
        var newFiles = ConfirmedConfiguration.Read(newSecret)!;
        var addsSources = storedFiles.Sources is null && newFiles.Sources is not null;
        var addsSpec = storedFiles.Spec is null && newFiles.Spec is not null;
        return addsSources || addsSpec;
    }
}
