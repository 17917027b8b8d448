using System.Net;
using System.Security.Cryptography;
using System.Text;
using GitOpsOperator.Domains.Valkey.Live.Access;
using GitOpsOperator.Domains.Valkey.Live.Observing;
using GitOpsOperator.Domains.Valkey.Rendering;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Members;
using GitOpsOperator.Reconcile.Objects.Writing;
using k8s;
using Microsoft.Extensions.Logging;

namespace GitOpsOperator.Domains.Valkey.Steps.Execution;

/// <summary>Sends the writes of one step.</summary>
internal sealed partial class StepExecution(DomainServices services, KubernetesView view, ValkeyDesired desired, ValkeyLive live)
{
    /// <summary>kube-proxy applies changed endpoints at most once a second by default, and does not report when it has done so.</summary>
    private static readonly TimeSpan EndpointPropagation = TimeSpan.FromSeconds(2);

    private readonly OwnedObjects _objects = new(services.Kubernetes, view, services.Leadership, services.Time);
    private ValkeyRecord? _record = live.Record;
    private string? _recordVersion = live.RecordVersion;

    /// <summary>Null once the step has completed.</summary>
    public StepFailure? Failure { get; private set; } = new("the step has not completed");

    private WritableKinds Kinds => _objects.Kinds;

    private ValkeyRendering Rendering =>
        new(
            desired with
            {
                Manifest = desired.Manifest with { Policy = live.Policy ?? desired.Manifest.Policy },
            },
            _record!,
            live.Isolation
        );

    public async Task<StepOutcome> RunAsync(ValkeyStep step, CancellationToken cancellationToken)
    {
        // A decision from an outdated record could turn the current primary into a replica.
        var recordConfigMap = await OwnedObjects.FindAsync(Kinds.ConfigMaps, GetKey(live.Names.Record), cancellationToken);
        if (recordConfigMap?.ResourceVersion() != _recordVersion)
        {
            return new StepOutcome.NotYet("the record has changed since the observation");
        }

        var queries = new ServerQueries(services, view, live.Names);
        using var servers = new ServerWriter(services, queries, live);
        Write? currentWrite = null;
        var hasRejectedValue = false;
        try
        {
            if (step is RestartMember or AddReplica)
            {
                // The new pod could not start without its password.
                var defaultUser = ValkeyUser.CreateDefault(_record!.Spec, live.Names) with { Mode = LoginMode.Password };
                await EnsurePasswordExistsAsync(queries.Secrets, defaultUser, cancellationToken);
            }

            var writes = step.ListWrites(live);
            await servers.ConnectAsync(
                writes.OfType<Write.ToServer>().Where(write => !write.IsOptional).Select(write => write.Index),
                cancellationToken
            );
            foreach (var write in writes)
            {
                currentWrite = write;
                services.Leadership.EnsureLeader();
                await SendWriteAsync(write, servers, cancellationToken);
            }

            Failure = null;
            if (step is FailOver or Promote { IsFailover: true })
            {
                await RequestProbeAsync(_record!.Primary);
            }
        }
        catch (Exception error) when (error is IOException or KubernetesCallException { StatusCode: HttpStatusCode.TooManyRequests })
        {
            Failure = new(error.Message, currentWrite, error is RejectedChangeException);
            hasRejectedValue = error is ErrorReplyException { Reply.IsRejectedSetting: true };
        }

        return Failure switch
        {
            null => new StepOutcome.Done(),
            { Write: Write.SetSettings settings } when hasRejectedValue => new StepOutcome.Refused(
                new(
                    ReconcileBlockers.WriteRefused,
                    $"{live.Names.GetMember(settings.Index)} rejects its settings: {Failure.Reason.TrimEnd('.')}",
                    "Correct or revert spec.config. The operator retries automatically"
                ),
                ValkeyWrites.DescribeSettings(live, settings).Target
            ),
            _ => new StepOutcome.NotYet(Failure.Reason),
        };
    }

