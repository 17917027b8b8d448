using Microsoft.Extensions.Logging;

namespace GitOpsOperator.Drift.Cache.Watching;

/// <summary>Creates reflectors that share the process's API server connection.</summary>
public sealed record ReflectorFactory(ApiReader Reader, ApiLiveness Liveness, TimeSpan MaxAge, TimeProvider Time, ILogger Logger)
{
    private readonly MissingKinds _missingKinds = new(Logger);

    public Reflector<T> Create<T>(ApiCollection collection, Func<T, T> prune, Action<T> onChanged)
        where T : class, IKubernetesObject<V1ObjectMeta> =>
        new(Reader, Liveness, collection, prune, onChanged, MaxAge, Time, _missingKinds, Logger);
}
