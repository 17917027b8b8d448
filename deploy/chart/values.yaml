# What the operator manages is said by its own configuration, below: the chart gives the rights and tools that it needs.
#   config.etcd.tls              the right to Secrets, where keys lie; false takes it away
#   config.prometheus.enabled    rights, promtool, and the way to each Prometheus; config.alertmanager.enabled likewise
#   config.namespaces            rights in these namespaces alone, which have to be there

image:
  # As the nodes pull it. `make image` builds it, and `kind load docker-image` loads it into the nodes of kind.
  repository: gitops-operator
  # Left out: the version of the chart.
  tag: ""
  # sha256:…; wins over the tag.
  digest: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []
# Where promtool and amtool come from, of which an operator that manages Prometheus or Alertmanager has some: a registry with the images prometheus and alertmanager.
toolRegistry: quay.io/prometheus
# sha256:… of these images, by the init container that copies the program. They run beside the operator's token, so the chart of a release has all.
# A digest wins over the version that the chart names: give new ones with a new chart.
toolDigests:
  promtool-2: ""
  promtool-3: ""
  amtool: ""

# One is active, the others are on standby.
replicas: 2
# Left out: what deploy/ gives.
resources: {}
nodeSelector: {}
tolerations: []
affinity: {}
priorityClassName: ""

# The Secret with credentials of git servers, mounted at /var/run/secrets/gitops-operator/git. A public repository needs none.
gitSecret: gitops-operator-git

# Room for the mirrors of repositories. The operator shares it out among them. Left out: 2 GiB for each, or twice its limits.maxMirrorBytes.
stateSize: ""

networkPolicy:
  enabled: true
  # Further rules, such as for git over ssh: [{ports: [{protocol: TCP, port: 22}]}]
  egress: []

# Definitions by which kubectl shows clusters. A second release in one Kubernetes cluster leaves them to the first.
crds:
  enabled: true

# Alert rules, PodMonitors and a dashboard, where the definitions of prometheus-operator are installed.
monitoring:
  enabled: false
  # Where you read docs/alerts.md, such as https://git.example.com/gitops-operator/blob/v0.1.0/docs/alerts.md: each alert then links to its entry there (runbook_url).
  runbookUrl: ""

# Policies that hold the operator's account to its own objects, and its pods to what their namespace allows: docs/security.md. Kubernetes 1.30 and later.
admissionPolicy:
  enabled: false

# Names all objects. A second release in one Kubernetes cluster needs another name, and a namespace of its own.
fullnameOverride: gitops-operator

config:
  # The operator's configuration; see docs/install.md.
  operatorId: default

  repositories:
    - name: platform
      url: https://git.example.com/platform/desired-state.git
      ref: refs/heads/main
      path: clusters
      interval: 30s
      # For a private repository: the key "token" of the Secret gitops-operator-git, read again at each use.
      # tokenFile: /var/run/secrets/gitops-operator/git/token
      # Over ssh (url: ssh://git@git.example.com/platform/desired-state.git): its keys "ssh-privatekey" and "known_hosts". Port 22 has to be
      # opened in the network policy.
      # sshKeyFile: /var/run/secrets/gitops-operator/git/ssh-privatekey
      # knownHostsFile: /var/run/secrets/gitops-operator/git/known_hosts
      # Namespaces, kinds and images that the repository may name; left out: all.
      # allow: {namespaces: ["team-a-*"], kinds: [EtcdCluster], images: [gcr.io/etcd-development]}

  # Left out: all. Kept to some, it needs no rights elsewhere: the component namespaced, which the chart has by itself.
  # namespaces: [team-a, team-b]

  etcd:
    # Members' ports for peers are closed to everybody else.
    networkPolicies: true
    # The image of the pods that bring backups to an object store and back. Left out: that of this operator's own pod.
    # image: registry.example/gitops-operator:1.0
    # Documents may have spec.tls: docs/tls.md. It needs the right to Secrets: etcd-tls/rbac.yaml, which the chart has by itself.
    tls: true

  http:
    listen: "*:8080"
    # Probes: the next port, 8081, as deployment.yaml has it.

  leaderElection:
    leaseDuration: 15s
    renewDeadline: 10s
