using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Amazon.Runtime;
using GitOpsOperator.Reconcile.Backups.Scheduling;
using GitOpsOperator.Reconcile.Backups.Settings;
using GitOpsOperator.Reconcile.Backups.Stores;
using GitOpsOperator.Reconcile.Members.Certificates;
using GitOpsOperator.Sandbox.Objects;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Time.Testing;

namespace GitOpsOperator.Domains.Etcd.Tests.Cli;

/// <summary>Tests snapshot storage with the AWS SDK against the sandbox's object store.</summary>
public sealed class SnapshotStoreTests : IAsyncLifetime
{
    private const string Folder = "shop/orders/life-1";

    private readonly string _root = Directory.CreateTempSubdirectory("objects-").FullName;
    private readonly FakeTimeProvider _time = new(new DateTimeOffset(2026, 12, 21, 3, 0, 0, TimeSpan.Zero));
    private ObjectServer? _server;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string Bucket => Path.Combine(_root, "store", "backups");

    public async ValueTask InitializeAsync()
    {
        Directory.CreateDirectory(Bucket);
        _server = await ObjectServer.StartAsync(new(Path.Combine(_root, "store"), "me", "secret") { Time = _time }, Token);
    }

    public async ValueTask DisposeAsync()
    {
        await _server!.DisposeAsync();
        Directory.Delete(_root, recursive: true);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(70_000)]
    [InlineData(40_000_000, Traits = [Tier.Trait, Tier.Long])] // This size requires a multipart upload.
    public async Task Uploaded_snapshot_is_downloaded_unchanged(int length)
    {
        var content = RandomNumberGenerator.GetBytes(length);
        using var store = Open();

        var name = await PutAsync(store, content, "by-hand.db");

        Assert.Equal("production/shop/orders/life-1/20261221-030000-by-hand.db", name);
        var fetched = Path.Combine(_root, "fetched.db");
        await store.DownloadAsync(name, fetched, Token);
        Assert.Equal(content, await File.ReadAllBytesAsync(fetched, Token));
    }

    [Fact]
    public async Task Pruning_keeps_the_newest_snapshots_and_ignores_unrelated_objects()
    {
        using var store = Open();
        await PutAsync(store, [1], "foreign.db", folder: "shop/orders-2/life-1");
        await File.WriteAllTextAsync(Path.Combine(Bucket, Uri.EscapeDataString($"production/{Folder}/notes.txt")), "mine", Token);
        for (var day = 0; day < 5; day++)
        {
            await PutAsync(store, [(byte)day], "scheduled.db");
            _time.Advance(TimeSpan.FromDays(1));
        }

        Assert.Equal(
            [
                "production/shop/orders-2/life-1/20261221-030000-foreign.db",
                "production/shop/orders/life-1/20261223-030000-scheduled.db",
                "production/shop/orders/life-1/20261224-030000-scheduled.db",
                "production/shop/orders/life-1/20261225-030000-scheduled.db",
                "production/shop/orders/life-1/notes.txt",
            ],
            Names()
        );
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task Retention_keeps_daily_weekly_and_monthly_snapshots()
    {
        using var store = Open();
        for (var night = 0; night < 100; night++)
        {
            await PutAsync(store, [1], "scheduled.db", retain: new(Daily: 5, Weekly: 4, Monthly: 3));
            _time.Advance(TimeSpan.FromDays(1));
        }

        // The last upload was on Tuesday, March 30.
        Assert.Equal(
            ["0131", "0228", "0314", "0321", "0326", "0327", "0328", "0329", "0330"],
            Names().Select(name => name[(name.LastIndexOf('/') + 5)..][..4])
        );
    }

    [Theory]
    [InlineData(5, true)]
    [InlineData(7, false)]
    public async Task Manual_snapshot_stays_until_the_expiry_in_its_key_without_a_record(int days, bool isKept)
    {
        using var store = Open();
        var key = await PutAsync(store, [1], SnapshotRequest.CreateFileName(_time.GetUtcNow(), TimeSpan.FromDays(6)));
        for (var day = 0; day < days; day++)
        {
            _time.Advance(TimeSpan.FromDays(1));
            await PutAsync(store, [2], "scheduled.db");
        }

        Assert.Equal(isKept, Names().Contains(key));
    }

    [Fact]
    public async Task Snapshots_with_future_timestamps_do_not_displace_newer_uploads()
    {
        using var ahead = Open(time: new FakeTimeProvider(_time.GetUtcNow().AddYears(1)));
        for (var night = 0; night < 3; night++)
        {
            await PutAsync(ahead, [1], $"ahead-{night}.db");
            _time.Advance(TimeSpan.FromDays(1));
        }

        using var right = Open();
        for (var night = 0; night < 3; night++)
        {
            await PutAsync(right, [1], $"true-{night}.db");
            _time.Advance(TimeSpan.FromDays(1));
        }

        Assert.Equal(["true-0.db", "true-1.db", "true-2.db"], Names().Select(name => name[^9..]));
    }

    /// <summary>The latest upload must be kept, even though the timestamp in its name is the oldest.</summary>
    [Fact]
    public async Task Snapshot_uploaded_with_a_slow_clock_is_not_pruned()
    {
        using var store = Open();
        for (var night = 0; night < 3; night++)
        {
            await PutAsync(store, [1], "before.db");
            _time.Advance(TimeSpan.FromDays(1));
        }

        using var late = Open(time: new FakeTimeProvider(new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero)));

        var name = await PutAsync(late, [4], "true.db");

        Assert.Equal(4, Names().Length);
        Assert.Contains(name, Names());
    }

