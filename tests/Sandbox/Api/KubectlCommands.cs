namespace GitOpsOperator.Sandbox.Tests.Api;

/// <summary>A kubectl command line, with the exit code and output that it produces against a real API server.</summary>
/// <param name="ExpectedOutput">A substring of the expected output or error message.</param>
internal sealed record KubectlCommand(string Line, string ExpectedOutput, int Exit = 0)
{
    public static KubectlCommand Fails(string line, string output) => new(line, output, Exit: 1);
}

/// <summary>
/// Commands that new users commonly run. The order matters, because later commands use objects from earlier commands. No command needs a
/// node.
/// </summary>
internal static class KubectlCommands
{
    /// <summary>The manifests that are applied before the first command.</summary>
    public const string Workloads = """
        apiVersion: v1
        kind: Pod
        metadata: {name: single, labels: {run: single}}
        spec: {containers: [{name: single, image: "registry.example/web:1"}]}
        ---
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: web}
        spec:
          replicas: 0
          selector: {matchLabels: {app: web}}
          template:
            metadata: {labels: {app: web}}
            spec: {containers: [{name: web, image: "registry.example/web:1"}]}
        ---
        apiVersion: v1
        kind: Service
        metadata: {name: web}
        spec: {selector: {app: web}, ports: [{port: 80, targetPort: 8080}]}
        ---
        apiVersion: v1
        kind: Service
        metadata: {name: elsewhere}
        spec: {type: ExternalName, externalName: example.com}
        """;

    private const string Rejected = "The request is invalid: the server rejected our request due to an error in our request";

