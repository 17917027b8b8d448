using System.Collections.Concurrent;
using k8s;
using k8s.Autorest;

namespace GitOpsOperator.Sandbox.Storm;

/// <summary>Detects the deletion of a member's volume, and immediately checks whether the other members still list that member.</summary>
internal sealed class VolumeWatch(
    IKubernetes client,
    DirectClusterObserver sight,
    StormMemberClient queries,
    StormJournal journal,
    TimeProvider time
)
{
    private const string Prefix = "data-" + DesiredCluster.Name + "-";

    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(500);

    private readonly ConcurrentDictionary<string, bool> _byPerson = new(StringComparer.Ordinal);
    private readonly ConcurrentQueue<DeletedVolume> _deleted = new();
    private readonly Dictionary<string, string> _known = new(StringComparer.Ordinal);

    /// <summary>The deleted volumes in chronological order.</summary>
    public IReadOnlyCollection<DeletedVolume> Deleted => _deleted;

    /// <summary>Checks whether the PVC existed at the last poll.</summary>
    public bool Has(string claim)
    {
        lock (_known)
        {
            return _known.ContainsKey(claim);
        }
    }

    /// <summary>Marks a PVC as deleted by the simulated administrator, so that the deletion is not attributed to the operator.</summary>
    public void Expect(string claim) => _byPerson[claim] = true;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            while (true)
            {
                await LookAsync(cancellationToken);
                await Task.Delay(Look, time, cancellationToken);
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested) { }
    }

    private async Task LookAsync(CancellationToken cancellationToken)
    {
        List<(string Claim, string Uid)> existing;
        try
        {
            var claims = await client.CoreV1.ListNamespacedPersistentVolumeClaimAsync(
                DirectClusterObserver.Namespace,
                cancellationToken: cancellationToken
            );
            existing =
            [
                .. claims
                    .Items.Where(claim =>
                        claim.Metadata.Name.StartsWith(Prefix, StringComparison.Ordinal) && claim.Metadata.DeletionTimestamp is null
                    )
                    .Select(claim => (claim.Metadata.Name, claim.Metadata.Uid)),
            ];
        }
        catch (Exception e) when (e is HttpOperationException or HttpRequestException)
        {
            return;
        }

        List<string> deleted;
        lock (_known)
        {
            deleted = [.. _known.Where(known => !existing.Contains((known.Key, known.Value))).Select(known => known.Key)];
            deleted.ForEach(claim => _known.Remove(claim));
            foreach (var (claim, uid) in existing)
            {
                _known[claim] = uid;
            }
        }

        foreach (var claim in deleted)
        {
            await NoteAsync(claim, cancellationToken);
        }
    }

    private async Task NoteAsync(string claim, CancellationToken cancellationToken)
    {
        var at = time.GetUtcNow();
        var member = claim["data-".Length..^2];
        var others = (await sight.MembersAsync(cancellationToken)).Where(peer => peer.Name != member && peer.Address is not null).ToList();
        var lists = await Task.WhenAll(
            others.Select(async peer => (peer.Name, List: await queries.ListAsync(peer.Address!, agreed: false, cancellationToken)))
        );
        var responses = lists.Where(peer => peer.List is not null).ToList();
        var deleted = new DeletedVolume(
            claim,
            at,
            _byPerson.ContainsKey(claim),
            [.. responses.Where(peer => peer.List!.Any(listed => IsOf(listed, member))).Select(peer => peer.Name)],
            responses.Count,
            responses.Select(peer => peer.List!.Count(listed => !listed.IsLearner)).DefaultIfEmpty(0).Max(),
            journal.Heard(member, 4)
        );
        _deleted.Enqueue(deleted);
        journal.Tell(
            $"volume {claim} deleted{(deleted.ByPerson ? " by hand" : "")}; listed by {deleted.ListedBy.Count} of "
                + $"{deleted.Responded} responding members"
        );
    }

    private static bool IsOf(Etcdserverpb.Member listed, string member) =>
        listed.Name == member || listed.PeerURLs.Any(url => url.Contains($"://{member}-0.", StringComparison.Ordinal));
}
