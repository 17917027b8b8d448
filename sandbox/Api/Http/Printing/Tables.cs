using System.Text.Json.Nodes;
using GitOpsOperator.Sandbox.Api.Definitions;
using GitOpsOperator.Sandbox.Api.Lists;

namespace GitOpsOperator.Sandbox.Api.Http.Printing;

/// <summary>Specifies how much of the object each table row includes. Clients use the object for sorting and filtering.</summary>
internal enum RowObject
{
    Metadata,
    None,
    Complete,
}

/// <summary>Renders lists as Table objects, in which the server defines the columns that kubectl prints.</summary>
internal sealed class Tables(RowObject rowObject, TimeProvider time)
{
    /// <exception cref="ApiException">400 if the value is not recognized.</exception>
    public static RowObject ParseRowObject(string? includeObject) =>
        includeObject switch
        {
            null or "" or "Metadata" => RowObject.Metadata,
            "None" => RowObject.None,
            "Object" => RowObject.Complete,
            _ => throw ApiException.BadRequest($"unrecognized includeObject value: \"{includeObject}\""),
        };

    public byte[] Of(ResourceKind kind, ListPage page, bool withColumns)
    {
        var columns = For(kind);
        var now = time.GetUtcNow();
        return Json.Bytes(
            new JsonObject
            {
                ["kind"] = "Table",
                ["apiVersion"] = "meta.k8s.io/v1",
                ["metadata"] = page.Metadata(),
                ["columnDefinitions"] = !withColumns ? null : new JsonArray([.. columns.Select(Definition)]),
                ["rows"] = new JsonArray([.. page.Objects.Select(stored => Row(stored, columns, now))]),
            }
        );
    }

    private static JsonObject Definition(Column column) =>
        new()
        {
            ["name"] = column.Name,
            ["type"] = "string",
            ["format"] = column.Name == "Name" ? "name" : "",
            ["description"] = column.Name,
            ["priority"] = column.Wide ? 1 : 0,
        };

    private JsonObject Row(StoredObject stored, Column[] columns, DateTimeOffset now)
    {
        var node = stored.ToNode();
        var row = new JsonObject { ["cells"] = new JsonArray([.. columns.Select(column => (JsonNode)column.Cell(node, now))]) };
        if (rowObject is not RowObject.None)
        {
            row["object"] =
                rowObject is RowObject.Complete
                    ? node
                    : new JsonObject
                    {
                        ["kind"] = "PartialObjectMetadata",
                        ["apiVersion"] = "meta.k8s.io/v1",
                        ["metadata"] = node["metadata"]!.DeepClone(),
                    };
        }

        return row;
    }

    private static Column[] For(ResourceKind kind) =>
        kind.Definition is { Columns.Count: > 0 } definition ? [Columns.Name, .. definition.Columns.Select(Of)] : Columns.Of(kind);

    private static Column Of(PrinterColumn column) =>
        new(
            column.Name,
            // A missing field produces an empty cell, regardless of the column's type.
            (node, now) =>
                column is { Type: "date" } && column.Cell(node) is { Length: > 0 } time ? Ages.Since(time, now) : column.Cell(node),
            Wide: column.Priority > 0
        );
}
