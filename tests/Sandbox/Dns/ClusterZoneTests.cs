using GitOpsOperator.Sandbox.Dns;
using GitOpsOperator.Sandbox.Watches;
using Microsoft.Extensions.Logging.Abstractions;

namespace GitOpsOperator.Sandbox.Tests.Dns;

/// <summary>Tests the DNS queries that etcd, Prometheus and the C library send, as well as malformed queries.</summary>
public sealed class ClusterZoneTests
{
    private const string Client = "orders-client.default.svc.cluster.local";
    private const int NoError = 0,
        FormatError = 1,
        NameError = 3,
        NotImplemented = 4,
        Refused = 5;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Service_name_resolves_to_its_ready_pods()
    {
        var response = await QueryAsync(Message.Query(Client, Message.A));
        Assert.Equal(NoError, response.Code);
        Assert.Equal(["10.128.0.10", "10.128.0.11"], response.Answers.Select(record => record.Address.ToString()));
        Assert.All(response.Answers, record =>
            Assert.Equal((Client, Message.A, 1, 0u), (record.Name, record.Type, record.Class, record.TimeToLive))
        );
        Assert.Empty(response.Authorities);
    }

    [Fact]
    public async Task Lookup_ignores_case_and_echoes_the_question_unchanged()
    {
        var query = Message.Query("Orders-CLIENT.default.svc.cluster.LOCAL", Message.A);
        var response = await QueryAsync(query);
        Assert.Equal(query[12..], response.Question);
        Assert.Equal(2, response.Answers.Count);

        // The flags mean: authoritative answer, recursion desired, recursion not available.
        Assert.Equal(0x8500, response.Flags);
    }

    [Fact]
    public async Task Pod_name_resolves_under_its_headless_Service()
    {
        var response = await QueryAsync(Message.Query("orders-1-0.orders-peers.default.svc.cluster.local", Message.A));
        Assert.Equal("10.128.0.11", Assert.Single(response.Answers).Address.ToString());
    }

    /// <summary>etcd uses a reverse lookup to verify a peer that presents a wildcard certificate.</summary>
    [Fact]
    public async Task Reverse_lookup_returns_the_pod_name()
    {
        var response = await QueryAsync(Message.Query("11.0.128.10.in-addr.arpa", Message.Ptr));
        Assert.Equal("orders-1-0.orders-peers.default.svc.cluster.local", Assert.Single(response.Answers).Host);
        Assert.Equal(NameError, (await QueryAsync(Message.Query("99.0.128.10.in-addr.arpa", Message.Ptr))).Code);
    }

    [Fact]
    public async Task SRV_query_returns_a_resolvable_target_for_each_pod()
    {
        var peers = await QueryAsync(Message.Query("_peer._tcp.orders-peers.default.svc.cluster.local", Message.Srv));
        Assert.Equal(
            [
                (2380, "orders-0-0.orders-peers.default.svc.cluster.local"),
                (2380, "orders-1-0.orders-peers.default.svc.cluster.local"),
                (2380, "orders-2-0.orders-peers.default.svc.cluster.local"),
            ],
            peers.Answers.Select(record => ((int)record.Target.Port, record.Target.Host))
        );

        // If a pod's subdomain is not this Service, its target name is derived from its IP address.
        var clients = await QueryAsync(Message.Query("_client._tcp.orders-client.default.svc.cluster.local", Message.Srv));
        Assert.Equal("10-128-0-10.orders-client.default.svc.cluster.local", clients.Answers[0].Target.Host);
        foreach (var (record, address) in clients.Answers.Zip(["10.128.0.10", "10.128.0.11"]))
        {
            Assert.Equal(
                address,
                Assert.Single((await QueryAsync(Message.Query(record.Target.Host, Message.A))).Answers).Address.ToString()
            );
        }
    }

    [Theory, InlineData(Message.Aaaa), InlineData(Message.Srv), InlineData(Message.Ptr), InlineData((ushort)65), InlineData((ushort)0)]
    public async Task Existing_name_without_the_record_type_returns_NODATA(ushort type)
    {
        var response = await QueryAsync(Message.Query(Client, type));
        Assert.Equal((NoError, 0), (response.Code, response.Answers.Count));
        Assert.Equal(("cluster.local", Message.Soa), (Assert.Single(response.Authorities).Name, response.Authorities[0].Type));
    }

    [Theory]
    [InlineData("nobody.default.svc.cluster.local")]
    [InlineData("orders-9-0.orders-peers.default.svc.cluster.local")]
    [InlineData("orders-client.other.svc.cluster.local")]
    [InlineData("example.com")]
    [InlineData("10.0.129.10.in-addr.arpa")]
    [InlineData("")]
    public async Task Unknown_name_returns_NXDOMAIN(string name)
    {
        var response = await QueryAsync(Message.Query(name, Message.A));
        Assert.Equal((NameError, 0), (response.Code, response.Answers.Count));
        Assert.Equal(Message.Soa, Assert.Single(response.Authorities).Type);
    }

