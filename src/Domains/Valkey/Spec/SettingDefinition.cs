using System.IO.Enumeration;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Domains.Valkey.Spec;

/// <summary>How the operator applies a setting. The header of <c>settings.txt</c> describes each value.</summary>
internal enum SettingKind
{
    Live,
    Restart,
    Fixed,
    Owned,
}

/// <summary>A row of <c>settings.txt</c>.</summary>
/// <param name="Names">The name, followed by its aliases.</param>
/// <param name="Default">The value without a manifest's setting. For an owned setting, the reason why it is refused.</param>
internal sealed record SettingDefinition(string[] Names, SettingKind Kind, SettingFormat Format, string Default)
{
    public static ImmutableArray<SettingDefinition> All { get; } =
    [
        .. from line in ManifestTemplate.ReadResource(typeof(SettingDefinition), "valkey-settings.txt").Split('\n')
        where line.Length > 1 && line[0] != '#'
        let cells = $"{line}||".Split('|', StringSplitOptions.TrimEntries)
        select new SettingDefinition(cells[0].Split(' '), Enum.Parse<SettingKind>(cells[1], ignoreCase: true), new(cells[2]), cells[3])
        {
            Rule = new(cells[4], cells[3], cells[5]),
        },
    ];

    /// <summary>The settings that the operator compares with each running server, by name.</summary>
    public static ImmutableDictionary<string, SettingDefinition> Compared { get; } =
        All.Where(setting => setting.Kind is SettingKind.Live or SettingKind.Fixed).ToImmutableDictionary(setting => setting.Name);

    public string Name => Names[0];

    public SettingRule? Rule { get; private init; }

    public static SettingDefinition? Find(string name) =>
        All.FirstOrDefault(setting => setting.Names.Any(pattern => FileSystemName.MatchesSimpleExpression(pattern, name)));
}
