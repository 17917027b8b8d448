using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Text.Json;
using System.Xml.Linq;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace GitOpsOperator.Sandbox.Objects;

/// <summary>
/// A local object store for tests and demos that implements the subset of Amazon S3 that backups use. Like many older stores, it rejects
/// uploads with signed chunks. It verifies the hash of a signed body. Like a bucket with Object Lock, it requires a Content-MD5 header.
/// </summary>
public sealed class ObjectServer : IAsyncDisposable
{
    private const string Unsigned = "UNSIGNED-PAYLOAD";
    private const int PageSize = 1000;

    /// <summary>The ETag of a multipart upload. A hyphen in an ETag indicates that it is not a hash of the whole object.</summary>
    private const string TagOfParts = "\"stored-in-parts\"";

    private static readonly XNamespace Xml = "http://s3.amazonaws.com/doc/2006-03-01/";

    private readonly WebApplication _app;
    private readonly ObjectServerOptions _options;

    private ObjectServer(ObjectServerOptions options)
    {
        _options = options;
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.Logging.ClearProviders();
        builder.Services.AddRoutingCore();
        builder.WebHost.UseKestrelCore();
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.Limits.MaxRequestBodySize = null;
            kestrel.Listen(options.Address, options.Port, listen =>
            {
                if (options.Certificate is { } certificate)
                {
                    listen.UseHttps(certificate);
                }
            });
        });
        _app = builder.Build();
        _app.Run(ServeAsync);
    }

    /// <summary>The base URL, without a trailing slash.</summary>
    public string Address { get; private set; } = "";

    public static async Task<ObjectServer> StartAsync(ObjectServerOptions options, CancellationToken cancellationToken)
    {
        Directory.CreateDirectory(options.Directory);
        var server = new ObjectServer(options);
        try
        {
            await server._app.StartAsync(cancellationToken);
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }

        server.Address = server._app.Services.GetRequiredService<IServer>().Features.Get<IServerAddressesFeature>()!.Addresses.Single();
        return server;
    }

    /// <summary>Runs a server until the token is canceled.</summary>
    public static async Task RunAsync(ObjectServerOptions options, CancellationToken cancellationToken)
    {
        await using var server = await StartAsync(options, cancellationToken);
        await Task.Delay(Timeout.Infinite, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public ValueTask DisposeAsync() => _app.DisposeAsync();

    private async Task ServeAsync(HttpContext context)
    {
        try
        {
            if (_options.Disturb is not { } disturb || !await disturb(context))
            {
                await RespondAsync(context);
            }
        }
        catch (ObjectRequestException exception)
        {
            await WriteXmlAsync(
                context,
                exception.Status,
                new XElement("Error", new XElement("Code", exception.Code), new XElement("Message", exception.Message))
            );
        }
    }

    private async Task RespondAsync(HttpContext context)
    {
        var request = context.Request;
        if (ObjectSignature.FindError(request, _options.KeyId, _options.Secret) is { } error)
        {
            throw new ObjectRequestException(HttpStatusCode.Forbidden, error, "The request is not signed by anybody that this store knows");
        }

        var (bucket, name) = request.Path.Value!.TrimStart('/').Split('/', 2) is [var first, var rest]
            ? (first, rest)
            : (request.Path.Value!.Trim('/'), "");
        var folder = Path.Combine(_options.Directory, Uri.EscapeDataString(bucket));
        if (bucket.Length == 0 || !Directory.Exists(folder))
        {
            throw new ObjectRequestException(HttpStatusCode.NotFound, "NoSuchBucket", "The specified bucket does not exist");
        }

        var file = Path.Combine(folder, Uri.EscapeDataString(name));
        var upload = request.Query["uploadId"].ToString();
        switch (request.Method)
        {
            case "GET" when name.Length == 0:
                await WriteXmlAsync(context, HttpStatusCode.OK, List(folder, request.Query));
                break;
            case "GET" or "HEAD":
                await GetAsync(context, file);
                break;
            case "PUT" when upload.Length > 0:
                await PutAsync(
                    context,
                    $"{Parts(folder, upload)}/{int.Parse(request.Query["partNumber"]!, CultureInfo.InvariantCulture):D5}"
                );
                break;
            case "PUT":
                await PutAsync(context, file);
                break;
            case "POST" when request.Query.ContainsKey("uploads"):
                await WriteXmlAsync(context, HttpStatusCode.OK, Begin(context, folder, bucket, name));
                break;
            case "POST" when upload.Length > 0:
                await CompleteAsync(context, file, Parts(folder, upload), bucket, name);
                break;
            case "DELETE" when upload.Length > 0:
                Directory.Delete(Parts(folder, upload), recursive: true);
                context.Response.StatusCode = StatusCodes.Status204NoContent;
                break;
            case "DELETE":
                File.Delete(file);
                File.Delete(GetMetadataPath(file));
                context.Response.StatusCode = StatusCodes.Status204NoContent;
                break;
            default:
                throw new ObjectRequestException(
                    HttpStatusCode.NotImplemented,
                    "NotImplemented",
                    $"{request.Method} {request.Path} is not served here"
                );
        }
    }

    private static XElement List(string folder, IQueryCollection query)
    {
        var prefix = query["prefix"].ToString();
        var after = query["continuation-token"].ToString();
        string[] names =
        [
            .. Directory
                .EnumerateFiles(folder)
                .Where(file => !file.EndsWith(GetMetadataPath(""), StringComparison.Ordinal))
                .Select(file => Uri.UnescapeDataString(Path.GetFileName(file)))
                .Where(name => name.StartsWith(prefix, StringComparison.Ordinal) && string.CompareOrdinal(name, after) > 0)
                .Order(StringComparer.Ordinal),
        ];
        var page = names.Take(PageSize).ToArray();
        return new XElement(
            Xml + "ListBucketResult",
            new XElement(Xml + "IsTruncated", page.Length < names.Length),
            page.Length < names.Length ? new XElement(Xml + "NextContinuationToken", page[^1]) : null,
            page.Select(name => new XElement(
                Xml + "Contents",
                new XElement(Xml + "Key", name),
                new XElement(
                    Xml + "LastModified",
                    File.GetLastWriteTimeUtc(Path.Combine(folder, Uri.EscapeDataString(name)))
                        .ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture)
                ),
                new XElement(Xml + "Size", new FileInfo(Path.Combine(folder, Uri.EscapeDataString(name))).Length)
            ))
        );
    }

    private static async Task GetAsync(HttpContext context, string file)
    {
        if (!File.Exists(file))
        {
            throw new ObjectRequestException(HttpStatusCode.NotFound, "NoSuchKey", "The specified key does not exist.");
        }

        foreach (
            var (name, value) in JsonSerializer.Deserialize<Dictionary<string, string>>(await File.ReadAllTextAsync(GetMetadataPath(file)))!
        )
        {
            context.Response.Headers[name] = value;
        }

        context.Response.ContentLength = new FileInfo(file).Length;
        if (context.Request.Method == "GET")
        {
            await context.Response.SendFileAsync(file, context.RequestAborted);
        }
    }

    private async Task PutAsync(HttpContext context, string file)
    {
        if (context.Request.Headers.ContentMD5 is not [{ } checksum])
        {
            throw new ObjectRequestException(
                HttpStatusCode.BadRequest,
                "InvalidRequest",
                "Content-MD5 OR x-amz-checksum- HTTP header is required for Put Object requests with Object Lock parameters"
            );
        }

        var signed = context.Request.Headers["x-amz-content-sha256"].ToString();
        if (signed.StartsWith("STREAMING-", StringComparison.Ordinal))
        {
            throw new ObjectRequestException(HttpStatusCode.NotImplemented, "NotImplemented", "A body in signed chunks is not taken here");
        }

        var part = $"{file}.{Guid.NewGuid():N}{GetMetadataPath("")}";
        string tag;
        await using (var stream = File.Create(part))
        {
            await context.Request.Body.CopyToAsync(stream, context.RequestAborted);
            stream.Position = 0;
            if (signed != Unsigned && Convert.ToHexStringLower(await SHA256.HashDataAsync(stream)) != signed)
            {
                throw new ObjectRequestException(HttpStatusCode.BadRequest, "XAmzContentSHA256Mismatch", "The body is not what was signed");
            }

            stream.Position = 0;
#pragma warning disable CA5351 // S3 uses MD5 for the ETag of a single-part upload, and clients verify it.
            var hash = await MD5.HashDataAsync(stream);
#pragma warning restore CA5351
            if (checksum != Convert.ToBase64String(hash))
            {
                throw new ObjectRequestException(HttpStatusCode.BadRequest, "BadDigest", "The body is not what Content-MD5 says");
            }

            tag = $"\"{Convert.ToHexStringLower(hash)}\"";
        }

        File.SetLastWriteTimeUtc(part, _options.Time.GetUtcNow().UtcDateTime);

        await NoteAsync(context, file, tag);
        File.Move(part, file, overwrite: true);
        context.Response.Headers.ETag = tag;
    }

    private static XElement Begin(HttpContext context, string folder, string bucket, string name)
    {
        var upload = Guid.NewGuid().ToString("N");
        Directory.CreateDirectory(Parts(folder, upload));
        File.WriteAllText(GetMetadataPath(Parts(folder, upload)), Metadata(context, TagOfParts));
        return new XElement(
            Xml + "InitiateMultipartUploadResult",
            new XElement(Xml + "Bucket", bucket),
            new XElement(Xml + "Key", name),
            new XElement(Xml + "UploadId", upload)
        );
    }

    private async Task CompleteAsync(HttpContext context, string file, string parts, string bucket, string name)
    {
        var listed = await XDocument.LoadAsync(context.Request.Body, LoadOptions.None, context.RequestAborted);
        await using (var output = File.Create(file))
        {
            foreach (var number in listed.Descendants().Where(element => element.Name.LocalName == "PartNumber"))
            {
                await using var part = File.OpenRead($"{parts}/{(int)number:D5}");
                await part.CopyToAsync(output, context.RequestAborted);
            }
        }

        File.SetLastWriteTimeUtc(file, _options.Time.GetUtcNow().UtcDateTime);
        File.Move(GetMetadataPath(parts), GetMetadataPath(file), overwrite: true);
        Directory.Delete(parts, recursive: true);
        await WriteXmlAsync(
            context,
            HttpStatusCode.OK,
            new XElement(
                Xml + "CompleteMultipartUploadResult",
                new XElement(Xml + "Bucket", bucket),
                new XElement(Xml + "Key", name),
                new XElement(Xml + "ETag", TagOfParts)
            )
        );
    }

    private static string Parts(string folder, string upload) => Path.Combine(folder, $".{Guid.Parse(upload):N}");

    private static string GetMetadataPath(string file) => file + ".metadata";

    private static Task NoteAsync(HttpContext context, string file, string tag) =>
        File.WriteAllTextAsync(GetMetadataPath(file), Metadata(context, tag), context.RequestAborted);

    private static string Metadata(HttpContext context, string tag) =>
        JsonSerializer.Serialize(
            context
                .Request.Headers.Where(header => header.Key.StartsWith("x-amz-meta-", StringComparison.OrdinalIgnoreCase))
                .ToDictionary(header => header.Key, header => header.Value.ToString())
                .Append(new("ETag", tag))
                .ToDictionary()
        );

    private static async Task WriteXmlAsync(HttpContext context, HttpStatusCode status, XElement body)
    {
        context.Response.StatusCode = (int)status;
        context.Response.ContentType = "application/xml";
        if (context.Request.Method != "HEAD")
        {
            await context.Response.WriteAsync(body.ToString(SaveOptions.DisableFormatting), context.RequestAborted);
        }
    }

    private sealed class ObjectRequestException(HttpStatusCode status, string code, string message) : Exception(message)
    {
        public HttpStatusCode Status { get; } = status;

        public string Code { get; } = code;
    }
}
