using GitOpsOperator.Domains.Etcd.Live.Observing;
using GitOpsOperator.Reconcile.Objects.References;
using GitOpsOperator.Specs.Findings;

namespace GitOpsOperator.Domains.Etcd.Tests.Live;

/// <summary>
/// Tests which endpoints the operator calls during an import. Addresses in the record or a member list must not bypass the manifest or the
/// repository policy.
/// </summary>
public sealed class ForeignMemberQueriesTests : IDisposable
{
    private const string Shop = "http://shop.default.svc:2379";
    private const string ShopMember = "http://shop-0.shop:2379";
    private const string Victim = "http://payments-0.payments.team-b.svc:2379";

    private static readonly ManifestPolicy Open = ManifestPolicy.Everything;

    private readonly List<string> _called = [];
    private readonly Dictionary<ulong, string> _addresses = [];
    private readonly Dictionary<string, MembershipLive> _lists = new()
    {
        [Shop] = List((0xf0, ShopMember)),
        [ShopMember] = List((0xf0, ShopMember)),
        [Victim] = List((0xb0, Victim)),
    };
    private readonly EtcdEndpoints _endpoints;

    public ForeignMemberQueriesTests() =>
        _endpoints = new(
            (url, _) =>
            {
                _called.Add(url);
                return new Member(_lists[url]);
            },
            (_, _) => Task.FromResult<IReadOnlySet<ulong>?>(null)
        );

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Import_found_only_in_the_record_makes_no_calls()
    {
        var record = Record(Victim, (0xb0, Victim));

        var other = await QueryAsync(record, CreateRequest(Shop, Open));
        var none = await QueryAsync(record, request: null);

        Assert.Empty(_called);
        Assert.All([other, none], import => Assert.Contains("no longer points to", import!.Error, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Import_members_listed_only_in_the_record_are_not_called()
    {
        var import = await QueryAsync(Record(Shop, (0xf0, Victim), (0xb0, Victim)), CreateRequest(Shop, Open));

        Assert.Equal([Shop, ShopMember], _called);
        Assert.Equal([true, false], import!.Members.Select(member => member.IsHealthy));
    }

    [Fact]
    public async Task Own_member_list_is_used_when_the_import_endpoint_is_gone()
    {
        _lists.Remove(Shop);

        var import = await QueryAsync(Record(Shop, (0xf0, ShopMember)), CreateRequest(Shop, Open), own: _lists[ShopMember]);

        Assert.True(Assert.Single(import!.Members).IsHealthy);
        Assert.Equal([ShopMember], _called);
    }

    [Fact]
    public async Task Listed_member_address_is_called_only_if_the_repository_policy_allows_it()
    {
        _lists[Shop] = List((0xf0, ShopMember), (0xb0, Victim), (0xc0, "unix://nowhere"));
        var policy = new ManifestPolicy { Option = "appliedObjects.allow", ImportFrom = ["shop.default.svc", "shop-*.shop:2379"] };

        var import = await QueryAsync(record: null, CreateRequest(Shop, policy));

        Assert.Equal([Shop, ShopMember], _called);
        Assert.Contains(Victim, import!.Error, StringComparison.Ordinal);
        Assert.Contains("appliedObjects.allow.importFrom", import.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Member_with_one_allowed_address_is_queried_at_that_address()
    {
        _lists[Shop] = List((0xf0, $"http://node-7:2379,{ShopMember}"));

        var import = await QueryAsync(record: null, CreateRequest(Shop, new() { ImportFrom = ["shop.default.svc", "shop-*.shop"] }));

        Assert.Equal([Shop, ShopMember], _called);
        Assert.True(Assert.Single(import!.Members).IsHealthy);
        Assert.Null(import.Error);
    }

    [Theory]
    [InlineData(null, true, true)]
    [InlineData(null, false, false)]
    [InlineData("shop*", false, true)]
    [InlineData("shop*", true, true)]
    public async Task Unmerged_change_calls_only_explicitly_allowed_endpoints(string? allowed, bool isMerged, bool isCalled)
    {
        var policy = new ManifestPolicy { ImportFrom = allowed is null ? null : [allowed] };

        var import = await QueryAsync(record: null, new(new(Shop, null), url => policy.AllowsImport(url, isMerged), policy.Option));

        Assert.Equal(isCalled, _called.Count > 0);
        Assert.Equal(!isCalled, import!.IsQueriedAfterMerge);
    }

    /// <summary>
    /// Otherwise, a user could import a fake etcd that lists another cluster's members. The operator would then call those members without
    /// its certificate.
    /// </summary>
    [Fact]
    public void Connections_and_client_identities_are_isolated_per_cluster()
    {
        var identities = new List<EtcdIdentity?>();
        using var endpoints = new EtcdEndpoints(
            (url, identity) =>
            {
                identities.Add(identity);
                return new Member(_lists[url]);
            },
            (_, _) => Task.FromResult<IReadOnlySet<ulong>?>(null)
        );
        var own = new EtcdIdentity(new("certificate", "key"), "trust");
        var foreignEndpoints = endpoints.ForCluster(new("etcd", "team-b", "payments"));
        var others = endpoints.ForCluster(EtcdTestStates.Orders);

        foreignEndpoints.SetIdentity(Victim, own);
        var connection = foreignEndpoints.GetEndpoint(Victim);
        others.SetIdentity(Victim, null);
        others.GetEndpoint(Victim);
        others.Close(Victim);

        Assert.Same(connection, foreignEndpoints.GetEndpoint(Victim));
        Assert.Equal([own, null], identities);
    }

    public void Dispose() => _endpoints.Dispose();

    private static RequestedImport CreateRequest(string endpoint, ManifestPolicy policy) =>
        new(new(endpoint, null), url => policy.AllowsImport(url, isManifestMerged: true), policy.Option);

    private async Task<ImportLive?> QueryAsync(EtcdRecord? record, RequestedImport? request, MembershipLive? own = null)
    {
        var queries = new MemberQueries(_endpoints, new(EtcdTestStates.Orders));
        var foreign = new ForeignMemberQueries(_endpoints, queries, new SecretReader(null!, role: "tls"), _addresses, "default");
        return (await foreign.ObserveImportAsync(record, request, isNewCluster: true, own, Token)).Import;
    }

    private static EtcdRecord Record(string from, params (ulong Id, string Url)[] members) =>
        new()
        {
            OwnerId = "default",
            Incarnation = "incarnation-1",
            NextIndex = 1,
            Import = new(
                new(from, null),
                [.. members.Select(member => new ForeignMember(member.Id, $"{member.Id:x}", "http://peer:2380", member.Url))]
            ),
        };

    private static MembershipLive List(params (ulong Id, string Url)[] members) =>
        new(
            0xf,
            [
                .. members.Select(member => new MemberEntry(member.Id, $"{member.Id:x}", "http://peer:2380", false)
                {
                    ClientUrls = member.Url,
                }),
            ]
        );

    /// <summary>A fake member that responds to read-only queries and identifies itself as the first entry in its member list.</summary>
    private sealed class Member(MembershipLive list) : FakeMember
    {
        public override Task<MembershipLive> GetMembershipAsync(CancellationToken cancellationToken) => Task.FromResult(list);

        public override Task<EndpointStatus> GetStatusAsync(CancellationToken cancellationToken) =>
            Task.FromResult(
                new EndpointStatus(0xf, list.Entries[0].Id, list.Entries[0].Id, 1, 1, 1, IsLearner: false, true, "3.5.16", 0, [])
            );

        public override Task ReadLinearizablyAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