    public static IReadOnlyList<KubectlCommand> All { get; } =
    [
        // Create objects. kubectl sends these requests as protobuf.
        new("create configmap settings --from-literal=a=b", "configmap/settings created"),
        new("create secret generic password --from-literal=a=b", "secret/password created"),
        new("create secret docker-registry pull --docker-server=x --docker-username=u --docker-password=p", "secret/pull created"),
        new("create serviceaccount robot", "serviceaccount/robot created"),
        new("create role reader --verb=get --resource=pods", "role.rbac.authorization.k8s.io/reader created"),
        new(
            "create rolebinding robot --role=reader --serviceaccount=NAMESPACE:robot",
            "rolebinding.rbac.authorization.k8s.io/robot created"
        ),
        KubectlCommand.Fails(
            "create configmap settings --from-literal=a=b",
            "error: failed to create configmap: configmaps \"settings\" already exists"
        ),
        // Read objects.
        new("get pod single", "NAME READY STATUS RESTARTS AGE single 0/1 Pending 0"),
        new("get pod single -o wide", "IP NODE NOMINATED NODE READINESS GATES single 0/1 Pending 0"),
        new("get pods --show-labels", "LABELS single 0/1 Pending 0"),
        new("get pods -l run=single --no-headers", "single 0/1 Pending 0"),
        new("get pods --field-selector=status.phase=Running", "No resources found in NAMESPACE namespace."),
        new("get services --chunk-size=1 -o name", "service/elsewhere service/web"),
        new("get services --sort-by=.spec.type -o name", "service/web service/elsewhere"),
        new("get configmap settings -o jsonpath={.data.a}", "b"),
        new("get configmap settings -o custom-columns=N:.metadata.name", "N settings"),
        new("get all", "pod/single"),
        new("get events --field-selector=involvedObject.name=nothere", "No resources found in NAMESPACE namespace."),
        KubectlCommand.Fails("get pod nothere", "Error from server (NotFound): pods \"nothere\" not found"),
        KubectlCommand.Fails("get nonsense", "error: the server doesn't have a resource type \"nonsense\""),
        KubectlCommand.Fails("get pods --field-selector=spec.color=red", "field label not supported: spec.color"),
        new("describe configmap settings", "Name: settings"),
        new("describe pod single", "Name: single"),
        new("describe deployment web", "Replicas: 0 desired"),
        new("describe service web", "TargetPort: 8080/TCP"),
        new("describe secret password", "a: 1 bytes"),
        new("describe namespace NAMESPACE", "Status: Active"),
        new("api-resources --api-group=apps", "deployments deploy apps/v1 true Deployment"),
        new("api-versions", "apps/v1"),
        new("cluster-info", "Kubernetes control plane is running at"),
        new("version", "Server Version"),
        new("get --raw /readyz", "ok"),
        new("logs single", ""),
        // Modify objects.
        new("label configmap settings x=y", "configmap/settings labeled"),
        new("label configmap settings x-", "configmap/settings unlabeled"),
        KubectlCommand.Fails("label configmap nothere x=y", "configmaps \"nothere\" not found"),
        new("annotate configmap settings x=y", "configmap/settings annotated"),
        new("patch configmap settings -p {\"data\":{\"b\":\"c\"}}", "configmap/settings patched"),
        new(
            "patch configmap settings --type=json -p [{\"op\":\"add\",\"path\":\"/data/d\",\"value\":\"e\"}]",
            "configmap/settings patched"
        ),
        new("patch configmap settings --type=merge -p {\"data\":{\"b\":null}}", "configmap/settings patched"),
        new("patch configmap settings --type=merge -p {\"data\":{\"b\":null}}", "configmap/settings patched (no change)"),
        KubectlCommand.Fails("patch configmap settings --type=json -p [{\"op\":\"test\",\"path\":\"/data/d\",\"value\":\"f\"}]", Rejected),
        KubectlCommand.Fails("patch configmap settings --type=json -p [{\"op\":\"remove\",\"path\":\"/data/none\"}]", Rejected),
        new("get configmap settings -o jsonpath={.data}", "{\"a\":\"b\",\"d\":\"e\"}"),
        new("scale deployment web --replicas=0", "deployment.apps/web scaled"),
        KubectlCommand.Fails("scale deployment web --replicas=2 --current-replicas=7", "Expected replicas to be 7, was 0"),
        new("set image deployment/web web=registry.example/web:2", "deployment.apps/web image updated"),
        new("set env deployment/web A=B", "deployment.apps/web env updated"),
        new("set resources deployment/web --requests=cpu=1m", "deployment.apps/web resource requirements updated"),
        new("rollout restart deployment/web", "deployment.apps/web restarted"),
        new("rollout pause deployment/web", "deployment.apps/web paused"),
        new("rollout resume deployment/web", "deployment.apps/web resumed"),
        new("wait --for=jsonpath={.data.d}=e configmap/settings --timeout=5s", "configmap/settings condition met"),
        KubectlCommand.Fails("wait --for=condition=Ready pod/single --timeout=1s", "timed out waiting for the condition on pods/single"),
        // Apply manifests. INPUT is replaced with the path of a file that contains a ConfigMap.
        new("apply -f INPUT", "configmap/applied created"),
        new("apply -f INPUT", "configmap/applied unchanged"),
        new("apply -f INPUT --dry-run=server", "configmap/applied unchanged (server dry run)"),
        new("diff -f INPUT", ""),
        new("apply --server-side -f INPUT --force-conflicts", "configmap/applied serverside-applied"),
        new("replace -f INPUT", "configmap/applied replaced"),
        KubectlCommand.Fails("create -f INPUT", "configmaps \"applied\" already exists"),
        new("delete -f INPUT", "configmap \"applied\" deleted"),
        KubectlCommand.Fails("replace -f INPUT", "configmaps \"applied\" not found"),
        // Delete objects and wait for the deletion.
        new("delete pod single", "pod \"single\" deleted"),
        new("wait --for=delete pod/single --timeout=5s", ""),
        KubectlCommand.Fails("delete pod single", "Error from server (NotFound): pods \"single\" not found"),
        new("delete pod single --ignore-not-found", ""),
        new("delete deployment web", "deployment.apps \"web\" deleted"),
        new("delete service,configmap web settings --ignore-not-found", "service \"web\" deleted"),
        new("delete secret --all", "secret \"password\" deleted"),
    ];
}
