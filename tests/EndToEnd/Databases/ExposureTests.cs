using GitOpsOperator.EndToEnd.Tests.Valkey;
using k8s;
using k8s.Models;

namespace GitOpsOperator.EndToEnd.Tests.Databases;

/// <summary>The sandbox enforces no NetworkPolicies, so these tests read the objects that the operator has written.</summary>
[Tier(Tier.Long)]
public sealed class ExposureTests
{
    [Theory]
    [InlineData("etcd", "2381")]
    [InlineData("valkey", "6379")]
    public async Task Network_policy_follows_the_namespace_unless_an_earlier_release_opened_it(string domain, string ports)
    {
        await using var database = await TestedDatabase.StartAsync(domain);
        var name = database.IsEtcd ? "carts-members" : "valkey-carts";
        await ApplyPolicyAsync(database, "egress", "{podSelector: {}, policyTypes: [Egress]}");
        await ApplyPolicyAsync(database, "other-app", "{podSelector: {matchLabels: {app: other}}, policyTypes: [Ingress]}");
        await DenyAsync();
        await database.CommitAsync([]);
        Assert.Equal("", await ListOpenPortsAsync());

        await database.KubectlAsync("delete", "networkpolicy", "deny");
        await WaitForOpenPortsAsync(ports);
        await DenyAsync();
        await WaitForOpenPortsAsync("");
        await database.KubectlAsync("delete", "networkpolicy", "deny");
        await WaitForOpenPortsAsync(ports);

        // Earlier releases wrote the same record without these fields.
        ports = database.IsEtcd ? "2379 2381" : ports;
        var recordName = $"{database.Prefix}-record";
        var record = await database.KubectlAsync("get", "configmap", recordName, "-o", @"jsonpath={.data.record\.json}");
        var releasedRecord = Regex.Replace(record, @",\s*""(FollowsNamespace|NamespaceOnly)"":\s*true", "");
        var patch = new JsonObject { ["data"] = new JsonObject { ["record.json"] = releasedRecord } };
        await database.KubectlAsync("patch", "configmap", recordName, "--type", "merge", "-p", patch.ToJsonString());
        await DenyAsync();
        await database.CommitAsync([], "example.com/note: unrelated");
        await database.WaitAsync("the report", status => status.Conditions.Any(condition => condition.Type == "Isolated"));
        await database.KubectlAsync("delete", "networkpolicy", name);
        await WaitForOpenPortsAsync(ports);

        const string Clients = "networkPolicy: {clients: [{podSelector: {matchLabels: {app: shop}}}]}";
        await WaitForOpenPortsAsync(database.IsEtcd ? "2381" : "", Clients);
        await database.KubectlAsync("annotate", "networkpolicy", name, "gitops-operator.dev/follows-namespace=metrics");
        await WaitForOpenPortsAsync("", Clients);
        await WaitForOpenPortsAsync(database.IsEtcd ? "2379" : ports);

        Task DenyAsync() => ApplyPolicyAsync(database, "deny", "{podSelector: {}, policyTypes: [Ingress]}");

        // The commit only saves the wait for the next resync.
        async Task WaitForOpenPortsAsync(string expected, params string[] fields)
        {
            await database.CommitAsync(fields, $"example.com/note: '{Guid.NewGuid()}'");
            await database.Run.WaitUntilAsync($"the open ports '{expected}'", async () => await ListOpenPortsAsync() == expected);
        }

        async Task<string> ListOpenPortsAsync()
        {
            var policy = KubernetesJson.Deserialize<V1NetworkPolicy>(
                await database.KubectlAsync("get", "networkpolicy", name, "-o", "json")
            );
            return string.Join(
                ' ',
                policy.Spec.Ingress.Where(rule => rule.FromProperty is null or []).Select(rule => rule.Ports[0].Port.Value)
            );
        }
    }

    [Theory]
    [InlineData("etcd", "", "carts-client")]
    [InlineData("valkey", "auth: {defaultUser: {mode: NoPassword}}", "valkey-carts")]
    public async Task Service_without_a_credential_is_published_only_after_the_approval(string domain, string auth, string service)
    {
        await using var database = await TestedDatabase.StartAsync(domain);
        string[] published = [auth, "clientService: {type: NodePort}"];
        await database.CommitAsync([auth]);

        var status = await database.CommitAsync(published, rule: "needs-approval");
        Assert.Equal("ClusterIP", await ReadTypeAsync());

        await database.CommitAsync(published, Regex.Match(status.Blocked!.Remediation, "gitops-operator.dev/approve: \"\\w+\"").Value);
        await database.CommitAsync(published);
        Assert.Equal("NodePort", await ReadTypeAsync());

        Task<string> ReadTypeAsync() => database.KubectlAsync("get", "service", service, "-o", "jsonpath={.spec.type}");
    }

    private static Task ApplyPolicyAsync(TestedDatabase database, string name, string spec) =>
        ValkeyBackups.ApplyAsync(
            database.Run,
            $"apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nmetadata: {{name: {name}, namespace: shop}}\nspec: {spec}\n"
        );
}
