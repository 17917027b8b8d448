using System.Collections.Immutable;
using GitOpsOperator.Domains.Etcd.Certificates;
using GitOpsOperator.Domains.Etcd.Live.Access;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Reconcile.References;

namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>
/// Queries the original members of an imported cluster at the client URLs in the etcd member list. Only the manifest in Git determines
/// which cluster is queried. The cluster record is not trusted for this purpose, because any user who can edit ConfigMaps could point the
/// record at another cluster.
/// </summary>
/// <param name="addresses">
/// The client URLs by member ID. The URLs come from the manifest's import endpoint or from the operator's own members. The dictionary is
/// kept between observations.
/// </param>
internal sealed class ForeignMemberQueries(
    EtcdEndpoints endpoints,
    MemberQueries questions,
    SecretReader secrets,
    Dictionary<ulong, string> addresses,
    string @namespace
)
{
    /// <param name="asked">The import that the manifest requests, or null if the manifest requests no import.</param>
    /// <param name="isNew">True if the cluster has no Kubernetes objects yet.</param>
    /// <param name="own">The etcd member list from the operator's own members, or null if those members have no quorum.</param>
    /// <returns>
    /// The state of the imported members, and the etcd member list from each member that has a quorum. The state is null if no import is in
    /// progress.
    /// </returns>
    public async Task<(ImportLive? Import, ImmutableArray<MembershipLive?> Lists)> QueryAsync(
        EtcdRecord? record,
        RequestedImport? asked,
        bool isNew,
        MembershipLive? own,
        CancellationToken cancellationToken
    )
    {
        if (record?.Import is { } import)
        {
            return asked?.From.Endpoint == import.From.Endpoint
                ? await ContinueAsync(asked, import.Members, own, cancellationToken)
                : Unasked(import.Members, $"spec.importFrom in Git no longer points to {import.From.Endpoint}");
        }

        addresses.Clear();
        var begins = record is null ? isNew : record.Deleted is not null;
        return asked is not null && begins ? await BeginAsync(asked, cancellationToken) : (null, []);
    }

    private async Task<(ImportLive Import, ImmutableArray<MembershipLive?> Lists)> BeginAsync(
        RequestedImport asked,
        CancellationToken cancellationToken
    )
    {
        if (!asked.MayCall(asked.From.Endpoint))
        {
            return (new([]) { IsAskedAfterMerge = true }, []);
        }

        var (identity, fault) = await IdentifyAsync(asked.From, cancellationToken);
        var list = fault is null ? await ListAsync(asked.From.Endpoint, identity, cancellationToken) : (null, fault);
        if (list.Membership is not { } membership)
        {
            return Unasked([], list.Fault);
        }

        Learn(membership);
        return await QueryMembersAsync(asked, [.. membership.Entries.Select(Member)], identity, cancellationToken);
    }

    private async Task<(ImportLive Import, ImmutableArray<MembershipLive?> Lists)> ContinueAsync(
        RequestedImport asked,
        IReadOnlyList<ForeignMember> members,
        MembershipLive? own,
        CancellationToken cancellationToken
    )
    {
        var (identity, fault) = await IdentifyAsync(asked.From, cancellationToken);
        if (fault is not null)
        {
            return Unasked(members, fault);
        }

        Learn(own);
        if (members.All(member => addresses.ContainsKey(member.Id)))
        {
            return await QueryMembersAsync(asked, members, identity, cancellationToken);
        }

        var list = asked.MayCall(asked.From.Endpoint)
            ? await ListAsync(asked.From.Endpoint, identity, cancellationToken)
            : (null, NotAllowed(asked.From.Endpoint));
        Learn(list.Membership);
        var (import, lists) = await QueryMembersAsync(asked, members, identity, cancellationToken);
        return (import with { Fault = import.Fault ?? list.Fault }, lists);
    }

    private void Learn(MembershipLive? list)
    {
        foreach (var entry in list?.Entries ?? [])
        {
            addresses[entry.Id] = entry.ClientUrls;
        }
    }

    private async Task<(MembershipLive? Membership, string? Fault)> ListAsync(
        string url,
        EtcdIdentity? identity,
        CancellationToken cancellationToken
    )
    {
        try
        {
            endpoints.Identify(url, identity);
            return (await endpoints.At(url).MembershipAsync(cancellationToken), null);
        }
        catch (EtcdCallException e)
        {
            return (null, e.Message);
        }
        finally
        {
            // Close the connection to the import endpoint, because subsequent queries use each member's own URL.
            endpoints.Close(url);
        }
    }

    private async Task<(ImportLive Import, ImmutableArray<MembershipLive?> Lists)> QueryMembersAsync(
        RequestedImport asked,
        IReadOnlyList<ForeignMember> members,
        EtcdIdentity? identity,
        CancellationToken cancellationToken
    )
    {
        var all = await GetEndpointsAsync(asked, members, identity, cancellationToken);
        var lists = all.Where(member => member.IsHealthy)
            .OrderByDescending(member => member.Status!.LeaderId == member.Id)
            .Select(member => questions.GetMembershipAtAsync(member.Url, cancellationToken));
        // A member may advertise addresses that are reachable only from certain networks. It is sufficient that the operator may connect to
        // one address of each member.
        var refused = members.Where(member => !Urls(member).Any(url => asked.MayCall(url))).SelectMany(Urls).FirstOrDefault();
        return (new(all) { Fault = refused is null ? null : NotAllowed(refused) }, [.. await Task.WhenAll(lists)]);
    }

    /// <summary>
    /// Queries all member addresses and assigns the responses to members by member ID. The address does not identify the member, because a
    /// member may advertise a Service address that routes to any member. Each address is queried once. The queries run in parallel, so that
    /// timeouts do not add up.
    /// </summary>
    private async Task<ImmutableArray<ForeignMemberLive>> GetEndpointsAsync(
        RequestedImport asked,
        IReadOnlyList<ForeignMember> members,
        EtcdIdentity? identity,
        CancellationToken cancellationToken
    )
    {
        var urls = members
            .SelectMany(Urls)
            .Where(url => asked.MayCall(url))
            .CountBy(url => url)
            .OrderBy(url => url.Value)
            .Select(url => url.Key)
            .ToArray();
        var answers = await Task.WhenAll(
            urls.Select(async url =>
            {
                endpoints.Identify(url, identity);
                return (Url: url, Endpoint: await questions.QueryAsync(url, cancellationToken));
            })
        );
        return
        [
            .. members.Select(member =>
                answers
                    .Where(answer => answer.Endpoint is not null && Urls(member).Contains(answer.Url))
                    .Select(answer => new ForeignMemberLive(member, answer.Url, answer.Endpoint!))
                    .FirstOrDefault(answer => answer.Endpoint is EndpointLive.Closed || answer.Status?.MemberId == member.Id)
                ?? Unasked(member)
            ),
        ];
    }

    private static string NotAllowed(string url) =>
        $"this repository is not allowed to import from {url}. To allow the URL, add it to repositories.allow.importFrom in "
        + "the operator's configuration";

    private (ImportLive Import, ImmutableArray<MembershipLive?> Lists) Unasked(IEnumerable<ForeignMember> members, string? fault) =>
        (new([.. members.Select(Unasked)]) { Fault = fault }, []);

    private ForeignMemberLive Unasked(ForeignMember member) =>
        new(member, Urls(member).FirstOrDefault() ?? "", new EndpointLive.Unreachable(false));

    /// <summary>Returns a member's valid client URLs. A member can advertise arbitrary strings, so invalid URLs are ignored.</summary>
    private IEnumerable<string> Urls(ForeignMember member) =>
        (addresses.GetValueOrDefault(member.Id) ?? "").Split(',', StringSplitOptions.RemoveEmptyEntries).Where(EtcdFormats.IsServer);

    private static ForeignMember Member(MemberEntry entry) => new(entry.Id, entry.Name, entry.PeerUrl, entry.ClientUrls);

    private async Task<(EtcdIdentity? Identity, string? Fault)> IdentifyAsync(ExternalEtcd from, CancellationToken cancellationToken)
    {
        if (from.Secret is not { } name)
        {
            return (null, null);
        }

        var read = await secrets.ReadAsync(@namespace, name, cancellationToken);
        if (read.Secret is not { } secret)
        {
            return (null, read.Fault);
        }

        var (certificate, fault) = CertificateSecret.Open(secret);
        certificate?.Dispose();
        if (fault is not null)
        {
            return (null, fault);
        }

        return CertificateSecret.TextOf(secret, CertificateSecret.TrustKey) is { } trust
            ? (new(CertificateSecret.PairIn(secret)!, trust), null)
            : (null, $"Secret {secret.Metadata.Name} has no {CertificateSecret.TrustKey}");
    }

    /// <summary>
    /// Returns the etcd member list if all members with a quorum report the same list, or null if their lists differ. The lists differ
    /// briefly during a membership change. The lists also differ if a member was forced to form a new single-member cluster.
    /// </summary>
    /// <param name="own">The etcd member list from the operator's own members, or null if those members have no quorum.</param>
    public static MembershipLive? Agreed(MembershipLive? own, ImmutableArray<MembershipLive?> foreign)
    {
        MembershipLive[] all = [.. foreign.Prepend(own).OfType<MembershipLive>()];
        return all.DistinctBy(MemberListComparison.Key).Skip(1).Any() ? null : all.FirstOrDefault();
    }
}
