using GitOpsOperator.Domains.Etcd.Live.Access;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Reconcile.Backups;
using GitOpsOperator.Reconcile.Certificates;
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
    MemberQueries queries,
    SecretReader secrets,
    Dictionary<ulong, string> addresses,
    string @namespace
)
{
    /// <param name="request">The import that the manifest requests, or null if the manifest requests no import.</param>
    /// <param name="isNew">True if the cluster has no Kubernetes objects yet.</param>
    /// <param name="ownMembership">The etcd member list from the operator's own members, or null if those members have no quorum.</param>
    /// <returns>
    /// The state of the imported members, and the etcd member list from each member that has a quorum. The state is null if no import is in
    /// progress.
    /// </returns>
    public async Task<(ImportLive? Import, ImmutableArray<MembershipLive?> Lists)> QueryAsync(
        EtcdRecord? record,
        RequestedImport? request,
        bool isNew,
        MembershipLive? ownMembership,
        CancellationToken cancellationToken
    )
    {
        if (record?.Import is { } import)
        {
            return request?.From.Endpoint == import.From.Endpoint
                ? await QueryActiveImportAsync(request, import.Members, ownMembership, cancellationToken)
                : CreateUnqueried(import.Members, $"spec.importFrom in Git no longer points to {import.From.Endpoint}");
        }

        addresses.Clear();
        var canStart = record is null ? isNew : record.Deleted is not null;
        return request is not null && canStart ? await QueryNewImportAsync(request, cancellationToken) : (null, []);
    }

    private async Task<(ImportLive Import, ImmutableArray<MembershipLive?> Lists)> QueryNewImportAsync(
        RequestedImport request,
        CancellationToken cancellationToken
    )
    {
        if (!request.MayCall(request.From.Endpoint))
        {
            return (new([]) { IsQueriedAfterMerge = true }, []);
        }

        var (identity, error) = await LoadIdentityAsync(request.From, cancellationToken);
        var list = error is null ? await ListMembersAsync(request.From.Endpoint, identity, cancellationToken) : (null, error);
        if (list.Membership is not { } membership)
        {
            return CreateUnqueried([], list.Error);
        }

        StoreAddresses(membership);
        return await QueryMembersAsync(request, [.. membership.Entries.Select(ToForeignMember)], identity, cancellationToken);
    }

    private async Task<(ImportLive Import, ImmutableArray<MembershipLive?> Lists)> QueryActiveImportAsync(
        RequestedImport request,
        IReadOnlyList<ForeignMember> members,
        MembershipLive? ownMembership,
        CancellationToken cancellationToken
    )
    {
        var (identity, error) = await LoadIdentityAsync(request.From, cancellationToken);
        if (error is not null)
        {
            return CreateUnqueried(members, error);
        }

        StoreAddresses(ownMembership);
        if (members.All(member => addresses.ContainsKey(member.Id)))
        {
            return await QueryMembersAsync(request, members, identity, cancellationToken);
        }

        var list = request.MayCall(request.From.Endpoint)
            ? await ListMembersAsync(request.From.Endpoint, identity, cancellationToken)
            : (null, DescribeForbiddenUrl(request.From.Endpoint));
        StoreAddresses(list.Membership);
        var (import, lists) = await QueryMembersAsync(request, members, identity, cancellationToken);
        return (import with { Error = import.Error ?? list.Error }, lists);
    }

    private void StoreAddresses(MembershipLive? list)
    {
        foreach (var entry in list?.Entries ?? [])
        {
            addresses[entry.Id] = entry.ClientUrls;
        }
    }

    private async Task<(MembershipLive? Membership, string? Error)> ListMembersAsync(
        string url,
        EtcdIdentity? identity,
        CancellationToken cancellationToken
    )
    {
        try
        {
            endpoints.SetIdentity(url, identity);
            return (await endpoints.GetEndpoint(url).GetMembershipAsync(cancellationToken), null);
        }
        catch (EtcdCallException exception)
        {
            return (null, exception.Message);
        }
        finally
        {
            // Close the connection to the import endpoint, because subsequent queries use each member's own URL.
            endpoints.Close(url);
        }
    }

    private async Task<(ImportLive Import, ImmutableArray<MembershipLive?> Lists)> QueryMembersAsync(
        RequestedImport request,
        IReadOnlyList<ForeignMember> members,
        EtcdIdentity? identity,
        CancellationToken cancellationToken
    )
    {
        var liveMembers = await GetEndpointsAsync(request, members, identity, cancellationToken);
        var lists = liveMembers
            .Where(member => member.IsHealthy)
            .OrderByDescending(member => member.Status!.LeaderId == member.Id)
            .Select(member => queries.GetMembershipAtAsync(member.Url, cancellationToken));
        // A member may advertise addresses that are reachable only from certain networks. It is sufficient that the operator may connect to
        // one address of each member.
        var forbiddenUrl = members
            .Where(member => !ListUrls(member).Any(url => request.MayCall(url)))
            .SelectMany(ListUrls)
            .FirstOrDefault();
        var import = new ImportLive(liveMembers) { Error = forbiddenUrl is null ? null : DescribeForbiddenUrl(forbiddenUrl) };
        return (import, [.. await Task.WhenAll(lists)]);
    }

    /// <summary>
    /// Queries all member addresses and assigns the responses to members by member ID. The address does not identify the member, because a
    /// member may advertise a Service address that routes to any member. Each address is queried once. The queries run in parallel, so that
    /// timeouts do not add up.
    /// </summary>
    private async Task<ImmutableArray<ForeignMemberLive>> GetEndpointsAsync(
        RequestedImport request,
        IReadOnlyList<ForeignMember> members,
        EtcdIdentity? identity,
        CancellationToken cancellationToken
    )
    {
        var urls = members
            .SelectMany(ListUrls)
            .Where(url => request.MayCall(url))
            .CountBy(url => url)
            .OrderBy(url => url.Value)
            .Select(url => url.Key)
            .ToArray();
        var responses = await Task.WhenAll(
            urls.Select(async url =>
            {
                endpoints.SetIdentity(url, identity);
                return (Url: url, Endpoint: await queries.QueryEndpointAsync(url, cancellationToken));
            })
        );
        return [.. members.Select(member => FindResponse(member) ?? CreateUnqueried(member))];

        ForeignMemberLive? FindResponse(ForeignMember member) =>
            responses
                .Where(response => response.Endpoint is not null && ListUrls(member).Contains(response.Url))
                .Select(response => new ForeignMemberLive(member, response.Url, response.Endpoint!))
                .FirstOrDefault(response => response.Endpoint is EndpointLive.Closed || response.Status?.MemberId == member.Id);
    }

    private static string DescribeForbiddenUrl(string url) =>
        $"this repository is not allowed to import from {url}. To allow the URL, add it to repositories.allow.importFrom in "
        + "the operator's configuration";

    private (ImportLive Import, ImmutableArray<MembershipLive?> Lists) CreateUnqueried(IEnumerable<ForeignMember> members, string? error) =>
        (new([.. members.Select(CreateUnqueried)]) { Error = error }, []);

    private ForeignMemberLive CreateUnqueried(ForeignMember member) =>
        new(member, ListUrls(member).FirstOrDefault() ?? "", new EndpointLive.Unreachable(false));

    /// <summary>Returns a member's valid client URLs. A member can advertise arbitrary strings, so invalid URLs are ignored.</summary>
    private IEnumerable<string> ListUrls(ForeignMember member) =>
        (addresses.GetValueOrDefault(member.Id) ?? "").Split(',', StringSplitOptions.RemoveEmptyEntries).Where(BackupFields.IsServerUrl);

    private static ForeignMember ToForeignMember(MemberEntry entry) => new(entry.Id, entry.Name, entry.PeerUrl, entry.ClientUrls);

    private async Task<(EtcdIdentity? Identity, string? Error)> LoadIdentityAsync(ExternalEtcd source, CancellationToken cancellationToken)
    {
        if (source.Secret is not { } name)
        {
            return (null, null);
        }

        var result = await secrets.ReadAsync(@namespace, name, cancellationToken);
        if (result.Secret is not { } secret)
        {
            return (null, result.Error);
        }

        var (certificate, error) = CertificateSecret.LoadCertificate(secret);
        certificate?.Dispose();
        if (error is not null)
        {
            return (null, error);
        }

        return CertificateSecret.ReadText(secret, CertificateSecret.TrustKey) is { } trust
            ? (new(CertificateSecret.ReadKeyPair(secret)!, trust), null)
            : (null, $"Secret {secret.Metadata.Name} has no {CertificateSecret.TrustKey}");
    }

    /// <summary>
    /// Returns the etcd member list if all members with a quorum report the same list, or null if their lists differ. The lists differ
    /// briefly during a membership change. The lists also differ if a member was forced to form a new single-member cluster.
    /// </summary>
    /// <param name="ownMembership">The etcd member list from the operator's own members, or null if those members have no quorum.</param>
    public static MembershipLive? FindAgreedMembership(MembershipLive? ownMembership, ImmutableArray<MembershipLive?> foreignLists)
    {
        MembershipLive[] lists = [.. foreignLists.Prepend(ownMembership).OfType<MembershipLive>()];
        var listsDiffer = lists.DistinctBy(MemberListComparison.ComputeKey).Skip(1).Any();
        return listsDiffer ? null : lists.FirstOrDefault();
    }
}
