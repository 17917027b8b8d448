using GitOpsOperator.Operator.PullRequests.Changes;
using GitOpsOperator.Reconcile.Objects.References;
using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Sync.Git.Mirror;
using GitOpsOperator.Sync.Git.Network;
using GitOpsOperator.Sync.Rendering;

namespace GitOpsOperator.Operator.Tests.PullRequests;

[Tier(Tier.Test)]
public sealed class ProposedObjectsTests
{
    [Theory]
    [InlineData("v1", "Secret", "data: {a: 'ENC[AES256_GCM,data:x]'}\nsops: {}", "own")]
    [InlineData("bitnami.com/v1alpha1", "SealedSecret", "spec: {encryptedData: {a: x}}", "own")]
    [InlineData("external-secrets.io/v1", "ExternalSecret", "spec: {}", "own")]
    [InlineData("external-secrets.io/v1", "ExternalSecret", "spec: {target: {name: other}}", "other")]
    [InlineData("cert-manager.io/v1", "Certificate", "spec: {secretName: other}", "other")]
    public void Produced_Secret_is_a_prerequisite(string apiVersion, string kind, string body, string name) =>
        Assert.True(Read(Manifest(kind, "own", body, apiVersion)).Contains("Secret", "default", name));

    [Fact]
    public void Quota_accepts_unquoted_numbers()
    {
        var objects = Read(Manifest("ResourceQuota", "team", "spec: {hard: {pods: 10, cpu: 1.5, memory: 1Ki}}"));

        var quota = Assert.IsType<V1ResourceQuota>(Assert.Single(objects.Prerequisites));
        Assert.Equal([10m, 1.5m, 1024m], quota.Spec.Hard.Values.Select(value => value.ToDecimal()));
    }

    [Theory]
    [InlineData("spec: {hard: {pods: many}}", 1)]
    [InlineData("spec: {hard: {pods: [1]}}", 1)]
    [InlineData("spec: 7", 1)]
    [InlineData("spec: {hard: [", 0)]
    public void Invalid_quota_is_not_assumed(string body, int noteCount)
    {
        var objects = Read(Manifest("ResourceQuota", "team", body));

        Assert.Equal((0, noteCount), (objects.Prerequisites.Length, objects.NotChecked.Length));
    }

    [Fact]
    public async Task Proposal_has_the_added_and_edited_objects_with_their_final_names()
    {
        using var git = new TestRepository();
        var unchanged = Manifest("ServiceAccount", "unchanged");
        var target = git.Commit(
            "Start",
            ("prod/plain.yaml", unchanged + Manifest("ResourceQuota", "team")),
            ("infra/old.yaml", Manifest("Namespace", "old"))
        );
        var cluster = Manifest(
            "EtcdCluster",
            "orders",
            "spec: {size: 3, version: 3.5.16, storage: {size: 1Gi}}",
            "gitops-operator.dev/v1alpha1"
        );
        var head = git.Commit(
            "Add a cluster",
            ("prod/plain.yaml", unchanged + Manifest("ResourceQuota", "team", "spec: {hard: {pods: 9}}")),
            ("prod/app/kustomization.yaml", "namespace: shop\nnamePrefix: eu-\nresources: [all.yaml]\n"),
            ("prod/app/all.yaml", cluster + Manifest("Secret", "tls", "stringData: {tls.key: private}")),
            ("prod/app/unlisted.yaml", Manifest("Secret", "unlisted")),
            ("prod/secrets/kustomization.yaml", "namespace: shop\nresources: [all.yaml]\n"),
            ("prod/secrets/all.yaml", Manifest("Secret", "backup")),
            ("infra/new.yaml", Manifest("Namespace", "shop") + "kind: Secret\n{{ broken"),
            ("infra/shop/kustomization.yaml", "namespace: shop\nresources: [all.yaml]\n"),
            ("infra/shop/all.yaml", Manifest("ConfigMap", "ca")),
            ("staging/plain.yaml", Manifest("ServiceAccount", "unchanged", "secrets: []"))
        );

        var proposal = await CompareAsync(git, target, head);

        Assert.Null(proposal.Blocker);
        Assert.Equal(
            ["ConfigMap shop/ca", "Namespace /shop", "ResourceQuota /team", "Secret shop/backup", "Secret shop/eu-tls"],
            proposal.Prerequisites.Select(item => $"{item.Kind} {item.Namespace}/{item.Name}").Order(StringComparer.Ordinal)
        );
    }