    [Fact]
    public async Task EDNS_query_gets_an_EDNS_response()
    {
        var response = await QueryAsync(Message.Query(Client, Message.A, datagram: 4096));
        var own = Assert.Single(response.Additional);
        Assert.Equal(("", Message.Opt, (ushort)1232, 0u), (own.Name, own.Type, own.Class, own.TimeToLive));
        Assert.Empty((await QueryAsync(Message.Query(Client, Message.A))).Additional);
    }

    [Fact]
    public async Task Unknown_EDNS_version_returns_BADVERS()
    {
        var response = await QueryAsync(Message.Query(Client, Message.A, datagram: 4096, version: 1));

        // BADVERS is code 16, which is encoded as 0 in the header and 1 in the EDNS extended code.
        Assert.Equal((0, 0, 0x0100_0000u), (response.Code, response.Answers.Count, Assert.Single(response.Additional).TimeToLive));
    }

    [Fact]
    public async Task Response_too_large_for_a_datagram_is_truncated()
    {
        var zone = await ZoneAsync(pods: 100);
        Message Query(ushort? datagram) => Message.Read(zone.Resolve(Message.Query(Client, Message.A, datagram: datagram))!.ToDatagram());

        Assert.Equal((true, 0), (Query(null).IsTruncated, Query(null).Answers.Count));
        Assert.Empty(Query(null).Authorities);
        Assert.True(Query(1232).IsTruncated);
        var stream = zone.Resolve(Message.Query(Client, Message.A))!.ToBytes();
        Assert.Equal((false, 100), (Message.Read(stream).IsTruncated, Message.Read(stream).Answers.Count));

        // Without EDNS, the limit is 512 bytes. The header and question use 57 bytes and each address uses 16, so 28 addresses fit.
        zone = await ZoneAsync(pods: 29);
        Assert.Equal((true, 0), (Query(null).IsTruncated, Query(null).Answers.Count));
        Assert.Equal((false, 29), (Query(1232).IsTruncated, Query(1232).Answers.Count));
        Assert.True(Query(100).IsTruncated);
        zone = await ZoneAsync(pods: 28);
        Assert.Equal((false, 28), (Query(null).IsTruncated, Query(null).Answers.Count));
    }

    [Fact]
    public async Task Unsupported_opcode_or_class_is_rejected()
    {
        Assert.Equal(NotImplemented, (await QueryAsync(Message.Query(Client, Message.A, flags: 0x2800))).Code);
        Assert.Equal(Refused, (await QueryAsync(Message.Query(Client, Message.A, @class: 3))).Code);
        Assert.Equal(2, (await QueryAsync(Message.Query(Client, Message.A, @class: 255))).Answers.Count);
    }

    public static TheoryData<string, byte[]> Malformed =>
        new()
        {
            { "no question", Message.Words(Message.Id, 0, 0, 0, 0, 0) },
            {
                "two questions",
                [
                    .. Message.Words(Message.Id, 0, 2, 0, 0, 0),
                    .. Message.Query(Client, Message.A)[12..],
                    .. Message.Query(Client, Message.Aaaa)[12..],
                ]
            },
            { "a question that ends in its name", Message.Query(Client, Message.A)[..20] },
            { "a question that ends before its type", Message.Query(Client, Message.A)[..^3] },
            { "a label longer than what is left", [.. Message.Words(Message.Id, 0, 1, 0, 0, 0), 60, (byte)'a', 0, 0, 1, 0, 1] },
            { "a label longer than 63", [.. Message.Words(Message.Id, 0, 1, 0, 0, 0), 64, .. new byte[64], 0, 0, 1, 0, 1] },
            { "a name that points to itself", [.. Message.Words(Message.Id, 0, 1, 0, 0, 0), 0xC0, 12, 0, 1, 0, 1] },
            { "a name longer than 255", Message.Query(string.Join('.', Enumerable.Repeat(new string('a', 60), 5)), Message.A) },
            { "an extension that is not there", [.. Message.Words(Message.Id, 0, 1, 0, 0, 1), .. Message.Query(Client, Message.A)[12..]] },
            { "an extension longer than the message", [.. Message.Query(Client, Message.A, datagram: 512)[..^2], 0, 9] },
            { "two extensions", Twice(Message.Query(Client, Message.A, datagram: 512)) },
        };

    [Theory, MemberData(nameof(Malformed))]
    public async Task Malformed_query_returns_FORMERR(string description, byte[] query)
    {
        var response = await QueryAsync(query);
        Assert.True(response.Code == FormatError, $"{description}: {response.Code}");
        Assert.Empty(response.Question);
    }