    /// <summary>The Service excludes a promoted replica until its next readiness probe. No error may hide the failover.</summary>
    private async Task RequestProbeAsync(int memberIndex)
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(2), services.Time);
        var pod = GetKey(live.Names.GetPod(memberIndex));
        var request = new KubeletSync(services.Kubernetes, view, services.Leadership).RequestSyncAndGetErrorAsync(
            pod,
            desired.Owner,
            _recordVersion!,
            timeout.Token
        );
        await ((Task)request).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var error = request.IsCompletedSuccessfully
            ? await request
            : request.Exception?.GetBaseException().Message ?? "the request timed out";
        if (error is not null)
        {
            LogProbeNotRequested(services.Loggers.CreateLogger<StepExecution>(), pod, error);
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "clients must wait for the next readiness probe of pod {Pod}: {Reason}")]
    private static partial void LogProbeNotRequested(ILogger logger, ObjectKey pod, string reason);

    private static async Task EnsurePasswordExistsAsync(ClusterSecrets secrets, ValkeyUser user, CancellationToken cancellationToken) =>
        await secrets.ReadPasswordsAsync(user, cancellationToken);

    private async Task SendWriteAsync(Write write, ServerWriter servers, CancellationToken cancellationToken)
    {
        try
        {
            await (
                write is Write.ToServer serverWrite
                    ? servers.SendAsync(serverWrite, _record!, cancellationToken)
                    : SendToKubernetesAsync(write, cancellationToken)
            );
        }
        catch (Exception error) when (write.IsOptional && error is IOException or KubernetesCallException or ForeignObjectException)
        {
            // A later step repeats this write and reports its error.
        }
    }

    private Task SendToKubernetesAsync(Write write, CancellationToken cancellationToken) =>
        write switch
        {
            Write.Store(var record) => StoreRecordAsync(record, cancellationToken),
            Write.Apply({ Kind: V1Secret.KubeKind } id) => ApplySecretAsync(id, cancellationToken),
            Write.Apply({ IsNamedByUser: true } id) => ApplyNamedServiceAsync(id, live.Routed, cancellationToken),
            Write.Apply(var id) => ApplyAsync(Render(id, live.Routed), cancellationToken),
            Write.Route => RouteAsync(cancellationToken),
            Write.RouteReads routeReads => RouteReadsAsync(routeReads, cancellationToken),
            Write.Revert(var target) => _objects.RevertAsync(RenderTarget(target), live.Drifts, desired.Owner, cancellationToken),
            Write.KeepPod(_, var pod) => _objects.KeepPodAsync(live.Cluster.Namespace, pod, desired.Owner, cancellationToken),
            Write.Delete(var id) => DeleteObjectAsync(id, cancellationToken),
            Write.DeletePod(var index) => DeletePodAsync(GetKey(live.Names.GetPod(index)), live.Slots[index], cancellationToken),
            Write.DeleteClaim(var index) => _objects.DeleteAsync(
                Kinds.Claims,
                GetKey(live.Names.GetClaim(index)),
                desired.Owner,
                live.Slots[index].Claim!.Uid,
                cancellationToken
            ),
            Write.ExpandClaim(var index, var size) => _objects.ExpandClaimAsync(
                GetKey(live.Names.GetClaim(index)),
                live.Slots[index].Claim!.Uid,
                size,
                cancellationToken
            ),
            _ => throw new ArgumentOutOfRangeException(nameof(write)),
        };

    private async Task RouteAsync(CancellationToken cancellationToken)
    {
        await ApplyAsync(Render(new(ObjectType.ClientService), _record!.Primary), cancellationToken);
        if (!live.Objects.ContainsKey(ObjectId.AdditionalService))
        {
            return;
        }

        try
        {
            await ApplyNamedServiceAsync(ObjectId.AdditionalService, _record.Primary, cancellationToken);
        }
        catch (Exception error) when (error is KubernetesCallException or ForeignObjectException)
        {
            // The promotion must complete. The next observation finds the outdated selector, and its step reports the error.
        }
    }

    /// <summary>Asks the API server for the owner, because another cluster of this operator may just have taken the name.</summary>
    private async Task ApplyNamedServiceAsync(ObjectId id, int? routed, CancellationToken cancellationToken)
    {
        var key = GetKey(id.GetName(live.Names));
        var existing = await OwnedObjects.FindAsync(Kinds.Services, key, cancellationToken);
        if (existing is not null && !ValkeyObserver.IsOwnService(existing, live.Cluster, desired.Owner))
        {
            throw new ForeignObjectException(V1Service.KubeKind, key);
        }

        await ApplyAsync(Render(id, routed), cancellationToken);
    }

    private async Task RouteReadsAsync(Write.RouteReads write, CancellationToken cancellationToken)
    {
        var role = write.IsIncluded ? ValkeyNames.ReplicaRole : null;
        var patch = new { metadata = new { labels = new Dictionary<string, string?> { [ObjectLabels.Role] = role } } };
        await _objects.PatchAsync(Kinds.Pods, GetKey(live.Names.GetPod(write.Index)), desired.Owner, patch, cancellationToken);
        if (write.AwaitsNodes)
        {
            await Task.Delay(EndpointPropagation, services.Time, cancellationToken);
        }
    }

    private async Task StoreRecordAsync(ValkeyRecord record, CancellationToken cancellationToken)
    {
        _record = record;
        var writtenConfigMap = await new RecordStore(services.Kubernetes).TryWriteAsync(
            Rendering.RenderRecord(),
            _recordVersion,
            cancellationToken
        ) ?? throw new IOException("another writer has changed the record");
        _recordVersion = writtenConfigMap.ResourceVersion();
        await _objects.WaitForCacheAsync(writtenConfigMap, cancellationToken);
    }

    /// <summary>Reads the Secret from the API server, because an outdated cache must never cause new passwords or a new CA.</summary>
    private async Task ApplySecretAsync(ObjectId id, CancellationToken cancellationToken)
    {
        var existingSecret = await OwnedObjects.FindAsync(Kinds.Secrets, GetKey(id.GetName(live.Names)), cancellationToken);
        var certificates = new MemberCertificates(new(services, view, live.Names), live.Names, services.Time.GetUtcNow());
        var secretData = id.Type switch
        {
            ObjectType.Certificate => await certificates.CreateSecretDataAsync(_record!.Spec.Tls!, cancellationToken),
            ObjectType.Authority => existingSecret?.Data ?? certificates.CreateAuthorityData(),
            _ => AddMissingPasswords(existingSecret?.Data),
        };
        await ApplyAsync(Rendering.Render(id, routedIndex: null, new V1Secret { Data = secretData }), cancellationToken);
    }

    /// <summary>A missing key of an existing Secret is not generated again, unless no client can have used it.</summary>
    private Dictionary<string, byte[]> AddMissingPasswords(IDictionary<string, byte[]>? existingPasswords)
    {
        static byte[] GeneratePassword() => Encoding.ASCII.GetBytes(RandomNumberGenerator.GetHexString(stringLength: 48, lowercase: true));
        var passwordByKey = existingPasswords?.ToDictionary()
            ?? new() { [ValkeyNames.PasswordKey] = GeneratePassword(), [ValkeyNames.InternalPasswordKey] = GeneratePassword() };
        if (_record!.Spec.Metrics is not null)
        {
            passwordByKey.TryAdd(ValkeyNames.ExporterPasswordKey, GeneratePassword());
        }

        return passwordByKey;
    }

    /// <summary>Without a list of differences, a revert applies the whole object.</summary>
    private Task ApplyAsync(IKubernetesObject<V1ObjectMeta> renderedObject, CancellationToken cancellationToken) =>
        _objects.RevertAsync(renderedObject, [], desired.Owner, cancellationToken);

    /// <summary>An eviction respects the disruption budget, so it cannot coincide with a node drain.</summary>
    private Task DeletePodAsync(ObjectKey key, MemberLive member, CancellationToken cancellationToken) =>
        member is { Pod.IsReady: true }
            ? _objects.EvictAsync(key, desired.Owner, member.Pod.Uid, cancellationToken)
            : _objects.DeleteAsync(Kinds.Pods, key, desired.Owner, member.Pod!.Uid, cancellationToken);

    private Task DeleteObjectAsync(ObjectId id, CancellationToken cancellationToken)
    {
        Task DeleteOfKindAsync<T>(WritableKind<T> kind)
            where T : class, IKubernetesObject<V1ObjectMeta> =>
            _objects.DeleteAsync(kind, GetKey(id.GetName(live.Names)), desired.Owner, id.Find(view, live.Names)?.Uid(), cancellationToken);

        return id.Type switch
        {
            ObjectType.StatefulSet => DeleteOfKindAsync(Kinds.StatefulSets),
            ObjectType.Settings => DeleteOfKindAsync(Kinds.ConfigMaps),
            ObjectType.NetworkPolicy => DeleteOfKindAsync(Kinds.NetworkPolicies),
            ObjectType.DisruptionBudget => DeleteOfKindAsync(Kinds.DisruptionBudgets),
            _ when id.Kind == V1Service.KubeKind => DeleteOfKindAsync(Kinds.Services),
            _ => throw new ArgumentOutOfRangeException(nameof(id)),
        };
    }

    /// <summary>A revert keeps the current route, because only a dedicated step may send clients to another member.</summary>
    private IKubernetesObject<V1ObjectMeta> RenderTarget(string target) =>
        new ValkeyExpectedObjects(desired, live, _record!) { Routed = live.Routed }
            .List()
            .RenderRevertTarget(view, target)
        ?? throw new IOException($"{target} no longer exists");

    private IKubernetesObject<V1ObjectMeta> Render(ObjectId id, int? routed) => Rendering.Render(id, routed, id.Find(view, live.Names));

    private ObjectKey GetKey(string name) => new(live.Cluster.Namespace, name);
}
