using System.Net;
using GitOpsOperator.Preview;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Objects.Writing;

namespace GitOpsOperator.Operator.PullRequests;

/// <param name="RefreshInterval">How long the preview of an unchanged pull request is reused.</param>
internal sealed record AlertPreviewSettings(bool IsEnabled, PreviewLimits Limits, TimeSpan RefreshInterval);

/// <summary>Previews the effect of manifests on alerts. A failure is reported in the preview instead of being thrown.</summary>
internal sealed partial class AlertPreviewer(
    IEnumerable<IClusterDomain> domains,
    AlertPreviewSettings settings,
    TimeProvider time,
    ILogger<AlertPreviewer> logger
)
{
    public bool IsEnabled => settings.IsEnabled;

    public TimeSpan RefreshInterval => settings.RefreshInterval;

    /// <param name="listClusters">Lists all clusters that the preview may read, including those that do not change.</param>
    public async Task<AlertPreview> PreviewAsync(Func<IEnumerable<PreviewedCluster>> listClusters, CancellationToken cancellationToken)
    {
        try
        {
            var clusters = listClusters().OrderBy(cluster => cluster.Key).ToList();
            var builder = new AlertPreviewBuilder(
                PairWithDomain<IAlertSource>(clusters),
                PairWithDomain<IAlertRouter>(clusters),
                settings.Limits,
                time
            );
            return await builder.BuildAsync(cancellationToken);
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            // The message of an unexpected exception could contain data from the live system.
            LogFailed(error);
            var cause = error is StaleViewException or KubernetesCallException or MissingSpecException
                ? error.Message.TrimEnd('.')
                : $"internal error ({error.GetType().Name}). See the log for details";
            var isTemporary = error is StaleViewException or KubernetesCallException { StatusCode: not HttpStatusCode.Forbidden };
            return AlertPreview.Empty with
            {
                Notes = [$"the preview is not available: {cause}"],
                Failure = cause,
                TemporaryFailure = isTemporary ? cause : null,
            };
        }
    }

    private List<(PreviewedCluster, TDomain)> PairWithDomain<TDomain>(IEnumerable<PreviewedCluster> clusters) =>
        [
            .. from cluster in clusters
            from domain in domains.Where(domain => domain.Domain == cluster.Key.Domain).OfType<TDomain>()
            select (cluster, domain),
        ];

    [LoggerMessage(Level = LogLevel.Warning, Message = "cannot compute the alert preview")]
    private partial void LogFailed(Exception error);
}
