using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Planning;
using GitOpsOperator.Domains.Etcd.Rendering;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Domains.Etcd.Tests.Planning;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Specs;
using GitOpsOperator.Specs.Tests;
using GitOpsOperator.TestKit.Documents;

namespace GitOpsOperator.Domains.Etcd.Tests.Spec;

/// <summary>
/// Writes docs/reference/etcd-cluster.md: the fields and their meaning as the table of fields has them, and what a change of each one
/// does to a cluster that runs, as the planner says.
/// </summary>
internal static partial class EtcdClusterReference
{
    private const string Base = "{size: 3, version: 3.5.33, storage: {size: 1Gi}}";

    /// <summary>Values that are none of <see cref="EtcdDocumentWithEverything"/>, or that are the same there as before.</summary>
    private static readonly Dictionary<string, JsonNode> Others = new(StringComparer.Ordinal)
    {
        ["version"] = "3.5.30",
        ["image.tag"] = "v3.5.33-amd64",
        ["storage.ephemeral"] = true,
        ["tls.rotate"] = "2026-12-19",
        ["tls.client.mode"] = "Allowed",
        ["tls.certificates.memberSecret"] = "orders-members",
        ["tls.certificates.clientSecret"] = "orders-operator",
    };

    /// <summary>The schemas of the fields below <c>spec</c>.</summary>
    public static JsonNode Definition { get; } =
        Yaml(EtcdClusterDefinition.Write().Split("\n---\n")[0])["spec"]!["versions"]![0]!["schema"]!["openAPIV3Schema"]!["properties"]![
            "spec"
        ]!["properties"]!;

    private static readonly JsonNode Everything = Yaml(EtcdDocumentWithEverything.Text)["spec"]!;

    private const string BaseWithTls = "{size: 3, version: 3.5.33, storage: {size: 1Gi}, tls: {}}";

    public static string Write()
    {
        var text = new StringBuilder(
            """
            # EtcdCluster

            The fields below `spec` of a document of kind `EtcdCluster`, `apiVersion: gitops-operator.dev/v1alpha1`. `size`, `version` and
            `storage` are needed; `gitops-operator validate` says what else is wrong with a document, and what it will cost later.
            Where [deploy/definitions.yaml](../../deploy/definitions.yaml) is installed, `kubectl explain etcdcluster.spec` says the same.

            The last column says what a change of the field does to a cluster that runs, as the plan of a pull request would. Restarts go
            one by one, the leader last, and never cost the quorum of three members or more.

            This page is generated from the code: a test compares them.

            | field | type | default | meaning | a change |
            |---|---|---|---|---|

            """
        );
        Rows(text, "", Definition);
        text.Append(
            "\n## What documents are held to\n\nThe id stands in brackets at the end of what `validate` says.\n\n| rule | |\n|---|---|\n"
        );
        foreach (var rule in DocumentRules.All.Concat(EtcdRules.All).OrderBy(rule => rule.Id, StringComparer.Ordinal))
        {
            text.Append($"| `{rule.Id}` | {rule.Meaning} |\n");
        }

        return text.ToString();
    }

    private static void Rows(StringBuilder text, string parent, JsonNode fields)
    {
        foreach (var (name, field) in fields.AsObject())
        {
            var path = parent + name;
            var below = field!["properties"] is not null;
            var described = (string?)field["description"] ?? throw new InvalidOperationException($"spec.{path} has no description");
            var @default = Default().Match(described);
            var meaning = (@default.Success ? described[..@default.Index] : described).Trim();
            text.Append(
                $"| `{path}` | {Type(field)} | {(@default.Success ? Quoted(@default.Groups[1].Value) : "")} | "
                    + $"{meaning.Replace("|", "\\|", StringComparison.Ordinal)} | {(below ? "" : Change(path))} |\n"
            );
            if (below)
            {
                Rows(text, path + ".", field["properties"]!);
            }
        }
    }

    private static string Quoted(string words) => words.Contains(' ', StringComparison.Ordinal) ? words : $"`{words}`";

    private static string Type(JsonNode field) =>
        field switch
        {
            _ when field["enum"] is JsonArray allowed => string.Join(", ", allowed.Select(value => $"`{value}`")),
            _ when field["minimum"] is { } least => $"integer, {least} to {field["maximum"]}",
            _ when field["x-kubernetes-int-or-string"] is not null => "integer or string",
            _ when (string?)field["type"] == "object" => "mapping",
            _ when (string?)field["type"] == "array" => "list",
            _ => (string)field["type"]!,
        };

