using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Amazon;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using GitOpsOperator.Domains.Etcd.Spec;

namespace GitOpsOperator.Domains.Etcd.Stores;

/// <summary>
/// Snapshots in a bucket, below a folder for each life of each cluster. What is there is never written over, counts only after it was read
/// back, and goes only once newer ones have.
/// </summary>
/// <exception cref="SnapshotStoreException">Of every method: the store refuses, fails, or gives something else than it was
/// given.</exception>
internal sealed partial class SnapshotStore : IDisposable
{
    private const int Readings = 3;

    private const string HashKey = "sha256";

    private const string TimeFormat = "yyyyMMdd-HHmmss";

    private readonly EtcdObjectStore _store;
    private readonly AmazonS3Client _client;
    private readonly TimeProvider _time;

    /// <param name="credentials">Null: as the environment says, or the identity of the pod.</param>
    public SnapshotStore(EtcdObjectStore store, TimeProvider time, AWSCredentials? credentials = null)
    {
        var config = new AmazonS3Config
        {
            // Many stores other than Amazon's take newer checksums for a part of the data.
            RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED,
            ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED,
            RetryMode = RequestRetryMode.Standard,
            MaxErrorRetry = 5,
        };
        if (store.Endpoint is { } endpoint)
        {
            config.ServiceURL = endpoint;
            config.ForcePathStyle = true;
            config.AuthenticationRegion = store.Region ?? "us-east-1";
        }
        else if (store.Region is { } region)
        {
            config.RegionEndpoint = RegionEndpoint.GetBySystemName(region);
        }

        if (store.Authorities is { } authorities)
        {
            config.HttpClientFactory = new TrustingClients(authorities);
        }

        _store = store;
        _time = time;
        _client = credentials is null ? new(config) : new(credentials, config);
    }

    public void Dispose() => _client.Dispose();

