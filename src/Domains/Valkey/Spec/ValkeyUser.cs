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

    private static readonly string ExporterRules = AccessRules.Normalize(
        "+info +ping +select +command|info +client|setname +slowlog|get +slowlog|len +commandlog|len +latency|latest +latency|histogram"
    );

    /// <summary>Only the default user can have another mode.</summary>
    [JsonIgnore]
    public LoginMode Mode { get; init; }

    /// <summary>The key of the password that stays valid during a rotation.</summary>
    [JsonIgnore]
    public string PreviousKey => $"previous-{Key}";

    /// <summary>The flags and permissions as <c>ACL LIST</c> returns them, without the passwords.</summary>
    [JsonIgnore]
    public string Definition =>
        Mode switch
        {
            LoginMode.NoPassword => $"on nopass {Rules}",
            LoginMode.Disabled => $"off {Rules}",
            _ => $"on {Rules}",
        };

    public static ValkeyUser CreateDefault(ValkeySpec spec, ValkeyNames names)
    {
        var (mode, rules) = spec.DefaultUser ?? DefaultUser.Standard;
        return new(DefaultName, rules, spec.PasswordSecret ?? names.Secret, spec.PasswordKey ?? ValkeyNames.PasswordKey) { Mode = mode };
    }

    /// <summary>Lists all users of a cluster except the operator's own.</summary>
    public static List<ValkeyUser> List(ValkeySpec spec, ValkeyNames names)
    {
        List<ValkeyUser> users = [CreateDefault(spec, names), .. spec.Users ?? []];
        if (spec.Metrics is not null)
        {
            users.Add(new(ExporterName, ExporterRules, names.Secret, ValkeyNames.ExporterPasswordKey));
        }

        return users;
    }

    public static IEnumerable<UserPassword> ListPasswords(ValkeySpec spec, ValkeyNames names) =>
        from user in List(spec with { Metrics = null }, names)
        where user.Mode == LoginMode.Password
        select new UserPassword(user.Name, user.Secret, user.Key, user.PreviousKey);

    /// <summary>Reads <c>spec.auth.users</c>. Returns null if there are none.</summary>
    public static ValueList<ValkeyUser>? Read(SpecSection? auth, string keyspaceEvents)
    {
        var users = new List<ValkeyUser>();
        foreach (var userSection in auth?.GetSections("users") ?? [])
        {
            if (ReadUser(userSection, earlierUsers: users, keyspaceEvents) is { } user)
            {
                users.Add(user);
            }
        }

        return users.Count == 0 ? null : [.. users.OrderBy(user => user.Name, StringComparer.Ordinal)];
    }

    private static ValkeyUser? ReadUser(SpecSection section, List<ValkeyUser> earlierUsers, string keyspaceEvents)
    {
        if (section["name"].Text is not { } name || section.GetSection("password") is not { } password)
        {
            return null;
        }

        if (name == DefaultName)
        {
            section.AddError("name", "the name is reserved. To restrict or disable this user, set auth.defaultUser", ValkeyFields.Users);
        }
        else if (name is ExporterName or ValkeyNames.InternalUser || earlierUsers.Exists(user => user.Name == name))
        {
            section.AddError("name", "the name is reserved or already listed. Choose another name", ValkeyFields.Users);
        }

        return ReadRules(section, keyspaceEvents) is { } rules
            ? new(name, rules, password["secret"].Text ?? "", password["key"].Text ?? ValkeyNames.PasswordKey)
            : null;
    }

    /// <summary>Returns the normalized field <c>rules</c>, or null if it is missing or invalid.</summary>
    public static string? ReadRules(SpecSection section, string keyspaceEvents)
    {
        if (section["rules"].Text is not { } rules)
        {
            return null;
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

        return AccessRules.Normalize(rules, keyspaceEvents);
    }
}
