using System.Collections.Immutable;
using GitOpsOperator.Domains.Alertmanager.Configuration;
using GitOpsOperator.Domains.Alertmanager.Live;
using GitOpsOperator.Domains.Alertmanager.Rendering;
using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Reconcile.Approvals;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Rendering;

namespace GitOpsOperator.Domains.Alertmanager.Steps;

/// <summary>Compares the desired and live states of one Alertmanager. This class has no side effects.</summary>
/// <param name="hashes">The functions that hash the rendered objects.</param>
public sealed class AlertmanagerComparison(AlertmanagerDesired desired, AlertmanagerLive live, AlertmanagerHashes hashes) : ServerComparison
{
    /// <inheritdoc/>
    public override AlertmanagerDesired Desired { get; } = desired.For(live);

    /// <inheritdoc/>
    public override AlertmanagerLive Live => live;

    /// <inheritdoc/>
    public override AlertmanagerNames Names => live.Names;

    /// <inheritdoc/>
    public override ServerMessages Words => AlertmanagerBlockers.Words;

    /// <inheritdoc/>
    public override ConfigurationFiles? DesiredFiles => live.Rendered.Files;

    /// <summary>
    /// The configuration from Git, rendered for the oldest running Alertmanager version. If the base configuration is unusable, the last
    /// known good base configuration is used instead.
    /// </summary>
    public override ConfigurationFiles? Files
    {
        get
        {
            if (RenderingFault is not null)
            {
                return Fallback;
            }

            return live.Rendered.ForWhatRuns is { } older && live.Replicas.Any(RunsOlderRelease) ? older : DesiredFiles;
        }
    }

    /// <inheritdoc/>
    protected override ConfigurationFiles? FilesForWhatRuns => live.Rendered.ForWhatRuns;

    /// <inheritdoc/>
    public override ConfigurationFiles? Fallback => live.Rendered.Fallback;

    /// <summary>
    /// The configuration that the operator last wrote to the mounted Secret. Null if no configuration was written or the operator no longer
    /// has its text.
    /// </summary>
    public ConfigurationFiles? PublishedFiles =>
        new[] { DesiredFiles, live.Rendered.ForWhatRuns, Fallback, live.Confirmed }
            .OfType<ConfigurationFiles>()
            .FirstOrDefault(files => files.Digest == Published);

    /// <inheritdoc/>
    public override (string Reason, string Remediation)? RenderingFault
    {
        get
        {
            if (DesiredFiles is null)
            {
                return (
                    live.Rendered.Refusal ?? "cannot render the configuration",
                    "Correct the manifest, Secret or permission named in the error. Until then, the operator leaves the base "
                        + "configuration and the pods unchanged"
                );
            }

            return live is { Confirmed: { } confirmed, Rendered.MissingBase: { } missing } && !BaseConfiguration.UsesDefaultBase(confirmed)
                ? (
                    $"{missing}. The operator keeps the last known good base configuration, so that notifications are still sent",
                    "Restore the Secret, or set spec.configSecret to a different Secret"
                )
                : null;
        }
    }

    /// <inheritdoc/>
    public override Blocker? OtherOperatorBlocker => UpstreamSet.Blocks(live);

    /// <inheritdoc/>
    public override string DesiredHash => field ??= hashes.Desired(Desired);

    /// <inheritdoc/>
    public override string SetHash(int shard) => hashes.StatefulSet(Desired);

    /// <inheritdoc/>
    public override string TemplateHash(int shard) => hashes.Template(Desired);

    /// <inheritdoc/>
    public override string DesiredVersion => Desired.Version.ToString();

    /// <inheritdoc/>
    public override string? KeptVersion => Live.KeptVersion?.ToString();

    /// <inheritdoc/>
    public override string DisruptionBudgetHash(int shard) => hashes.DisruptionBudget(Desired);

    /// <inheritdoc/>
    public override string ServiceHash => hashes.Service(Desired);

    /// <inheritdoc/>
    public override ClaimTemplate? Claim => AlertmanagerRendering.Claim(Desired);

    /// <inheritdoc/>
    public override string ServiceName => AlertmanagerRendering.ServiceName(Desired);

    /// <summary>The command-line arguments of the Alertmanager container.</summary>
    public ImmutableArray<string> Arguments => [.. AlertmanagerArguments.Render(Desired)];

    /// <inheritdoc/>
    public override ImmutableArray<DataEffect> Losses => AlertmanagerLosses.Find(this);

    /// <inheritdoc/>
    public override Blocker NeedsApproval(ImmutableArray<DataEffect> losses, string digest) =>
        AlertmanagerLosses.Needed(this, losses, digest);

    /// <inheritdoc/>
    public override ShardSetLive SetAfter(int shard, int replicas, string uid) =>
        new(uid, SetHash(shard), replicas, Terminating: false)
        {
            DesiredHash = DesiredHash,
            TemplateHash = TemplateHash(shard),
            Version = DesiredVersion,
            ServiceName = ServiceName,
            PodManagement = PodManagement,
            Claim = Claim,
            Layout = Desired.Layout,
            Arguments = Arguments,
        };

