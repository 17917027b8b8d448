using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Cache.Api;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Objects.Drifts;
using GitOpsOperator.Reconcile.Objects.Writing;
using GitOpsOperator.Sandbox.Api;
using k8s;
using k8s.Autorest;
using k8s.Models;
using Microsoft.Extensions.Logging.Abstractions;

namespace GitOpsOperator.TestKit.Drift;

/// <summary>Makes manual edits to objects on an API server, one edit at a time. The operator must revert or report each edit.</summary>
public sealed class ManualEditRunner : IAsyncDisposable
{
    private const string Somebody = "kubectl-edit";

    private readonly ApiServer _server;
    private readonly ApiConnection _connection;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _watching;
    private readonly OwnerId _owner;

    private ManualEditRunner(ApiServer server, OwnerId owner)
    {
        _server = server;
        _owner = owner;
        var maxAge = TimeSpan.FromMinutes(5);
        _connection = ApiConnection.Open(server.ClientConfiguration(), maxAge, TimeProvider.System);
        var cache = new KubernetesCache(_connection, owner, new() { MaxAge = maxAge }, TimeProvider.System, NullLoggerFactory.Instance);
        View = new KubernetesView(cache, secrets: true, networkPolicies: true);
        _watching = cache.RunAsync(_stop.Token);
        Objects = new OwnedObjects(_connection.Client, View, Leadership.Unconditional, TimeProvider.System);
    }

    public KubernetesView View { get; }

    public OwnedObjects Objects { get; }

    public KubernetesClientConfiguration Configuration => _server.ClientConfiguration();

    public DriftDetector CreateDetector() => new(Client, View, TimeProvider.System);

    public IKubernetes Client => _connection.Client;

    public static async Task<ManualEditRunner> StartAsync(OwnerId owner, CancellationToken cancellationToken)
    {
        var edits = new ManualEditRunner(await ApiServer.StartAsync(new(), cancellationToken), owner);
        await edits.View.WaitSyncedAsync(cancellationToken);
        return edits;
    }