    /// <summary>Stores a file, reads it back, and deletes what is no longer to be kept.</summary>
    /// <param name="folder">That of the cluster's life, below the store's prefix, without a slash at its end.</param>
    /// <param name="purpose">What it was taken for; a part of its name.</param>
    /// <param name="keep">So many of the newest stay, this one among them.</param>
    /// <param name="retain">What stays beside them.</param>
    /// <param name="warn">Is told what could not be deleted: no backup fails for it.</param>
    /// <returns>The object's whole name.</returns>
    public Task<string> PutAsync(
        string path,
        string folder,
        string purpose,
        int keep,
        SnapshotRetention retain,
        Action<string> warn,
        CancellationToken cancellationToken
    ) =>
        SayingWhereAsync(async () =>
        {
            var hash = await HashAsync(File.OpenRead(path), cancellationToken);
            var time = _time.GetUtcNow().UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture);
            var name = $"{_store.Prefix}{folder}/{time}-{purpose}";
            await ObjectUpload.SendAsync(_client, path, new(_store.Bucket, name, HashKey, hash), cancellationToken);
            try
            {
                if (await StoredHashAsync(name, cancellationToken) != hash)
                {
                    throw new SnapshotStoreException(
                        $"the store gives {name} back with other content than it was given, and it is deleted"
                    );
                }
            }
            catch
            {
                // Nobody knows what it is, and it would be kept in the place of one that is known.
                await _client.DeleteObjectAsync(_store.Bucket, name, CancellationToken.None);
                throw;
            }

            try
            {
                await DeleteOldAsync($"{_store.Prefix}{folder}/", name, keep, retain, cancellationToken);
            }
            catch (AmazonServiceException e)
            {
                warn($"Older snapshots are not deleted: {e.Message}");
            }

            return name;
        });

    /// <summary>Fetches an object into a new file, and returns its name.</summary>
    public Task<string> GetAsync(string name, string path, CancellationToken cancellationToken) =>
        SayingWhereAsync(async () =>
        {
            string? told = null;
            await using (var file = new FileStream(path, FileMode.CreateNew, FileAccess.Write))
            {
                await ReadAsync(
                    name,
                    async found =>
                    {
                        file.SetLength(0);
                        await found.ResponseStream.CopyToAsync(file, cancellationToken);
                        return told = found.Metadata[HashKey];
                    },
                    cancellationToken
                );
            }

            return told is null || told == await HashAsync(File.OpenRead(path), cancellationToken)
                ? name
                : throw new SnapshotStoreException($"{name} has other content than was stored under that name");
        });

    private Task<string?> StoredHashAsync(string name, CancellationToken cancellationToken) =>
        ReadAsync(name, async stored => (string?)await HashAsync(stored.ResponseStream, cancellationToken), cancellationToken);

    /// <summary>The library begins a request again that fails, and not an answer that ends too soon.</summary>
    private async Task<string?> ReadAsync(string name, Func<GetObjectResponse, Task<string?>> read, CancellationToken cancellationToken)
    {
        for (var left = Readings - 1; ; left--)
        {
            try
            {
                using var stored = await _client.GetObjectAsync(_store.Bucket, name, cancellationToken);
                return await read(stored);
            }
            catch (IOException) when (left > 0)
            {
                // From the beginning.
            }
            catch (IOException e)
            {
                throw new SnapshotStoreException($"{name} could not be read to its end: {e.Message}", e);
            }
        }
    }

    /// <summary>
    /// Deletes only what has a name that was given here, and never the one that was just stored, whatever the clock says.
    /// </summary>
    private async Task DeleteOldAsync(string folder, string newest, int keep, SnapshotRetention retain, CancellationToken cancellationToken)
    {
        var taken = new Dictionary<string, DateTime>(StringComparer.Ordinal);
        var request = new ListObjectsV2Request { BucketName = _store.Bucket, Prefix = folder };
        do
        {
            var page = await _client.ListObjectsV2Async(request, cancellationToken);
            foreach (var item in page.S3Objects ?? [])
            {
                if (TimeOf(item.Key[folder.Length..]) is { } time)
                {
                    // A name that was given by a clock that was ahead would push out every later snapshot.
                    taken[item.Key] = item.LastModified?.ToUniversalTime() is { } stored && stored < time ? stored : time;
                }
            }

            request.ContinuationToken = page.NextContinuationToken;
        } while (request.ContinuationToken is not null);

        // One by one: of several at once older stores ask for a checksum that this client does not send.
        var kept = retain.Kept(taken.Values, keep);
        foreach (var (old, _) in taken.Where(one => one.Key != newest && !kept.Contains(one.Value)))
        {
            await _client.DeleteObjectAsync(_store.Bucket, old, cancellationToken);
        }
    }

    /// <summary>When a snapshot was stored; null for the name of anything else.</summary>
    private static DateTime? TimeOf(string name) =>
        Own().IsMatch(name)
        && DateTime.TryParseExact(name[..TimeFormat.Length], TimeFormat, CultureInfo.InvariantCulture, DateTimeStyles.None, out var time)
            ? time
            : null;

    private static async Task<string> HashAsync(Stream content, CancellationToken cancellationToken)
    {
        await using (content)
        {
            return Convert.ToHexStringLower(await SHA256.HashDataAsync(content, cancellationToken));
        }
    }

    private async Task<string> SayingWhereAsync(Func<Task<string>> call)
    {
        var where = $"bucket {_store.Bucket}{(_store.Endpoint is { } endpoint ? $" at {endpoint}" : "")}";
        try
        {
            return await call();
        }
        catch (AmazonServiceException e)
        {
            throw new SnapshotStoreException($"{where}: {e.Message}{Advice(e)}", e);
        }
        catch (Exception e) when (e is AmazonClientException or HttpRequestException or WebException)
        {
            throw new SnapshotStoreException($"{where}: {e.Message}", e);
        }
    }

    private static string Advice(AmazonServiceException e) =>
        e.ErrorCode switch
        {
            "NoSuchBucket" => "; make the bucket, or name another one",
            "InvalidAccessKeyId" or "SignatureDoesNotMatch" => "; look at the Secret with the credentials",
            "AccessDenied" => "; these credentials have to list, read, write and delete objects there",
            "RequestTimeTooSkewed" => "; the clock of the node is wrong",
            "PermanentRedirect" or "AuthorizationHeaderMalformed" => "; give the region that the bucket is in",
            _ => "",
        };

    [GeneratedRegex(@"\A[0-9]{8}-[0-9]{6}-[^/]+\z", RegexOptions.CultureInvariant)]
    private static partial Regex Own();
}

/// <summary>Says where and why a snapshot could not be stored or fetched.</summary>
internal sealed class SnapshotStoreException(string message, Exception? cause = null) : Exception(message, cause);
