namespace GitOpsOperator.EndToEnd.Tests.Installation;

/// <summary>
/// Installs the operator from <c>deploy/</c> on a real kube-apiserver, so that Kubernetes enforces the roles and admission policies. The
/// sandbox's own API server cannot run this check.
/// </summary>
public sealed class AdmissionPolicyTests
{
    private const string Script = """
        echo 'components: [etcd-tls, admission]' >>deploy/kustomization.yaml
        sed -i -e 's#https://.*/desired-state.git#http://10.128.0.1:3000/clusters.git#' -e 's/# tls: true/tls: true/' deploy/config.yaml
        git init --quiet --bare --initial-branch=main git/clusters.git
        git clone --quiet git/clusters.git work 2>/dev/null
        mkdir work/clusters
        cat >work/clusters/orders.yaml <<'YAML'
        apiVersion: gitops-operator.dev/v1alpha1
        kind: EtcdCluster
        metadata: {name: orders}
        spec: {size: 3, version: VERSION, storage: {size: 1Gi}, tls: {}}
        YAML
        git -C work add .
        git -C work commit --quiet --message orders
        git -C work push --quiet origin HEAD:main

        gitops-sandbox up --directory sandbox --git git --image gitops-operator=out --kube-assets "$KUBEBUILDER_ASSETS" &
        until [ -s sandbox/kubeconfig ]; do sleep 1; done
        export KUBECONFIG="$PWD/sandbox/kubeconfig"
        kubectl apply --server-side -k deploy >/dev/null
        kubectl -n gitops-operator-system rollout status deployment/gitops-operator --timeout 9m
        until kubectl get etcdcluster orders >/dev/null 2>&1; do sleep 1; done
        kubectl wait etcdcluster/orders --for=jsonpath='{.status.phase}'=Converged --timeout 9m
        kubectl get etcdcluster orders --no-headers

        # What whoever has the operator's token could not do.
        as='--as=system:serviceaccount:gitops-operator-system:gitops-operator'
        kubectl create configmap foreign $as 2>&1 || true
        kubectl patch statefulset orders-0 $as --type merge --patch '{"spec": {"template": {"spec": {"hostNetwork": true}}}}' 2>&1 || true
        """;

    /// <summary>The script replaces the versions of promtool and Prometheus with the versions that the sandbox provides.</summary>
    private const string Monitoring = """
        echo 'components: [prometheus, alertmanager, admission]' >>deploy/kustomization.yaml
        sed -i -E 's/2\.[0-9]+\.[0-9]+/RELEASE_2/g; s/([v/])3\.[0-9]+\.[0-9]+/\1RELEASE_3/g' deploy/prometheus/promtool.yaml
        sed -i 's#https://.*/desired-state.git#http://10.128.0.1:3000/clusters.git#' deploy/config.yaml
        git init --quiet --bare --initial-branch=main git/clusters.git
        git clone --quiet git/clusters.git work 2>/dev/null
        cp -r examples/prometheus/clusters work/
        sed -i 's/^  version: .*/  version: vRELEASE_3/' work/clusters/prometheus.yaml
        cat >work/clusters/alertmanager.yaml <<'YAML'
        apiVersion: monitoring.coreos.com/v1
        kind: Alertmanager
        metadata: {name: main, namespace: monitoring}
        spec: {replicas: 2, alertmanagerConfigSelector: {}}
        YAML
        git -C work add .
        git -C work commit --quiet --message monitoring
        git -C work push --quiet origin HEAD:main

        gitops-sandbox up --directory sandbox --git git --image gitops-operator=out --kube-assets "$KUBEBUILDER_ASSETS" &
        until [ -s sandbox/kubeconfig ]; do sleep 1; done
        export KUBECONFIG="$PWD/sandbox/kubeconfig"
        kubectl apply --server-side -f examples/prometheus/access.yaml >/dev/null
        kubectl apply --server-side -k deploy >/dev/null
        kubectl -n gitops-operator-system rollout status deployment/gitops-operator --timeout 9m
        kubectl get validatingadmissionpolicybindings --output name

        # This API server reaches no kubelet, so the operator cannot be asked through it.
        status() { git -C git/clusters.git show "gitops-status/default:status/monitoring/$1-main.yaml" 2>/dev/null; }
        for kind in prometheus alertmanager; do
          until status $kind | grep -q 'phase: Converged'; do sleep 1; done
          echo "$kind: $(status $kind | tr '\n' ' ')"
        done
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Policies_admit_a_TLS_etcd_cluster_and_deny_out_of_scope_operator_writes()
    {
        _ = RealApiServer.Assets();
        var version = Binaries.Etcd(Binaries.Newer);
        var output = await SandboxShell.RunAsync(Script.Replace("VERSION", version, StringComparison.Ordinal), Token);

        Assert.Matches($"orders +3 +3 +{Regex.Escape(version)} +Converged", output);
        Assert.Contains("may write only objects that have the label gitops-operator.dev/owner", output, StringComparison.Ordinal);
        Assert.Contains("must not use host namespaces", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Prometheus_and_Alertmanager_converge_under_the_admission_policies()
    {
        _ = RealApiServer.Assets();
        var script = Monitoring
            .Replace("RELEASE_2", Binaries.Prometheus(Binaries.Newer), StringComparison.Ordinal)
            .Replace("RELEASE_3", Binaries.Prometheus(Binaries.Newest), StringComparison.Ordinal);

        var output = await SandboxShell.RunAsync(script, Token);

        Assert.Contains("validatingadmissionpolicybinding", output, StringComparison.Ordinal);
        Assert.Matches("(?m)^prometheus: (?=.*phase: Converged).*2/2", output);
        Assert.Matches("(?m)^alertmanager: (?=.*phase: Converged).*2/2", output);
    }
}
