using System.Text.Json.Serialization;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Valkey.Spec;

[JsonConverter(typeof(JsonStringEnumConverter<LoginMode>))]
internal enum LoginMode
{
    Password,
    NoPassword,
    Disabled,
}

/// <summary>The settings of the user that a client gets if it names none.</summary>
/// <param name="Rules">The permissions, as <see cref="AccessRules.Normalize"/> returns them.</param>
internal sealed record DefaultUser([property: JsonPropertyName("Mode")] LoginMode Mode, [property: JsonPropertyName("Rules")] string Rules)
{
    /// <summary>The settings that <c>start.sh</c> uses if the ConfigMap has no others.</summary>
    public static readonly DefaultUser Standard = new(LoginMode.Password, AccessRules.Normalize("~* &* +@all"));

    /// <summary>Established connections stay authenticated, so a disabled user also loses its permissions.</summary>
    private static readonly DefaultUser Disabled = new(LoginMode.Disabled, "resetchannels -@all");

    /// <summary>Reads <c>spec.auth.defaultUser</c>. Returns null for the standard settings.</summary>
    public static DefaultUser? Read(SpecSection spec, string keyspaceEvents)
    {
        if (spec.GetSection("auth") is not { } auth || auth.GetSection("defaultUser") is not { } section)
        {
            return null;
        }

        var mode = Enum.TryParse<LoginMode>(section["mode"].Text, out var parsedMode) ? parsedMode : LoginMode.Password;
        if (mode != LoginMode.Password && auth.Has("secretName"))
        {
            auth.AddError("secretName", $"the default user has no password with mode {mode}. Remove one of the fields", ValkeyFields.Users);
        }

        if (mode == LoginMode.Disabled)
        {
            ValidateDisabledUser(auth, section);
            return Disabled;
        }

        if (mode == LoginMode.NoPassword && !spec["networkPolicy"]["clients"].Exists)
        {
            const string Risk = "without a password, every client that reaches the Service can use the data";
            section.Warn("mode", $"{Risk}. List the permitted pods in spec.networkPolicy.clients", ValkeyFields.Users);
        }

        var user = new DefaultUser(mode, ValkeyUser.ReadRules(section, keyspaceEvents) ?? Standard.Rules);
        return user == Standard ? null : user;
    }

    private static void ValidateDisabledUser(SpecSection auth, SpecSection section)
    {
        if (section.Has("rules"))
        {
            section.AddError("rules", "a disabled user can run no command. Remove the rules, or change the mode", ValkeyFields.Users);
        }

        if (!auth["users"].Items.Any())
        {
            section.Warn("mode", "no application can connect. Add a user to spec.auth.users", ValkeyFields.Users);
        }
    }
}