    /// <inheritdoc/>
    public override bool RunsPublished(ShardLive shard, ReplicaLive replica) =>
        replica.Process() is { ReloadSucceeded: true } server && server.LoadedHash == PublishedFiles?.LoadedHash;

    /// <inheritdoc/>
    public override bool IsPublished(ServerFiles files) => files.Digest == Published;

    /// <inheritdoc/>
    public override ImmutableArray<int> Differing(ServerFiles files, IEnumerable<int> shards) =>
        IsPublished(files) ? [] : [.. shards.Where(shard => shard == 0)];

    /// <inheritdoc/>
    public override int ShardsIn(ServerFiles files) => 1;

    /// <inheritdoc/>
    public override ImmutableSortedDictionary<string, string> GetResourceDigests(ServerFiles files) =>
        ResourceDigests.GetDigests((ConfigurationFiles)files);

    /// <summary>
    /// Returns true if a replica is serving, has synchronized its state, and is connected to all replicas with the same gossip settings. If
    /// so, another replica can stop without losing silences or causing duplicate notifications.
    /// </summary>
    public override bool HasCaughtUp(ReplicaLive replica)
    {
        if (!base.HasCaughtUp(replica))
        {
            return false;
        }

        var peers = replica.Process()!.Peers;
        var gossip = replica.Gossip();
        return live
            .Replicas.Where(other => !other.Terminating && !IsGivenUp(other) && other.Gossip() == gossip)
            .All(other => other.PodIp is { } address && peers.Contains(address));
    }

    /// <inheritdoc/>
    public override bool IsOperational(ReplicaLive replica) => HasCaughtUp(replica);

    /// <summary>
    /// Returns the number of replicas to run now, which is normally the desired count. A single replica without a PVC gets a temporary
    /// second replica, so that silences and the notification log survive a restart. The second replica is not added if the data loss has
    /// been approved.
    /// </summary>
    public override int ReplicasOf(ShardLive shard)
    {
        var isAnyToForget = !live.Approval.InForce && (Outdated.Any(entry => entry.Replica.DataInPod) || IsFirstMissing);
        return Desired.Replicas == 1 && shard.Set is not null && isAnyToForget ? 2 : Desired.Replicas;
    }

    /// <summary>True if the current rollout uses a temporary second replica, which must not be reported as drift.</summary>
    public bool IsSecondReplicaDue =>
        Desired.Replicas == 1
        && live.Set is { Replicas: 1 or 2 }
        && live.Replicas.Any(replica => replica.DataInPod)
        && (!IsReached || Outdated.Any());

    /// <inheritdoc/>
    public override ServerStep.Restart Restart(ShardLive shard, ReplicaLive replica) =>
        new AlertmanagerStep.RestartMember(shard.Index, replica.Ordinal, replica.PodUid);

    /// <inheritdoc/>
    public override ServerStep.ApplySet ApplySet(int shard, int replicas, bool isNew) =>
        new AlertmanagerStep.ApplyStatefulSet(shard, replicas, isNew);

    /// <inheritdoc/>
    protected override bool IsMoreToRemember => live.KeptVersion is null || CanCompleteConfirmed();

    /// <inheritdoc/>
    public override AlertmanagerLive Remember(ServerFiles files, bool isAllSo, DateTimeOffset now) =>
        (AlertmanagerLive)base.Remember(files, isAllSo, now) with
        {
            KeptVersion = isAllSo ? Desired.Version : live.KeptVersion,
        };

    /// <inheritdoc/>
    protected override bool IsAppliedAsDesired(ShardSetLive set) => set.DesiredHash == DesiredHash;

    /// <summary>
    /// True if a second replica exists and the first replica has not synchronized with it yet. The second replica counts even if it is
    /// about to be removed.
    /// </summary>
    private bool IsFirstMissing =>
        live.Replicas.Any(replica => replica is { Ordinal: > 0, Terminating: false })
        && !live.Replicas.Any(replica => replica.Ordinal == 0 && HasCaughtUp(replica));

    /// <summary>
    /// Returns true if the operator can add missing details to the stored last known good configuration. These details are the list of
    /// merged AlertmanagerConfigs and the spec, and they can be added only if the Secret has room. The operator needs both to build a
    /// fallback configuration.
    /// </summary>
    private bool CanCompleteConfirmed()
    {
        var stored = live.Confirmed!;
        if (stored is { Sources: not null, Spec: not null })
        {
            return false;
        }

        var written = ConfirmedConfiguration.Read(AlertmanagerRendering.Confirmed(Desired, live with { Confirmed = DesiredFiles }))!;
        return (stored.Sources is null && written.Sources is not null) || (stored.Spec is null && written.Spec is not null);
    }

    /// <summary>Returns true if a replica cannot start and its ordinal is outside the desired replica count.</summary>
    private bool IsGivenUp(ReplicaLive replica) => replica.Ordinal >= Desired.Replicas && replica.CannotStart;

    private bool RunsOlderRelease(ReplicaLive replica) =>
        AlertmanagerVersion.TryParse(replica.Server?.Version, out var version) && version < Desired.Version;
}