    [Theory]
    [InlineData("stringData", true)]
    [InlineData("data", true)]
    [InlineData("sops", false)]
    [InlineData("built literals", true)]
    [InlineData("built sops file", false)]
    [InlineData("unbuilt literals", true)]
    [InlineData("unbuilt envs", true)]
    [InlineData("unbuilt files", true)]
    [InlineData("unbuilt overlay", true)]
    [InlineData("unbuilt sops file", false)]
    public async Task Edited_password_is_compared_or_names_its_cluster(string form, bool isComparable)
    {
        const string Spec =
            "spec: {size: 1, version: 9.1.0, storage: {size: 1Gi}, resources: {limits: {memory: 256Mi}}, auth: {secretName: login}}";
        var cluster = Manifest("Valkey", "cache", Spec, "gitops-operator.dev/v1alpha1");
        var isBuilt = form.StartsWith("built", StringComparison.Ordinal);
        (string, string) Generate(string input, string folder = "prod/app") =>
            (
                $"{folder}/kustomization.yaml",
                $"resources: [{(isBuilt ? "cache.yaml" : "")}]\n"
                    + $"secretGenerator: [{{name: login, {input}, options: {{disableNameSuffixHash: true}}}}]\n"
            );
        (string, string)[] Write(string password) =>
            form.Split("built ")[^1] switch
            {
                "stringData" => [("prod/login.yaml", Manifest("Secret", "login", $"stringData: {{password: {password}}}"))],
                "data" => [("prod/login.yaml", Manifest("Secret", "login", $"data: {{password: {Encode(password)}}}"))],
                "sops" => [("prod/login.yaml", Manifest("Secret", "login", $"data: {{password: 'ENC[{password}]'}}"))],
                "literals" => [Generate($"literals: ['password=\"{password}\"']")],
                "envs" => [Generate("envs: [login.env]"), ("prod/app/login.env", $"# The login\r\npassword={password}\r\n")],
                "files" => [Generate("files: [password]"), ("prod/app/password", password)],
                "sops file" => [Generate("files: [password]"), ("prod/app/password", $"{{\"data\": \"ENC[{password}]\"}}")],
                _ =>
                [
                    Generate($"literals: [password={password}]", "base"),
                    (
                        "prod/app/kustomization.yaml",
                        "resources: [../../base]\nsecretGenerator: [{name: login, behavior: merge, literals: [a=b]}]"
                    ),
                ],
            };
        static string Encode(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));
        using var git = new TestRepository();
        var target = git.Commit("Start", [(isBuilt ? "prod/app/cache.yaml" : "prod/cache.yaml", cluster), .. Write("first-password")]);
        var head = git.Commit("Change the password", [.. Write("second-password")]);

        var proposal = await CompareAsync(git, target, head);

        Assert.Equal(0, proposal.ErrorsBefore);
        var fingerprints = ProposedObjects
            .None.With(proposal.Prerequisites)
            .FindFingerprints("default", new("default", "login", "password"));
        Assert.Equal(isComparable ? Prerequisite.Fingerprint("second-password") : null, fingerprints?[0]);
        Assert.Equal(isComparable ? 1 : 0, proposal.RestrictedManifests.Length);
        Assert.Equal(
            isComparable ? [] : ["the effect of the new content of Secret login on valkey/cache"],
            proposal.UncheckedEdits.ToArray()
        );
    }

    private static async Task<Proposal> CompareAsync(TestRepository git, string target, string head)
    {
        using var network = new GitNetwork(TimeProvider.System);
        using var mirror = GitMirror.Open(
            git.Folder("mirror"),
            new() { Url = git.FileUrl, Path = "prod" },
            network,
            new(Modules.AllKinds, TimeProvider.System),
            RenderMode.Kustomize
        );
        await mirror.PollAsync(TestContext.Current.CancellationToken);
        return new Proposals(mirror, Modules.AllKinds, ManifestPolicy.Everything).CompareWithTarget(target, head);
    }

    internal static string Manifest(string kind, string name, string body = "", string apiVersion = "v1") =>
        $"apiVersion: {apiVersion}\nkind: {kind}\nmetadata: {{name: {name}}}\n{body}\n---\n";

    private static ProposedObjects Read(string text) => ProposedObjects.None.With(Prerequisite.Read(text));
}
