using System.Security.Cryptography;
using Amazon.S3;
using Amazon.S3.Model;

namespace GitOpsOperator.Reconcile.Backups;

/// <summary>
/// Uploads a file to a bucket, using a multipart upload for large files. Each request includes an MD5 checksum. Buckets with Object Lock
/// require a checksum, and MD5 is the only type that all stores support.
/// </summary>
internal static class ObjectUpload
{
    /// <summary>The minimum part size. A failed part is resent in full, and a store accepts at most 10,000 parts per upload.</summary>
    private const long MinPartBytes = 16 * 1024 * 1024;

    private const int MaxParts = 9_000;

    private const int BufferSize = 1024 * 1024;

    public static async Task SendAsync(
        AmazonS3Client client,
        string path,
        StoredObject target,
        TimeSpan cleanupLimit,
        CancellationToken cancellationToken
    )
    {
        var length = new FileInfo(path).Length;
        if (length <= MinPartBytes)
        {
            var putRequest = new PutObjectRequest
            {
                BucketName = target.Bucket,
                Key = target.Name,
                FilePath = path,
                MD5Digest = await ComputeMd5Async(path, 0, length, cancellationToken),
                UseChunkEncoding = false,
            };
            putRequest.Metadata[target.HashKey] = target.Hash;
            await client.PutObjectAsync(putRequest, cancellationToken);
            return;
        }

        var initiateRequest = new InitiateMultipartUploadRequest { BucketName = target.Bucket, Key = target.Name };
        initiateRequest.Metadata[target.HashKey] = target.Hash;
        var uploadId = (await client.InitiateMultipartUploadAsync(initiateRequest, cancellationToken)).UploadId;
        try
        {
            var parts = await UploadPartsAsync();

            await client.CompleteMultipartUploadAsync(
                new()
                {
                    BucketName = target.Bucket,
                    Key = target.Name,
                    UploadId = uploadId,
                    PartETags = parts,
                },
                cancellationToken
            );
        }
        catch
        {
            // Abort the upload, because the parts of an incomplete upload incur storage costs but do not appear in object listings.
            using var cleanup = new CancellationTokenSource(cleanupLimit);
            await client.AbortMultipartUploadAsync(target.Bucket, target.Name, uploadId, cleanup.Token);
            throw;
        }

        async Task<List<PartETag>> UploadPartsAsync()
        {
            var maxPartSize = Math.Max(MinPartBytes, (length / MaxParts) + 1);
            var tags = new List<PartETag>();
            for (long position = 0; position < length; position += maxPartSize)
            {
                var partSize = Math.Min(maxPartSize, length - position);
                var request = new UploadPartRequest
                {
                    BucketName = target.Bucket,
                    Key = target.Name,
                    UploadId = uploadId,
                    PartNumber = tags.Count + 1,
                    FilePath = path,
                    FilePosition = position,
                    PartSize = partSize,
                    MD5Digest = await ComputeMd5Async(path, position, partSize, cancellationToken),
                    UseChunkEncoding = false,
                };
                var part = await client.UploadPartAsync(request, cancellationToken);
                tags.Add(new(tags.Count + 1, part.ETag));
            }

            return tags;
        }
    }

    /// <summary>Returns the MD5 hash of a range of the file, formatted for the Content-MD5 header.</summary>
    private static async Task<string> ComputeMd5Async(string path, long position, long length, CancellationToken cancellationToken)
    {
        await using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.Read, bufferSize: 0, useAsync: true);
        file.Position = position;
#pragma warning disable CA5351 // S3 requires MD5. The stored content is verified separately with SHA-256.
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.MD5);
#pragma warning restore CA5351
        var buffer = new byte[BufferSize];
        for (var remainingBytes = length; remainingBytes > 0; )
        {
            var bytesRead = await file.ReadAsync(buffer.AsMemory(0, (int)Math.Min(buffer.Length, remainingBytes)), cancellationToken);
            if (bytesRead == 0)
            {
                throw new EndOfStreamException($"{path} was truncated during the upload (at least {remainingBytes} bytes are missing)");
            }

            hash.AppendData(buffer, 0, bytesRead);
            remainingBytes -= bytesRead;
        }

        return Convert.ToBase64String(hash.GetHashAndReset());
    }
}

/// <summary>The destination of an upload, with the content hash to store as object metadata.</summary>
internal sealed record StoredObject(string Bucket, string Name, string HashKey, string Hash);
