using GitOpsOperator.Domains.Etcd.Live.Access;
using GitOpsOperator.Domains.Etcd.Spec.Backups;
using GitOpsOperator.Reconcile.Backups.Settings;
using GitOpsOperator.Reconcile.Objects.References;
using GitOpsOperator.Specs.Findings;

namespace GitOpsOperator.Domains.Etcd.Live.Observing;

/// <summary>
/// Queries the original members of an imported cluster at the client URLs in the etcd member list. Only the manifest in Git determines
/// which cluster is queried. The cluster record is not trusted for this purpose, because any user who can edit ConfigMaps could point the
/// record at another cluster.
/// </summary>
/// <param name="clientUrlsByMemberId">
/// The client URLs by member ID. The URLs come from the manifest's import endpoint or from the operator's own members. The dictionary is
/// kept between observations.
/// </param>
internal sealed class ForeignMemberQueries(
    EtcdEndpoints endpoints,
    MemberQueries queries,
    SecretReader secrets,
    Dictionary<ulong, string> clientUrlsByMemberId,
    string @namespace
)
{
    /// <param name="request">The import that the manifest requests, or null if the manifest requests no import.</param>
    /// <param name="isNewCluster">True if the cluster has no Kubernetes objects yet.</param>
    /// <param name="ownMembership">The etcd member list from the operator's own members, or null if those members have no quorum.</param>
    public async Task<ImportObservation> ObserveImportAsync(
        EtcdRecord? record,
        RequestedImport? request,
        bool isNewCluster,
        MembershipLive? ownMembership,
        CancellationToken cancellationToken
    )
    {
        if (record?.Import is { } recordedImport)
        {
            return await QueryActiveImportAsync(request, recordedImport, ownMembership, cancellationToken);
        }

        clientUrlsByMemberId.Clear();
        var canStartImport = record is null ? isNewCluster : record.Deleted is not null;
        if (request is null || !canStartImport)
        {
            return new(Import: null, MemberLists: []);
        }

        return await QueryNewImportAsync(request, cancellationToken);
    }

    private async Task<ImportObservation> QueryNewImportAsync(RequestedImport request, CancellationToken cancellationToken)
    {
        if (!request.MayCall(request.From.Endpoint))
        {
            return new(new ImportLive(Members: []) { IsQueriedAfterMerge = true }, MemberLists: []);
        }

        var (identity, identityError) = await LoadIdentityAsync(request.From, cancellationToken);
        if (identityError is not null)
        {
            return CreateFailedObservation(members: [], identityError);
        }

        var (membership, listError) = await ListMembersAsync(request.From.Endpoint, identity, cancellationToken);
        if (membership is null)
        {
            var needsUser = listError?.Failure == EtcdFailure.NeedsUser;
            return new(new ImportLive(Members: []) { Error = listError?.Message, NeedsUser = needsUser }, MemberLists: []);
        }

        StoreClientUrls(membership);
        return await QueryEndpointsAndMemberListsAsync(
            request,
            [.. membership.Entries.Select(ToForeignMember)],
            identity,
            discoveryError: null,
            cancellationToken
        );
    }

    private async Task<ImportObservation> QueryActiveImportAsync(
        RequestedImport? request,
        ImportedCluster recordedImport,
        MembershipLive? ownMembership,
        CancellationToken cancellationToken
    )
    {
        var members = recordedImport.Members;
        if (request is null || request.From.Endpoint != recordedImport.From.Endpoint)
        {
            return CreateFailedObservation(members, $"spec.importFrom no longer points to {recordedImport.From.Endpoint}");
        }

        var (identity, identityError) = await LoadIdentityAsync(request.From, cancellationToken);
        if (identityError is not null)
        {
            return CreateFailedObservation(members, identityError);
        }

        StoreClientUrls(ownMembership);
        var areAllAddressesKnown = members.All(member => clientUrlsByMemberId.ContainsKey(member.Id));
        var discoveryError = areAllAddressesKnown ? null : await DiscoverClientUrlsOrGetErrorAsync(request, identity, cancellationToken);
        return await QueryEndpointsAndMemberListsAsync(request, members, identity, discoveryError, cancellationToken);
    }

    /// <returns>The reason why the import endpoint did not provide the addresses, or null if it did.</returns>
    private async Task<string?> DiscoverClientUrlsOrGetErrorAsync(
        RequestedImport request,
        EtcdIdentity? identity,
        CancellationToken cancellationToken
    )
    {
        if (!request.MayCall(request.From.Endpoint))
        {
            return DescribeForbiddenUrl(request, request.From.Endpoint);
        }

        var (membership, listError) = await ListMembersAsync(request.From.Endpoint, identity, cancellationToken);
        StoreClientUrls(membership);
        return listError?.Message;
    }

    private void StoreClientUrls(MembershipLive? membership)
    {
        foreach (var memberEntry in membership?.Entries ?? [])
        {
            clientUrlsByMemberId[memberEntry.Id] = memberEntry.ClientUrls;
        }
    }

    private async Task<(MembershipLive? Membership, EtcdCallException? Error)> ListMembersAsync(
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
            return (null, exception);
        }
        finally
        {
            // Close the connection to the import endpoint, because subsequent queries use each member's own URL.
            endpoints.Close(url);
        }
    }

    private async Task<ImportObservation> QueryEndpointsAndMemberListsAsync(
        RequestedImport request,
        IReadOnlyList<ForeignMember> members,
        EtcdIdentity? identity,
        string? discoveryError,
        CancellationToken cancellationToken
    )
    {
        var liveMembers = await QueryMemberEndpointsAsync(request, members, identity, cancellationToken);
        var import = new ImportLive(liveMembers) { Error = FindForbiddenUrlError(request, members) ?? discoveryError };
        var healthyMembersLeaderFirst = liveMembers
            .Where(member => member.IsHealthy)
            .OrderByDescending(member => member.Status!.LeaderId == member.Id);
        var memberLists = await Task.WhenAll(
            healthyMembersLeaderFirst.Select(member => queries.GetMembershipAtAsync(member.Url, cancellationToken))
        );
        return new(import, [.. memberLists]);
    }

    /// <summary>
    /// A member may advertise addresses that are reachable only from certain networks. It is sufficient that the operator may connect to
    /// one address of each member.
    /// </summary>
    private string? FindForbiddenUrlError(RequestedImport request, IReadOnlyList<ForeignMember> members)
    {
        bool HasAllowedUrl(ForeignMember member) => ListClientUrls(member).Any(url => request.MayCall(url));

        var forbiddenUrl = members.Where(member => !HasAllowedUrl(member)).SelectMany(ListClientUrls).FirstOrDefault();
        return forbiddenUrl is null ? null : DescribeForbiddenUrl(request, forbiddenUrl);
    }

    /// <summary>
    /// Queries all member addresses and assigns the responses to members by member ID. The address does not identify the member, because a
    /// member may advertise a Service address that routes to any member. Each address is queried once. The queries run in parallel, so that
    /// timeouts do not add up.
    /// </summary>
    private async Task<ImmutableArray<ForeignMemberLive>> QueryMemberEndpointsAsync(
        RequestedImport request,
        IReadOnlyList<ForeignMember> members,
        EtcdIdentity? identity,
        CancellationToken cancellationToken
    )
    {
        var allowedUrls = members.SelectMany(ListClientUrls).Where(url => request.MayCall(url));
        var urlsLeastSharedFirst = allowedUrls
            .GroupBy(url => url)
            .OrderBy(sameUrls => sameUrls.Count())
            .Select(sameUrls => sameUrls.Key)
            .ToArray();
        var responses = await Task.WhenAll(urlsLeastSharedFirst.Select(url => QueryUrlAsync(url, identity, cancellationToken)));
        return [.. members.Select(member => AssignResponseToMember(member, responses))];
    }

    private async Task<UrlResponse> QueryUrlAsync(string url, EtcdIdentity? identity, CancellationToken cancellationToken)
    {
        endpoints.SetIdentity(url, identity);
        return new(url, await queries.QueryEndpointAsync(url, cancellationToken));
    }

    private ForeignMemberLive AssignResponseToMember(ForeignMember member, UrlResponse[] responses)
    {
        foreach (var (url, endpoint) in responses)
        {
            if (endpoint is not null && MayComeFromMember(endpoint, member) && ListClientUrls(member).Contains(url))
            {
                return new(member, url, endpoint);
            }
        }

        return CreateUnreachableMember(member);
    }

    private static bool MayComeFromMember(EndpointLive response, ForeignMember member) =>
        response switch
        {
            EndpointLive.Reachable reachable => reachable.Status.MemberId == member.Id,
            EndpointLive.Closed => true,
            _ => false,
        };

    private static string DescribeForbiddenUrl(RequestedImport request, string url) =>
        $"this manifest is not allowed to import from {url}. To allow it, add {ManifestPolicy.FormatImportServer(url)} to "
        + $"{request.AllowOption}.importFrom in the operator's configuration";

    private ImportObservation CreateFailedObservation(IEnumerable<ForeignMember> members, string? error) =>
        new(new ImportLive([.. members.Select(CreateUnreachableMember)]) { Error = error }, MemberLists: []);

    private ForeignMemberLive CreateUnreachableMember(ForeignMember member) =>
        new(member, ListClientUrls(member).FirstOrDefault() ?? "", new EndpointLive.Unreachable(IsBeyondGrace: false));

    /// <summary>Returns a member's valid client URLs. A member can advertise arbitrary strings, so invalid URLs are ignored.</summary>
    private IEnumerable<string> ListClientUrls(ForeignMember member) =>
        (clientUrlsByMemberId.GetValueOrDefault(member.Id) ?? "")
            .Split(',', StringSplitOptions.RemoveEmptyEntries)
            .Where(BackupFields.IsServerUrl);

    private static ForeignMember ToForeignMember(MemberEntry memberEntry) =>
        new(memberEntry.Id, memberEntry.Name, memberEntry.PeerUrl, memberEntry.ClientUrls);

    private async Task<(EtcdIdentity? Identity, string? Error)> LoadIdentityAsync(ExternalEtcd source, CancellationToken cancellationToken)
    {
        if (source.Secret is not { } secretName)
        {
            return (Identity: null, Error: null);
        }

        var (secret, readError) = await secrets.ReadAsync(@namespace, secretName, cancellationToken);
        if (secret is null)
        {
            return (Identity: null, readError);
        }

        var certificateError = FindCertificateError(secret);
        if (certificateError is not null)
        {
            return (Identity: null, certificateError);
        }

        var trustBundle = CertificateSecret.ReadText(secret, CertificateSecret.TrustKey);
        if (trustBundle is null)
        {
            return (Identity: null, $"Secret {secret.Metadata.Name} has no {CertificateSecret.TrustKey}");
        }

        return (new EtcdIdentity(CertificateSecret.ReadKeyPair(secret)!, trustBundle), Error: null);
    }

    private static string? FindCertificateError(V1Secret secret)
    {
        var (certificate, error) = CertificateSecret.LoadCertificate(secret);
        certificate?.Dispose();
        return error;
    }

    /// <summary>
    /// Returns the etcd member list if all members with a quorum report the same list, or null if their lists differ. The lists differ
    /// briefly during a membership change. The lists also differ if a member was forced to form a new single-member cluster.
    /// </summary>
    /// <param name="ownMembership">The etcd member list from the operator's own members, or null if those members have no quorum.</param>
    public static MembershipLive? FindAgreedMembership(MembershipLive? ownMembership, ImmutableArray<MembershipLive?> foreignLists)
    {
        MembershipLive[] lists = [.. foreignLists.Prepend(ownMembership).OfType<MembershipLive>()];
        var distinctListCount = lists.DistinctBy(MemberListComparison.ComputeComparisonKey).Count();
        return distinctListCount == 1 ? lists[0] : null;
    }

    private sealed record UrlResponse(string Url, EndpointLive? Endpoint);
}

/// <param name="Import">The state of the imported members, or null if no import is in progress.</param>
/// <param name="MemberLists">The etcd member list from each member that has a quorum.</param>
internal sealed record ImportObservation(ImportLive? Import, ImmutableArray<MembershipLive?> MemberLists);
