using System.Text.Json.Nodes;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Domains.Etcd.Spec;

// Writes spec.tls and spec.auth.
public static partial class EtcdSpecFields
{
    private static JsonObject WriteTls(EtcdTls tls)
    {
        var node = new JsonObject
        {
            ["peer"] = new JsonObject { ["mode"] = tls.Peers.ToString() },
            ["client"] = new JsonObject { ["mode"] = tls.Clients.ToString() },
            ["clusterDomain"] = tls.ClusterDomain,
        };
        if (tls.Issuer is { } issuer)
        {
            node["issuer"] = new JsonObject { ["secret"] = issuer };
        }

        if (tls.Certificates is null)
        {
            node["duration"] = Duration.Format(tls.Duration);
        }
        else
        {
            node["certificates"] = new JsonObject
            {
                ["memberSecret"] = tls.Certificates.MemberSecret,
                ["clientSecret"] = tls.Certificates.ClientSecret,
            };
        }

        AddTextIfSet(node, "rotate", tls.Rotate);
        if (tls.Overlap is { } overlap)
        {
            node["overlap"] = Duration.Format(overlap);
        }

        if (tls.SubjectAltNames is { } names)
        {
            node["subjectAltNames"] = new JsonArray([.. names.Split(',').Select(name => (JsonNode)name)]);
        }

        return node;
    }

    private static JsonObject WriteAuth(EtcdAuth auth)
    {
        var node = new JsonObject
        {
            ["users"] = new JsonArray([.. auth.Users.Select(WriteUser)]),
            ["roles"] = new JsonArray([.. auth.Roles.Select(WriteRole)]),
        };
        if (auth.Prune)
        {
            node["prune"] = true;
        }

        return node;
    }

    private static JsonObject WriteUser(EtcdUser user)
    {
        var node = new JsonObject { ["name"] = user.Name, ["roles"] = new JsonArray([.. user.Roles.Select(role => (JsonNode)role)]) };
        if (user.Password is { } password)
        {
            node["password"] = new JsonObject { ["secret"] = password.Secret, ["key"] = password.Key };
        }

        return node;
    }

    private static JsonObject WriteRole(EtcdRole role) =>
        new() { ["name"] = role.Name, ["permissions"] = new JsonArray([.. role.Permissions.Select(WritePermission)]) };

    private static JsonObject WritePermission(EtcdPermission permission)
    {
        var keys = permission.Keys;
        var node = new JsonObject { ["type"] = permission.Type.ToString() };
        if (keys.Prefix is { } prefix)
        {
            node["prefix"] = prefix;
            return node;
        }

        node["key"] = KeyRange.ToText(keys.Key);
        if (keys.End.Length > 0)
        {
            node["rangeEnd"] = KeyRange.ToText(keys.End);
        }

        return node;
    }
}
