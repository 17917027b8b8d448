using System.Security.Cryptography;
using Amazon.S3;
using Amazon.S3.Model;

namespace GitOpsOperator.Reconcile.Backups.Stores;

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

    public static Task UploadFileAsync(
        AmazonS3Client client,
        string path,
        StoredObject target,
        TimeSpan cleanupLimit,
        CancellationToken cancellationToken
    )
    {
        var fileLength = new FileInfo(path).Length;
        return fileLength <= MinPartBytes
            ? UploadInOneRequestAsync(client, path, fileLength, target, cancellationToken)
            : UploadMultipartAsync(client, path, fileLength, target, cleanupLimit, cancellationToken);
    }

    private static async Task UploadInOneRequestAsync(
        AmazonS3Client client,
        string path,
        long fileLength,
        StoredObject target,
        CancellationToken cancellationToken
    )
    {
        var request = new PutObjectRequest
        {
            BucketName = target.Bucket,
            Key = target.Name,
            FilePath = path,
            MD5Digest = await ComputeMd5Async(path, position: 0, fileLength, cancellationToken),
            UseChunkEncoding = false,
        };
        request.Metadata[target.HashKey] = target.Hash;
        await client.PutObjectAsync(request, cancellationToken);
    }

    private static async Task UploadMultipartAsync(
        AmazonS3Client client,
        string path,
        long fileLength,
        StoredObject target,
        TimeSpan cleanupLimit,
        CancellationToken cancellationToken
    )
    {
        var initiateRequest = new InitiateMultipartUploadRequest { BucketName = target.Bucket, Key = target.Name };
        initiateRequest.Metadata[target.HashKey] = target.Hash;
        var uploadId = (await client.InitiateMultipartUploadAsync(initiateRequest, cancellationToken)).UploadId;
        try
        {
            var partTags = await UploadPartsAsync(client, path, fileLength, target, uploadId, cancellationToken);
            var completeRequest = new CompleteMultipartUploadRequest
            {
                BucketName = target.Bucket,
                Key = target.Name,
                UploadId = uploadId,
                PartETags = partTags,
            };
            await client.CompleteMultipartUploadAsync(completeRequest, cancellationToken);
        }
        catch
        {
            // Abort the upload, because the parts of an incomplete upload incur storage costs but do not appear in object listings.
            using var cleanup = new CancellationTokenSource(cleanupLimit);
            await client.AbortMultipartUploadAsync(target.Bucket, target.Name, uploadId, cleanup.Token);
            throw;
        }
    }

    private static async Task<List<PartETag>> UploadPartsAsync(
        AmazonS3Client client,
        string path,
        long fileLength,
        StoredObject target,
        string uploadId,
        CancellationToken cancellationToken
    )
    {
        var maxPartSize = Math.Max(MinPartBytes, (fileLength / MaxParts) + 1);
        var partTags = new List<PartETag>();
        for (long position = 0; position < fileLength; position += maxPartSize)
        {
            var partNumber = partTags.Count + 1;
            var partSize = Math.Min(maxPartSize, fileLength - position);
            var request = new UploadPartRequest
            {
                BucketName = target.Bucket,
                Key = target.Name,
                UploadId = uploadId,
                PartNumber = partNumber,
                FilePath = path,
                FilePosition = position,
                PartSize = partSize,
                MD5Digest = await ComputeMd5Async(path, position, partSize, cancellationToken),
                UseChunkEncoding = false,
            };
            var response = await client.UploadPartAsync(request, cancellationToken);
            partTags.Add(new(partNumber, response.ETag));
        }

        return partTags;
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
