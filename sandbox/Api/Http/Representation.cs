using System.Buffers;
using System.Text.Json.Nodes;
using GitOpsOperator.Sandbox.Api.Http.Printing;
using GitOpsOperator.Sandbox.Api.Lists;
using Microsoft.AspNetCore.Http;

namespace GitOpsOperator.Sandbox.Api.Http;

/// <summary>Serializes objects in the format that the client requested: full objects, metadata only, or a table.</summary>
internal sealed class Representation
{
    private const string FullObject = "";
    private const string Table = "Table";
    private const string Metadata = "PartialObjectMetadata";
    private const string MetadataList = "PartialObjectMetadataList";
    private const string MetaVersion = "meta.k8s.io/v1";

    private readonly string _form;
    private readonly Tables _tables;

    private Representation(string form, HttpRequest request, TimeProvider time) =>
        (_form, _tables) = (form, new(form == Table ? Tables.ParseRowObject(request.Query["includeObject"]) : RowObject.None, time));

    /// <summary>Selects the format for a single object or for watch events.</summary>
    /// <exception cref="ApiException">406 if the client requested a list format.</exception>
    public static Representation OfOne(HttpRequest request, TimeProvider time) =>
        GetForm(request) is MetadataList
            ? throw ApiException.NotAcceptable($"you requested {MetadataList}, but the requested object is not a list")
            : new(GetForm(request), request, time);

    /// <exception cref="ApiException">406 if the client requested a single-object format.</exception>
    public static Representation OfList(HttpRequest request, TimeProvider time) =>
        GetForm(request) is Metadata
            ? throw ApiException.NotAcceptable($"you requested {Metadata}, but the requested object is a list")
            : new(GetForm(request), request, time);

    public byte[] SerializeObject(StoredObject stored) =>
        _form switch
        {
            FullObject => stored.Json,
            Table => _tables.Of(stored.Kind, new([stored], stored.Revision), withColumns: true),
            _ => Partial(stored),
        };

    /// <summary>Serializes the object of a watch event. For a table, only the first event includes the column definitions.</summary>
    public byte[] InWatch(StoredObject stored, bool first) =>
        _form switch
        {
            Table => _tables.Of(stored.Kind, new([stored], stored.Revision), withColumns: first),
            _ => SerializeObject(stored),
        };

    /// <summary>Serializes the object of a bookmark event, which contains only metadata.</summary>
    public byte[] Bookmark(ResourceKind kind, JsonObject metadata)
    {
        var (named, apiVersion) = _form == FullObject ? (kind.Kind, kind.ApiVersion) : (_form, MetaVersion);
        return Json.Bytes(
            new JsonObject
            {
                ["kind"] = named,
                ["apiVersion"] = apiVersion,
                ["metadata"] = metadata,
            }
        );
    }

    public ReadOnlyMemory<byte> List(ResourceKind kind, ListPage page)
    {
        if (_form == Table)
        {
            return _tables.Of(kind, page, withColumns: true);
        }

        // Objects are stored as serialized JSON. Copy those bytes to avoid parsing and serializing every object in a large list.
        var (named, apiVersion) = _form == FullObject ? (kind.Kind + "List", kind.ApiVersion) : (MetadataList, MetaVersion);
        var head = Json.Bytes(
            new JsonObject
            {
                ["kind"] = named,
                ["apiVersion"] = apiVersion,
                ["metadata"] = page.Metadata(),
            }
        );
        var size = page.Objects.Sum(stored =>
            _form == FullObject ? stored.Content.Length + 2 : stored.Metadata.Length + PartialHead.Length + 2
        );
        var list = new ArrayBufferWriter<byte>(head.Length + size + 16);
        list.Write(head.AsSpan(..^1));
        list.Write(""","items":["""u8);
        for (var i = 0; i < page.Objects.Count; i++)
        {
            list.Write(i > 0 ? ","u8 : []);
            if (_form == FullObject)
            {
                list.Write("{"u8);
                list.Write(page.Objects[i].Content.Span);
            }
            else
            {
                list.Write(Partial(page.Objects[i]));
            }
        }

        list.Write("]}"u8);
        return list.WrittenMemory;
    }

    private static ReadOnlySpan<byte> PartialHead => """{"kind":"PartialObjectMetadata","apiVersion":"meta.k8s.io/v1","metadata":"""u8;

    private static byte[] Partial(StoredObject stored) => [.. PartialHead, .. stored.Metadata, .. "}"u8];

    /// <summary>
    /// Returns the first supported format in the Accept header. The fallback is full objects as JSON, which every client can read.
    /// </summary>
    private static string GetForm(HttpRequest request)
    {
        foreach (var choice in request.Headers.Accept.ToString().Split(',', StringSplitOptions.TrimEntries))
        {
            var parameters = choice.Split(';', StringSplitOptions.TrimEntries);
            if (parameters[0] is not ("application/json" or "application/*" or "*/*"))
            {
                continue;
            }

            switch (parameters.FirstOrDefault(parameter => parameter.StartsWith("as=", StringComparison.Ordinal))?["as=".Length..])
            {
                case null:
                    return FullObject;
                case (Table or Metadata or MetadataList)
                and var form when parameters.Contains("v=v1") && parameters.Contains("g=meta.k8s.io"):
                    return form;
            }
        }

        return FullObject;
    }
}