    /// <summary>What is planned when only this field is changed.</summary>
    private static string Change(string path)
    {
        var @base = path.Split('.')[0] is "tls" or "auth" && path != "tls" ? BaseWithTls : Base;
        var changed = Yaml(@base);
        var at = changed;
        var value = Others.GetValueOrDefault(path) ?? Everything;
        var names = path.Split('.');
        if (path is "restore.endpoint" or "restore.clientSecret")
        {
            changed["restore"] = Yaml("{endpoint: \"https://old.example:2379\", clientSecret: old-client}");
            return Outcome(changed, @base);
        }

        if (path.StartsWith("importFrom.", StringComparison.Ordinal))
        {
            // It contradicts other fields of the example.
            changed["importFrom"] = Yaml("{endpoint: \"http://old.example:2379\", clientSecret: old-client}");
            return Outcome(changed, @base);
        }

        if (path.StartsWith("restore.s3.", StringComparison.Ordinal))
        {
            // Either on a claim or in a store; both stores have the same fields.
            changed["restore"] = new JsonObject { ["file"] = "orders.db", ["s3"] = Everything["backup"]!["s3"]!.DeepClone() };
            return Outcome(changed, @base);
        }

        foreach (var name in names)
        {
            value =
                value == Others.GetValueOrDefault(path)
                    ? value
                    : value[name] ?? throw new InvalidOperationException($"No example of {path}");
        }

        foreach (var name in names[..^1])
        {
            at = at[name] ??= new JsonObject();
        }

        // Fields that mean nothing without others of theirs.
        if (names is ["backup" or "maintenance" or "restore", _, ..])
        {
            changed[names[0]] = Everything[names[0]]!.DeepClone();
        }

        // Fields that mean nothing without each other come together.
        if (path is "options.autoCompaction.mode" or "options.autoCompaction.retention")
        {
            changed["options"] = new JsonObject { ["autoCompaction"] = Everything["options"]!["autoCompaction"]!.DeepClone() };
        }
        else if (path.StartsWith("tls.certificates.", StringComparison.Ordinal))
        {
            changed["tls"] = Yaml("{certificates: {memberSecret: orders-members, clientSecret: orders-operator}}");
        }
        else if (path is "auth.users" or "auth.roles")
        {
            changed["auth"] = Everything["auth"]!.DeepClone();
        }
        else
        {
            at[names[^1]] = value.DeepClone();
        }

        if (path == "storage.ephemeral")
        {
            at.AsObject().Remove("size");
        }

        return Outcome(changed, @base);
    }

    private static string Outcome(JsonNode changed, string @base)
    {
        var plan = EtcdForecast.Unfold(
            Desired(changed),
            Scene.Until(
                Desired(Yaml(@base)),
                Scene.Nothing with
                {
                    Certificates = new(),
                    NetworkPolicy = new(null),
                },
                _ => false,
                EtcdHashes.Rendered
            ),
            EtcdHashes.Rendered
        );
        return plan switch
        {
            { Verdict: PlanVerdict.Refused } => $"is refused (`{plan.Stop!.Rule}`)",
            { Summary: { Add: > 0 } or { Remove: > 0 } } => "adds or removes members, one by one",
            { Summary.Restart: > 0 } => "restarts the members",
            _ when plan.Steps.Any(step => step.Kind == nameof(EtcdStep.ApplyShared)) => "changes the Service",
            _ => "restarts nothing",
        };
    }

    private static EtcdDesired Desired(JsonNode spec)
    {
        var document = new JsonObject
        {
            ["apiVersion"] = "gitops-operator.dev/v1alpha1",
            ["kind"] = "EtcdCluster",
            ["metadata"] = new JsonObject { ["name"] = "orders" },
            ["spec"] = spec.DeepClone(),
        };
        var desired = Scene.Desired(3);
        return desired with
        {
            Source = desired.Source with { BlobId = spec.ToJsonString(), Spec = Documents.SpecOf(document.ToJsonString()) },
        };
    }

    private static JsonNode Yaml(string text) => DocumentText.Parse(text);

    [GeneratedRegex(@"Default: (.+)\.$")]
    private static partial Regex Default();
}
