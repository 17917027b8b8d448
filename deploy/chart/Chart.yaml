apiVersion: v2
name: gitops-operator
description: Keeps etcd clusters, Prometheus and Alertmanager as a git repository says.
type: application
# These versions must match Directory.Build.props. A test checks this.
version: 0.1.0
appVersion: 0.1.0
kubeVersion: ">=1.21.0-0"