    /// <summary>Object stores do not report a content hash for a multipart upload.</summary>
    [Fact]
    public async Task Modified_snapshot_fails_the_checksum_on_download()
    {
        using var store = Open();
        var content = new byte[20_000_000];
        var name = await PutAsync(store, content, "by-hand.db");
        content[12_345_678]++;
        await File.WriteAllBytesAsync(Path.Combine(Bucket, Uri.EscapeDataString(name)), content, Token);

        var error = await Assert.ThrowsAsync<SnapshotStoreException>(() =>
            store.DownloadAsync(name, Path.Combine(_root, "fetched.db"), Token)
        );

        Assert.Contains("checksum mismatch", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Store_with_a_private_CA_is_trusted_only_with_that_CA()
    {
        var now = TimeProvider.System.GetUtcNow();
        var own = CertificateAuthority.Create("etcd", "own", now);
        var other = CertificateAuthority.Create("etcd", "other", now);
        var leaf = CertificateAuthority.Issue(own, new("", ["127.0.0.1"]), TimeSpan.FromDays(1), now);
        using var certificate = X509Certificate2.CreateFromPem(leaf.Certificate, leaf.Key);
        await using var server = await ObjectServer.StartAsync(
            new(Path.Combine(_root, "store"), "me", "secret") { Certificate = certificate },
            Token
        );
        SnapshotStore Trusting(string authorities) =>
            new(new("backups") { Endpoint = server.Address, Authorities = authorities }, _time, new BasicAWSCredentials("me", "secret"));
        using var store = Trusting(own.Certificate);

        var name = await PutAsync(store, [1, 2, 3], "by-hand.db");

        using var wrong = Trusting(other.Certificate);
        var error = await Assert.ThrowsAsync<SnapshotStoreException>(() =>
            wrong.DownloadAsync(name, Path.Combine(_root, "fetched.db"), Token)
        );
        Assert.Contains("SSL", error.Message, StringComparison.Ordinal);
    }

    /// <summary>
    /// Each request fails once. The server rejects the request, or closes the connection in the middle of the request body or the response.
    /// </summary>
    [Theory]
    [Tier(Tier.Long)]
    [InlineData("refused")]
    [InlineData("cut while it sends")]
    [InlineData("cut while it reads")]
    public async Task Transient_request_failure_is_retried(string failure)
    {
        var disturbed = new HashSet<string>();
        var content = RandomNumberGenerator.GetBytes(40_000_000);
        await using var server = await ObjectServer.StartAsync(
            new(Path.Combine(_root, "store"), "me", "secret") { Disturb = FailOnceAsync },
            Token
        );
        using var store = Open(server);

        var name = await PutAsync(store, content, "by-hand.db");

        Assert.NotEmpty(disturbed);
        Assert.Equal(content, await File.ReadAllBytesAsync(Path.Combine(Bucket, Uri.EscapeDataString(name)), Token));
        Assert.Empty(Directory.EnumerateDirectories(Bucket));

        async Task<bool> FailOnceAsync(HttpContext context)
        {
            var request = context.Request;
            var response = context.Response;
            var isMeant = failure switch
            {
                "cut while it sends" => request.Method == "PUT",
                "cut while it reads" => request.Method == "GET" && !request.Query.ContainsKey("list-type"),
                _ => true,
            };
            if (!isMeant || !disturbed.Add($"{request.Method} {request.Path}{request.QueryString}"))
            {
                return false;
            }

            switch (failure)
            {
                case "refused":
                    response.StatusCode = StatusCodes.Status503ServiceUnavailable;
                    return true;
                case "cut while it sends":
                    await request.Body.ReadAtLeastAsync(new byte[1000], 1000, throwOnEndOfStream: false, Token);
                    break;
                default:
                    response.ContentLength = content.Length;
                    await response.Body.WriteAsync(content.AsMemory(0, 1_000_000), Token);
                    await response.Body.FlushAsync(Token);
                    break;
            }

            context.Abort();
            return true;
        }
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task Upload_that_cannot_be_read_back_is_deleted()
    {
        await using var server = await ObjectServer.StartAsync(
            new(Path.Combine(_root, "store"), "me", "secret")
            {
                Disturb = context =>
                {
                    var isReading = context.Request.Method == "GET";
                    context.Response.StatusCode = isReading ? StatusCodes.Status500InternalServerError : StatusCodes.Status200OK;
                    return Task.FromResult(isReading);
                },
            },
            Token
        );
        using var store = Open(server);

        await Assert.ThrowsAsync<SnapshotStoreException>(() => PutAsync(store, [1], "by-hand.db"));

        Assert.Empty(Names());
    }

    [Fact]
    public async Task Upload_succeeds_and_reports_a_denied_deletion()
    {
        await using var server = await ObjectServer.StartAsync(
            new(Path.Combine(_root, "store"), "me", "secret")
            {
                Disturb = context =>
                {
                    var isDeleting = context.Request.Method == "DELETE";
                    context.Response.StatusCode = isDeleting ? StatusCodes.Status403Forbidden : StatusCodes.Status200OK;
                    return Task.FromResult(isDeleting);
                },
            },
            Token
        );
        using var store = Open(server);
        await PutAsync(store, [1], "old.db");
        var errors = new List<string>();

        await store.UploadAndPruneAsync(Path.Combine(_root, "snapshot.db"), Folder, "new.db", 0, SnapshotRetention.None, errors.Add, Token);

        Assert.Contains("Forbidden", Assert.Single(errors), StringComparison.Ordinal);
        Assert.Equal(2, Names().Length);
    }

    [Theory]
    [InlineData("backups", "wrong", "Check the Secret")]
    [InlineData("nowhere", "secret", "Create the bucket")]
    public async Task Rejected_request_is_reported_with_the_bucket_and_a_fix(string bucket, string secret, string advice)
    {
        using var store = Open(bucket, secret);

        var error = await Assert.ThrowsAsync<SnapshotStoreException>(() => PutAsync(store, [1], "by-hand.db"));

        Assert.Contains($"bucket {bucket} at http://127.0.0.1", error.Message, StringComparison.Ordinal);
        Assert.Contains(advice, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task Stalled_transfer_is_retried_on_a_new_connection_and_then_fails()
    {
        using var unresponsive = new TcpListener(IPAddress.Loopback, 0);
        unresponsive.Start();
        using var store = new SnapshotStore(
            new("backups") { Endpoint = $"http://{unresponsive.LocalEndpoint}" },
            _time,
            new BasicAWSCredentials("me", "secret"),
            stallLimit: TimeSpan.FromSeconds(2)
        );

        var error = await Assert.ThrowsAsync<SnapshotStoreException>(() => PutAsync(store, [1], "stalled.db"));

        Assert.Contains("timed out", error.Message, StringComparison.Ordinal);
        using var first = await unresponsive.AcceptSocketAsync(Token);
        Assert.True(unresponsive.Pending());
    }

    private SnapshotStore Open(ObjectServer server) =>
        new(new("backups") { Prefix = "production/", Endpoint = server.Address }, _time, new BasicAWSCredentials("me", "secret"));

    private SnapshotStore Open(string bucket = "backups", string secret = "secret", TimeProvider? time = null) =>
        new(new(bucket) { Prefix = "production/", Endpoint = _server!.Address }, time ?? _time, new BasicAWSCredentials("me", secret));

    private async Task<string> PutAsync(
        SnapshotStore store,
        byte[] content,
        string purpose,
        string folder = Folder,
        SnapshotRetention? retain = null
    )
    {
        var file = Path.Combine(_root, "snapshot.db");
        await File.WriteAllBytesAsync(file, content, Token);
        return await store.UploadAndPruneAsync(file, folder, purpose, keepCount: 3, retain ?? SnapshotRetention.None, Assert.Fail, Token);
    }

    private string[] Names() =>
        [
            .. Directory
                .EnumerateFiles(Bucket)
                .Select(file => Uri.UnescapeDataString(Path.GetFileName(file)))
                .Where(name => !name.EndsWith(".metadata", StringComparison.Ordinal))
                .Order(StringComparer.Ordinal),
        ];
}
