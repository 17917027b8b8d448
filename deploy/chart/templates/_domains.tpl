{{/* Renders the entries of files/domains.yaml as a JSON list. Each entry gains isEnabled, which is true if its role is installed. */}}
{{- define "gitops-operator.domains" -}}
{{- $domains := .Files.Get "files/domains.yaml" | fromYamlArray -}}
{{- range $domains -}}
{{- $_ := get (default dict (get $.Values.config .name)) .setting | empty | not | set . "isEnabled" -}}
{{- end -}}
{{ toJson $domains }}
{{- end -}}

{{/* Renders the kinds of all domains as a JSON list. Each entry has a name, a resource and a domain. */}}
{{- define "gitops-operator.kinds" -}}
{{- $kinds := list -}}
{{- range $domain := include "gitops-operator.domains" . | fromJsonArray -}}
{{- range $name, $resource := $domain.kinds }}{{ $kinds = append $kinds (dict "name" $name "resource" $resource "domain" $domain) }}{{ end -}}
{{- end -}}
{{ toJson $kinds }}
{{- end -}}

{{/* Takes a list of the root context and a suffix, such as /status. Renders the resources of all databases as a list for a role. */}}
{{- define "gitops-operator.databaseResources" -}}
{{- $resources := list -}}
{{- range include "gitops-operator.kinds" (first .) | fromJsonArray -}}
{{- if .domain.isDatabase }}{{ $resources = append $resources (print .resource (last $)) }}{{ end -}}
{{- end -}}
[{{ join ", " $resources }}]
{{- end -}}

{{/* Renders the kinds of applied objects that the operator serves, as a JSON list. The list is empty if the feature is disabled. */}}
{{- define "gitops-operator.appliedKinds" -}}
{{- $applied := default dict .Values.config.appliedObjects -}}
{{- $databases := list -}}
{{- range include "gitops-operator.kinds" . | fromJsonArray }}{{ if .domain.isDatabase }}{{ $databases = append $databases .name }}{{ end }}{{ end -}}
{{ ternary ($applied.kinds | default $databases) list (eq (toString $applied.enabled) "true") | toJson }}
{{- end -}}

{{/* Takes a list of the root context and a ClusterRole's name. Grants the role in the whole cluster, or in each of config.namespaces. */}}
{{- define "gitops-operator.grant" -}}
{{- $root := first . -}}
{{- range $namespace := $root.Values.config.namespaces | default (list "") }}
---
{{- if $namespace }}
# Grants the permissions of a ClusterRole in one namespace. Rules for cluster-scoped resources have no effect here.
{{- end }}
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ if $namespace }}RoleBinding{{ else }}ClusterRoleBinding{{ end }}
metadata:
  name: {{ last $ }}
  {{- with $namespace }}
  namespace: {{ . }}
  {{- end }}
  labels:
    app.kubernetes.io/name: gitops-operator
    app.kubernetes.io/part-of: gitops-operator
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ last $ }}
subjects:
  - kind: ServiceAccount
    name: {{ $root.Values.fullnameOverride }}
    namespace: {{ $root.Release.Namespace }}
{{- end }}
{{- end -}}