    [Fact]
    public async Task Short_packets_and_responses_are_ignored()
    {
        var zone = await ZoneAsync();
        Assert.Null(zone.Resolve(ReadOnlyMemory<byte>.Empty));
        Assert.Null(zone.Resolve(Message.Query(Client, Message.A).AsMemory(0, 11)));

        // Responses must be ignored, because two servers could otherwise reply to each other forever.
        Assert.Null(zone.Resolve(Message.Query(Client, Message.A, flags: 0x8180)));
        Assert.Null(zone.Resolve(zone.Resolve(Message.Query(Client, Message.A))!.ToBytes()));
    }

    [Fact]
    public async Task Fuzzed_query_gets_a_valid_response_or_none()
    {
        var zone = await ZoneAsync();
        var seed = Environment.GetEnvironmentVariable("TEST_SEED") is { Length: > 0 } input ? int.Parse(input, null) : 1;
        TestContext.Current.TestOutputHelper?.WriteLine($"TEST_SEED={seed}");
        var random = new Random(seed);
        byte[][] queries =
        [
            Message.Query(Client, Message.A, datagram: 4096),
            Message.Query("_peer._tcp.orders-peers.default.svc.cluster.local", Message.Srv),
        ];
        var responseCount = 0;
        for (var round = 0; round < 20_000; round++)
        {
            var query = queries[random.Next(queries.Length)][..];
            for (var change = random.Next(6); change >= 0; change--)
            {
                query[2 + random.Next(query.Length - 2)] = (byte)random.Next(256);
            }

            if (zone.Resolve(query.AsMemory(0, random.Next(4) == 0 ? random.Next(query.Length) : query.Length)) is { } response)
            {
                responseCount++;
                Message.Read(response.ToBytes());
                Assert.True(response.ToDatagram().Length <= 1232);
            }
        }

        Assert.True(responseCount > 5_000, $"only {responseCount} were answered");
    }

    private static byte[] Twice(byte[] query) => [.. query[..11], 2, .. query[12..], .. query[^11..]];

    private static async Task<Message> QueryAsync(byte[] query) => Message.Read((await ZoneAsync()).Resolve(query)!.ToBytes());

    internal static async Task<ClusterZone> ZoneAsync(int pods = 3) =>
        new(
            new ServiceRecords(
                await HoldingAsync(Service("orders-peers", publishNotReady: true), Service("orders-client", publishNotReady: false)),
                await HoldingAsync([.. Enumerable.Range(0, pods).Select(index => Pod(index, ready: index < 2 || pods > 3))])
            )
        );

    private static async Task<ObjectCache<T>> HoldingAsync<T>(params T[] objects)
        where T : IKubernetesObject<V1ObjectMeta>
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Token);
        var cache = new ObjectCache<T>(
            "objects",
            _ => Task.FromResult<(IEnumerable<T>, string)>((objects, "1")),
            Nothing<T>,
            TimeProvider.System,
            NullLogger.Instance
        );
        var running = cache.RunAsync(stop.Token);
        await cache.Listed;
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
        return cache;
    }

    private static async IAsyncEnumerable<(WatchEventType, T)> Nothing<T>(
        string version,
        Action<Exception> onError,
        [System.Runtime.CompilerServices.EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        await Task.Delay(Timeout.Infinite, cancellationToken);
        yield break;
    }

    private static V1Service Service(string name, bool publishNotReady) =>
        new()
        {
            Metadata = new() { Name = name, NamespaceProperty = "default" },
            Spec = new()
            {
                PublishNotReadyAddresses = publishNotReady,
                Selector = new Dictionary<string, string> { ["app"] = "orders" },
                Ports =
                [
                    new() { Name = "client", Port = 2379 },
                    new()
                    {
                        Name = "peer",
                        Port = 2380,
                        TargetPort = "peer",
                    },
                ],
            },
        };

    private static V1Pod Pod(int index, bool ready) =>
        new()
        {
            Metadata = new()
            {
                Name = $"orders-{index}-0",
                NamespaceProperty = "default",
                Labels = new Dictionary<string, string> { ["app"] = "orders" },
            },
            Spec = new()
            {
                Hostname = $"orders-{index}-0",
                Subdomain = "orders-peers",
                Containers = [new() { Name = "etcd", Ports = [new() { Name = "peer", ContainerPort = 2380 }] }],
            },
            Status = new()
            {
                PodIP = new IPAddress([10, 128, 0, (byte)(10 + index)]).ToString(),
                Phase = "Running",
                Conditions = [new() { Type = "Ready", Status = ready ? "True" : "False" }],
            },
        };
}
