namespace GitOpsOperator.Drift.Cache.Watching;

public sealed class CollectionSource<T> : IObjectSource
    where T : class, IKubernetesObject<V1ObjectMeta>
{
    private readonly Reflector<T> _reflector;
    private readonly Action<ObjectKey, T?, T> _publish;

    public CollectionSource(ReflectorFactory reflectors, ApiCollection collection, Func<T, T> prune, Action<ObjectKey, T?, T> publish)
    {
        _publish = publish;
        _reflector = reflectors.Create<T>(collection, prune, PublishChange);
    }

    public Task Synced => _reflector.Synced;

    public bool Served => _reflector.Served;

    public ViewAge Age => _reflector.Age;

    public Task RunAsync(CancellationToken cancellationToken) => _reflector.RunAsync(cancellationToken);

    private void PublishChange(T changedObject)
    {
        var key = ObjectKey.From(changedObject);
        var currentObject = _reflector.Snapshot.Objects.GetValueOrDefault(key);
        _publish(key, currentObject, changedObject);
    }
}
