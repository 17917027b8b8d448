using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace GitOpsOperator.Sandbox.Api.Definitions;

/// <summary>An entry in the <c>additionalPrinterColumns</c> of a CRD.</summary>
/// <param name="Priority">A column with a priority above 0 appears only in wide output.</param>
internal sealed partial record PrinterColumn(string Name, string Type, long Priority, IReadOnlyList<string> Path)
{
    /// <exception cref="ApiException">501 if the JSON path is not a plain sequence of field names separated by dots.</exception>
    public static PrinterColumn Read(JsonObject column)
    {
        var path = column.Text("jsonPath") ?? "";
        return SimplePath().IsMatch(path)
            ? new(column.Text("name") ?? "", column.Text("type") ?? "string", column.Number("priority") ?? 0, path[1..].Split('.'))
            : throw ApiException.NotImplemented($"the JSON path {path} in a printer column");
    }

    /// <summary>Returns the cell's text. As in kubectl, the cell is empty if the object lacks the field.</summary>
    public string Cell(JsonObject node) => node.At([.. Path])?.ToString() ?? "";

    [GeneratedRegex(@"\A(\.[A-Za-z_][A-Za-z0-9_-]*)+\z")]
    private static partial Regex SimplePath();
}
