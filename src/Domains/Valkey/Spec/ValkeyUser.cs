using System.Text.Json.Serialization;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Valkey.Spec;

/// <param name="Rules">The permissions, as <see cref="AccessRules.Normalize"/> returns them.</param>
/// <param name="Key">The key of the password in the Secret.</param>
internal sealed record ValkeyUser(
    [property: JsonPropertyName("Name")] string Name,
    [property: JsonPropertyName("Rules")] string Rules,
    [property: JsonPropertyName("Secret")] string Secret,
    [property: JsonPropertyName("Key")] string Key
)
{
    public const string DefaultName = "default";
    public const string ExporterName = "exporter";

    /// <summary>The permissions with which <c>start.sh</c> creates the default user.</summary>
    private static readonly string DefaultRules = AccessRules.Normalize("~* &* +@all");

    private static readonly string ExporterRules = AccessRules.Normalize(
        "+info +ping +select +command|info +client|setname +slowlog|get +slowlog|len +commandlog|len +latency|latest +latency|histogram"
    );

    /// <summary>Lists all users of a cluster except the operator's own.</summary>
    public static List<ValkeyUser> List(ValkeySpec spec, ValkeyNames names)
    {
        List<ValkeyUser> users =
        [
            new(DefaultName, DefaultRules, spec.PasswordSecret ?? names.Secret, ValkeyNames.PasswordKey),
            .. spec.Users ?? [],
        ];
        if (spec.Metrics is not null)
        {
            users.Add(new(ExporterName, ExporterRules, names.Secret, ValkeyNames.ExporterPasswordKey));
        }

        return users;
    }

    /// <summary>Reads <c>spec.auth.users</c>. Returns null if there are none.</summary>
    public static ValueList<ValkeyUser>? Read(SpecSection? auth)
    {
        var users = new List<ValkeyUser>();
        foreach (var userSection in auth?.GetSections("users") ?? [])
        {
            if (ReadUser(userSection, earlierUsers: users) is { } user)
            {
                users.Add(user);
            }
        }

        return users.Count == 0 ? null : [.. users.OrderBy(user => user.Name, StringComparer.Ordinal)];
    }

    private static ValkeyUser? ReadUser(SpecSection section, List<ValkeyUser> earlierUsers)
    {
        if (
            section["name"].Text is not { } name
            || section["rules"].Text is not { } rules
            || section.GetSection("password") is not { } password
        )
        {
            return null;
        }

        var isReserved = name is DefaultName or ExporterName or ValkeyNames.InternalUser;
        if (isReserved || earlierUsers.Exists(user => user.Name == name))
        {
            section.AddError("name", "the name is reserved or already listed. Choose another name", ValkeyFields.Users);
        }

        if (AccessRules.FindError(rules) is { } error)
        {
            section.AddError("rules", error, ValkeyFields.Users);
            return null;
        }

        if (!AccessRules.HasPatterns(rules))
        {
            section.Warn("rules", "the user can use no key and no channel. Add a pattern, such as ~app:* or ~*", ValkeyFields.Users);
        }

        return new(name, AccessRules.Normalize(rules), password["secret"].Text ?? "", password["key"].Text ?? ValkeyNames.PasswordKey);
    }
}