    /// <summary>
    /// Applies an object and makes each possible edit in turn. After each edit, runs the operator's drift detection and repair.
    /// </summary>
    /// <param name="applied">Returns the object as it was applied.</param>
    /// <param name="rendered">
    /// Returns the object as it is rendered now. The result may include a commit that has not been rolled out yet.
    /// </param>
    /// <remarks>The assertion fails if an edit is neither reverted nor reported, or if a revert also applies the pending commit.</remarks>
    public Task AssertSeenAsync<T>(WritableKind<T> kind, Func<T> applied, Func<T> rendered, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<V1ObjectMeta> =>
        AssertAsync(
            kind,
            applied,
            before => FaultAsync(kind, ObjectKey.From(before), before, applied(), rendered, cancellationToken),
            cancellationToken
        );

    /// <summary>
    /// Applies an object and makes each possible edit in turn. After each edit, applies the newly rendered object merged with the edit.
    /// </summary>
    /// <remarks>The assertion fails if an edit is lost.</remarks>
    public Task AssertKeptAsync<T>(WritableKind<T> kind, Func<T> applied, Func<T> rendered, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<V1ObjectMeta> =>
        AssertAsync(
            kind,
            applied,
            async before =>
            {
                var changed = await kind.ReadAsync(ObjectKey.From(before), cancellationToken);
                if (!Ownership.IsOwned(changed.Metadata, _owner))
                {
                    return null;
                }

                await Objects.ApplyAsync(kind, ManualEditMerger.MergeEdits(rendered(), applied(), changed), cancellationToken);
                var after = await kind.ReadAsync(ObjectKey.From(before), cancellationToken);
                return ListChanges(applied(), changed)
                    .Except(ListChanges(rendered(), after))
                    .Select(lost => $"{lost} is lost")
                    .FirstOrDefault();
            },
            cancellationToken
        );

    /// <summary>
    /// Returns the manual changes to an object's spec. Ignores pod template annotations, which record the inputs of the rendering.
    /// </summary>
    private static IEnumerable<string> ListChanges<T>(T rendered, T live)
        where T : IKubernetesObject<V1ObjectMeta> =>
        ObjectDrift
            .Compare(rendered, live)
            .Where(fact =>
                fact.Class == DriftClass.Drift
                && fact.Path.StartsWith("spec", StringComparison.Ordinal)
                && !fact.Path.StartsWith("spec.template.metadata.annotations", StringComparison.Ordinal)
            )
            .Select(fact => $"{fact.Path}: {fact.Live ?? "nothing"}");

    /// <param name="find">
    /// Receives the object as it was before an edit. Returns a failure message, or null if the edit was handled correctly.
    /// </param>
    private async Task AssertAsync<T>(
        WritableKind<T> kind,
        Func<T> applied,
        Func<T, Task<string?>> find,
        CancellationToken cancellationToken
    )
        where T : class, IKubernetesObject<V1ObjectMeta>
    {
        var unseen = new List<string>();
        var key = ObjectKey.From(applied());
        var tried = 0;
        var editCount = 0;
        foreach (var edit in ManualObjectEdit.Of(applied()))
        {
            if (tried++ > 0)
            {
                await kind.DeleteAsync(key, new V1DeleteOptions(), cancellationToken);
            }

            await Objects.ApplyAsync(kind, applied(), cancellationToken);
            var before = await kind.ReadAsync(key, cancellationToken);
            if (
                !await IsTakenAsync(before, edit, cancellationToken)
                || Content(await kind.ReadAsync(key, cancellationToken)) == Content(before)
            )
            {
                // Kubernetes rejected the edit, or replaced the removed field with its default.
                continue;
            }

            editCount++;
            if (await find(before) is { } error)
            {
                unseen.Add($"{applied().Kind}{edit.Name}: {error}");
            }
        }

        Assert.True(editCount > 5, $"only {editCount} changes of {applied().Kind} were possible");
        Assert.True(unseen.Count == 0, string.Join('\n', unseen));
    }

    private async Task<string?> FaultAsync<T>(
        WritableKind<T> kind,
        ObjectKey key,
        T before,
        T applied,
        Func<T> rendered,
        CancellationToken cancellationToken
    )
        where T : class, IKubernetesObject<V1ObjectMeta>
    {
        var changed = await kind.ReadAsync(key, cancellationToken);
        if (!Ownership.IsOwned(changed.Metadata, _owner))
        {
            // The edit changed the object's owner. The operator reports foreign-objects in the status and does not modify the object.
            return null;
        }

        var known = ObjectDrift.Compare(rendered(), before).Select(fact => fact.FieldKey).ToHashSet();
        var facts = ObjectDrift.Compare(rendered(), changed);
        var found = facts.Where(fact => !known.Contains(fact.FieldKey) || fact.Class == DriftClass.Drift).ToArray();
        if (found.Length == 0)
        {
            return "not seen";
        }

        if (!Array.Exists(found, fact => fact.Reverts))
        {
            return null;
        }

        try
        {
            await Objects.RevertAsync(rendered(), facts, _owner, cancellationToken);
        }
        catch (KubernetesCallException refused)
        {
            return refused.Message;
        }

        var after = await kind.ReadAsync(key, cancellationToken);
        if (ObjectDrift.Compare(rendered(), after).FirstOrDefault(fact => fact.Reverts) is { } left)
        {
            return $"{left.Path} is {left.Live} after it was reverted";
        }

        return ListTemplateChanges(applied, after).Except(ListTemplateChanges(applied, changed)).FirstOrDefault() is { } early
            ? $"{early} came with it before its turn"
            : null;
    }

    private async Task<bool> IsTakenAsync(IKubernetesObject<V1ObjectMeta> item, ManualObjectEdit edit, CancellationToken cancellationToken)
    {
        try
        {
            await PatchAsync(item, new V1Patch(edit.Patch.ToJsonString(), V1Patch.PatchType.JsonPatch), cancellationToken);
            return true;
        }
        catch (HttpOperationException)
        {
            return false;
        }
    }

    /// <summary>Patches an object with the field manager of <c>kubectl edit</c>.</summary>
    public Task PatchAsync(IKubernetesObject<V1ObjectMeta> item, V1Patch patch, CancellationToken cancellationToken)
    {
        var name = item.Metadata.Name;
        var namespaceName = item.Metadata.NamespaceProperty;
        return item switch
        {
            V1StatefulSet => Client.AppsV1.PatchNamespacedStatefulSetAsync(
                patch,
                name,
                namespaceName,
                fieldManager: Somebody,
                cancellationToken: cancellationToken
            ),
            V1Service => Client.CoreV1.PatchNamespacedServiceAsync(
                patch,
                name,
                namespaceName,
                fieldManager: Somebody,
                cancellationToken: cancellationToken
            ),
            V1ConfigMap => Client.CoreV1.PatchNamespacedConfigMapAsync(
                patch,
                name,
                namespaceName,
                fieldManager: Somebody,
                cancellationToken: cancellationToken
            ),
            V1NetworkPolicy => Client.NetworkingV1.PatchNamespacedNetworkPolicyAsync(
                patch,
                name,
                namespaceName,
                fieldManager: Somebody,
                cancellationToken: cancellationToken
            ),
            V1PodDisruptionBudget => Client.PolicyV1.PatchNamespacedPodDisruptionBudgetAsync(
                patch,
                name,
                namespaceName,
                fieldManager: Somebody,
                cancellationToken: cancellationToken
            ),
            _ => throw new NotSupportedException($"Nobody edits a {item.Kind} here"),
        };
    }

    private static string Content<T>(T item)
    {
        var fields = JsonNode.Parse(KubernetesJson.Serialize(item))!.AsObject();
        fields.Remove("status");
        var metadata = fields["metadata"]!.AsObject();
        foreach (var name in (string[])["managedFields", "resourceVersion", "generation"])
        {
            metadata.Remove(name);
        }

        return fields.ToJsonString();
    }

    /// <summary>Returns the paths at which the live pod template differs from the applied template.</summary>
    private static IEnumerable<string> ListTemplateChanges<T>(T applied, T live)
        where T : IKubernetesObject<V1ObjectMeta> =>
        ObjectDrift
            .Compare(applied, live)
            .Where(fact => fact.Class != DriftClass.Foreign && fact.Path.StartsWith("spec.template", StringComparison.Ordinal))
            .Select(fact => fact.Path);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => _watching);
        _stop.Dispose();
        _connection.Dispose();
        await _server.DisposeAsync();
    }
}
