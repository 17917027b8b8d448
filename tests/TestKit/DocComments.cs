using System.Reflection;
using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace GitOpsOperator.TestKit;

/// <summary>Converts XML doc comments to single-line Markdown for the generated documentation.</summary>
public sealed partial class DocComments(IEnumerable<Assembly> assemblies)
{
    private readonly Dictionary<string, XElement> _members = assemblies
        .Distinct()
        .SelectMany(assembly => XDocument.Load(Path.ChangeExtension(assembly.Location, "xml")).Descendants("member"))
        .DistinctBy(member => member.Attribute("name")!.Value)
        .ToDictionary(member => member.Attribute("name")!.Value);

    /// <returns>The summary, or an empty string if the member has no summary.</returns>
    public string Summary(MemberInfo member) => Words(member, "summary");

    /// <returns>The remarks, or an empty string if the member has no remarks.</returns>
    public string Remarks(MemberInfo member) => Words(member, "remarks");

    private string Words(MemberInfo member, string part)
    {
        var name = member switch
        {
            Type type => $"T:{type.FullName}",
            PropertyInfo => $"P:{member.DeclaringType!.FullName}.{member.Name}",
            FieldInfo => $"F:{member.DeclaringType!.FullName}.{member.Name}",
            _ => throw new ArgumentException($"No comments are read of {member}", nameof(member)),
        };
        if (_members.GetValueOrDefault(name)?.Element(part) is not { } comment)
        {
            return "";
        }

        return Blank().Replace(string.Concat(comment.Nodes().Select(Markdown)), " ").Trim().Replace("|", "\\|", StringComparison.Ordinal);
    }

    private static string Markdown(XNode node) =>
        node switch
        {
            XText text => text.Value,
            XElement { Name.LocalName: "c" } code => $"`{code.Value}`",
            XElement { Name.LocalName: "see" } see when see.Attribute("href") is { } link => $"[{see.Value}]({link.Value})",
            XElement { Name.LocalName: "see" } see =>
                $"`{JsonNamingPolicy.CamelCase.ConvertName(see.Attribute("cref")!.Value.Split('.')[^1])}`",
            _ => throw new InvalidOperationException($"No word for {node}"),
        };

    [GeneratedRegex(@"\s+")]
    private static partial Regex Blank();
}
