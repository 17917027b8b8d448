{{- if $.Values.networkPolicy.enabled }}
# Ingress is allowed on the main port, for Prometheus, web UI users and other replicas. Probes need no rule, because network policies do not
# block traffic from a pod's own node.
# Egress is limited to DNS, the API server, Git over HTTPS, etcd members and other replicas.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $.Values.fullnameOverride }}
  namespace: {{ $.Release.Namespace }}
  labels:
    app.kubernetes.io/name: gitops-operator
    app.kubernetes.io/part-of: gitops-operator
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: gitops-operator
  policyTypes: [Ingress, Egress]
  ingress:
    - ports:
        - {protocol: TCP, port: metrics}
  egress:
    # DNS. Network policies match the target port of a Service, which is 5353 on OpenShift.
    - ports:
        - {protocol: UDP, port: 53}
        - {protocol: TCP, port: 53}
        - {protocol: UDP, port: 5353}
        - {protocol: TCP, port: 5353}
    # The API server, and the Git provider over HTTPS. The API server uses port 443 through its Service. Its own port is 6443 on most
    # clusters and 8443 on minikube.
    - ports:
        - {protocol: TCP, port: 443}
        - {protocol: TCP, port: 6443}
        - {protocol: TCP, port: 8443}
    {{- with $.Values.networkPolicy.egress }}
    {{- toYaml . | nindent 4 }}
    {{- else }}
    {{- $gitPorts := list }}
    {{- range (include "gitops-operator.config" $ | fromYaml).repositories }}
    {{- $url := toString .url }}
    {{- $port := regexFind "^[a-z+]+://[^/]*:[0-9]+(/|$)" $url | trimSuffix "/" | regexFind "[0-9]+$" }}
    {{- if and (not $port) (regexMatch "^(ssh://|[^/:]+:([^/]|/[^/]))" $url) }}{{ $port = "22" }}{{ end }}
    {{- if and (not $port) (hasPrefix "http://" $url) }}{{ $port = "80" }}{{ end }}
    {{- $gitPorts = append $gitPorts $port }}
    {{- end }}
    {{- with without (uniq $gitPorts) "" "443" }}
    # The ports in the URLs of the repositories.
    - ports:
        {{- range . }}
        - {protocol: TCP, port: {{ . }}}
        {{- end }}
    {{- else }}
    # For Git over SSH:
    # - ports:
    #     - {protocol: TCP, port: 22}
    {{- end }}
    {{- end }}
    # etcd members in all namespaces. If etcd rejects a new member, the operator checks peer connections on the metrics port, 2381.
    - to:
        - namespaceSelector: {}
          podSelector:
            matchExpressions:
              - {key: gitops-operator.dev/member, operator: Exists}
      ports:
        - {protocol: TCP, port: 2379}
        - {protocol: TCP, port: 2381}
    # Standby replicas forward web UI requests and webhooks to the active replica.
    - to:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: gitops-operator
      ports:
        - {protocol: TCP, port: metrics}
{{- end }}
