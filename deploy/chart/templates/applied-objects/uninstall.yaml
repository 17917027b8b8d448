{{- if include "gitops-operator.appliedKinds" $ | fromJsonArray }}
{{- $name := printf "%s-uninstall" $.Values.fullnameOverride }}
{{- $hook := dict "helm.sh/hook" "post-delete" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
{{- $labels := dict "app.kubernetes.io/name" "gitops-operator-uninstall" "app.kubernetes.io/part-of" "gitops-operator" }}
{{- $shard := default dict $.Values.config.shard }}
# After helm uninstall, this pod marks the applied objects as Stalled. It runs when the operator can no longer overwrite their status, so it
# needs permissions of its own.
apiVersion: v1
kind: Pod
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace }}
  # A sidecar would keep the pod from completing.
  labels: {{ merge (dict "sidecar.istio.io/inject" "false") $labels (default dict $.Values.podLabels) | toJson }}
  annotations: {{ merge (dict "helm.sh/hook-weight" "1" "linkerd.io/inject" "disabled") $hook | toJson }}
spec:
  serviceAccountName: {{ $name }}
  restartPolicy: Never
  activeDeadlineSeconds: 240
  securityContext:
    {{- include "gitops-operator.podSecurityContext" $ | nindent 4 }}
  {{- range $field := list "imagePullSecrets" "nodeSelector" "tolerations" }}
  {{- with get $.Values $field }}
  {{ $field }}: {{ toJson . }}
  {{- end }}
  {{- end }}
  containers:
    - name: uninstall
      image: {{ include "gitops-operator.image" $ }}
      imagePullPolicy: {{ $.Values.image.pullPolicy }}
      args:
        - mark-uninstalled
        - --deployment={{ $.Values.fullnameOverride }}
        - --deployment-namespace={{ $.Release.Namespace }}
        - --operator-id={{ $.Values.config.operatorId | default "default" }}
        - --shard={{ int $shard.index }}
        - --shards={{ int $shard.of | default 1 }}
        {{- range $.Values.config.namespaces }}
        - --namespace={{ . }}
        {{- end }}
      env:
        - {name: DOTNET_EnableDiagnostics, value: "0"}
      securityContext:
        {{- include "gitops-operator.securityContext" $ | nindent 8 }}
      resources:
        requests: {cpu: 50m, memory: 64Mi}
        limits: {memory: 512Mi}
---
apiVersion: v1
kind: ServiceAccount
metadata: {{ dict "name" $name "namespace" $.Release.Namespace "labels" $labels "annotations" $hook | toJson }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {{ dict "name" $name "labels" $labels "annotations" $hook | toJson }}
rules:
  - apiGroups: [apps]
    resources: [deployments]
    resourceNames: [{{ $.Values.fullnameOverride }}]
    verbs: [list]
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [list]
  - apiGroups: [gitops-operator.dev]
    resources: {{ include "gitops-operator.databaseResources" (list $ "/status") }}
    verbs: [patch]
  - apiGroups: [monitoring.coreos.com]
    resources: [prometheuses/status, prometheusagents/status, alertmanagers/status]
    verbs: [patch]
{{- $namespaces := list "" }}
{{- with $.Values.config.namespaces }}{{ $namespaces = append . $.Release.Namespace | uniq }}{{ end }}
{{- range $namespace := $namespaces }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ if $namespace }}RoleBinding{{ else }}ClusterRoleBinding{{ end }}
metadata:
  name: {{ $name }}
  {{- with $namespace }}
  namespace: {{ . }}
  {{- end }}
  labels: {{ toJson $labels }}
  annotations: {{ toJson $hook }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}, namespace: {{ $.Release.Namespace }}}
{{- end }}
{{- if $.Values.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{ dict "name" $name "namespace" $.Release.Namespace "labels" $labels "annotations" $hook | toJson }}
spec:
  podSelector:
    matchLabels: {{ toJson $labels }}
  policyTypes: [Egress]
  egress:
    - ports: [{protocol: TCP, port: 443}, {protocol: TCP, port: 6443}, {protocol: TCP, port: 8443}]
    {{- with $.Values.networkPolicy.egress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}
{{- end }}
