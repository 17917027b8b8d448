using k8s;
using k8s.Autorest;
using k8s.Models;
using Microsoft.Extensions.Logging;

namespace GitOpsOperator.Sandbox.Watches;

/// <summary>
/// The main loop of a sandbox controller. After each change, it reconciles all objects of its kind sequentially. If an API request fails,
/// it retries after a short delay.
/// </summary>
internal sealed class ControllerLoop<T>(ClusterView view, ObjectCache<T> objects, TimeProvider time, ILogger logger)
    where T : class, IKubernetesObject<V1ObjectMeta>
{
    private static readonly TimeSpan Retry = TimeSpan.FromSeconds(1);

    private readonly ChangeSignal _changed = new();

    /// <summary>Triggers the loop when objects of a kind change. Call this method before the loop starts.</summary>
    public ControllerLoop<T> WokenBy<TOther>(ObjectCache<TOther> others)
        where TOther : class, IKubernetesObject<V1ObjectMeta>
    {
        others.Notify(_changed.Set);
        return this;
    }

    public async Task RunAsync(Func<T, CancellationToken, Task> reconcile, CancellationToken cancellationToken)
    {
        await view.AllListed.WaitAsync(cancellationToken);
        while (true)
        {
            var failed = false;
            foreach (var item in objects.All)
            {
                try
                {
                    await reconcile(item, cancellationToken);
                }
                catch (Exception e) when (e is HttpOperationException or HttpRequestException)
                {
                    failed = true;
                    logger.LogWarning(
                        "{Kind} {Namespace}/{Name}: {Reason} {Answer}. Retrying",
                        typeof(T).Name,
                        item.Metadata.NamespaceProperty,
                        item.Metadata.Name,
                        e.Message,
                        (e as HttpOperationException)?.Response.Content
                    );
                }
            }

            await (failed ? _changed.WaitAsync(Retry, time, cancellationToken) : _changed.WaitAsync(cancellationToken));
        }
    }
}
