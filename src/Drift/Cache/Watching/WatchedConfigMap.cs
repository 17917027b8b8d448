using Microsoft.Extensions.Logging;

namespace GitOpsOperator.Drift.Cache.Watching;

/// <summary>Watches one ConfigMap by name. The ConfigMap does not have to exist.</summary>
public sealed class WatchedConfigMap
{
    private readonly ChangeSignal _changes = new();
    private readonly Reflector<V1ConfigMap> _reflector;

    /// <param name="onChanged">Called on any thread when the ConfigMap is added, changed or deleted.</param>
    internal WatchedConfigMap(ReflectorFactory reflectors, string @namespace, string name, Action onChanged)
    {
        Namespace = @namespace;
        Name = name;
        var collection = new ApiCollection(ApiResources.ConfigMaps, @namespace) { FieldSelector = $"metadata.name={name}" };
        void NotifyOfChange(V1ConfigMap _)
        {
            _changes.Notify();
            onChanged();
        }

        _reflector = reflectors.Create<V1ConfigMap>(collection, prune: configMap => configMap, NotifyOfChange);
    }

    /// <summary>Creates a standalone watch for a ConfigMap, without a <c>KubernetesCache</c>.</summary>
    public static WatchedConfigMap Create(
        ApiConnection connection,
        string @namespace,
        string name,
        TimeSpan maxAge,
        TimeProvider time,
        ILogger logger
    )
    {
        var reflectors = new ReflectorFactory(connection.Reader, connection.Liveness, maxAge, time, logger);
        return new(reflectors, @namespace, name, onChanged: () => { });
    }

    public string Namespace { get; }

    public string Name { get; }

    /// <summary>The ConfigMap. Null if it does not exist.</summary>
    public V1ConfigMap? Current => _reflector.Snapshot.Objects.GetValueOrDefault(new(Namespace, Name));

    public Task WaitSyncedAsync(CancellationToken cancellationToken) => _reflector.Synced.WaitAsync(cancellationToken);

    public async Task WaitAsync(Func<V1ConfigMap?, bool> condition, CancellationToken cancellationToken)
    {
        while (true)
        {
            var changeCount = _changes.Count;
            if (condition(Current))
            {
                return;
            }

            await _changes.WaitAsync(changeCount, cancellationToken);
        }
    }

    public Task RunAsync(CancellationToken cancellationToken) => _reflector.RunAsync(cancellationToken);
}
