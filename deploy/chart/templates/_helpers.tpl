{{/*
Takes a list of the root context, a container name and a digest. Resolves the digest "chart" with the annotations in Chart.yaml. A release
cannot store its digests as default values, because an upgrade with --reuse-values would keep the digests of the previous release.
*/}}
{{- define "gitops-operator.digest" -}}
{{- if eq (toString (last .)) "chart" -}}
{{ index (first .).Chart.Annotations (printf "digests.gitops-operator.dev/%s" (index . 1)) }}
{{- else -}}
{{ last . | default "" }}
{{- end -}}
{{- end -}}

{{/* The operator's image. Your digest takes precedence over your tag, and your tag takes precedence over the chart's digest. */}}
{{- define "gitops-operator.image" -}}
{{- with .Values.image -}}
{{- $digest := include "gitops-operator.digest" (list $ "operator" .digest) -}}
{{- if and .tag (eq (toString .digest) "chart") }}{{ $digest = "" }}{{ end -}}
{{ .repository }}{{ if $digest }}@{{ $digest }}{{ else }}:{{ .tag | default $.Chart.AppVersion }}{{ end }}
{{- end -}}
{{- end -}}

{{/* Takes a list of the root context and the name of an init container. Renders @DIGEST if the container's image is pinned. */}}
{{- define "gitops-operator.toolDigest" -}}
{{- $value := get (default dict (first .).Values.toolDigests) (last .) -}}
{{- with include "gitops-operator.digest" (append . $value) }}@{{ . }}{{ end -}}
{{- end -}}

{{/* Takes a list of two maps. Renders the first map with the entries of the second, in which null removes an entry. */}}
{{- define "gitops-operator.overlay" -}}
{{- $result := first . -}}
{{- range $key, $value := default dict (last .) -}}
{{- $result = ternary (omit $result $key) (set $result $key $value) (kindIs "invalid" $value) -}}
{{- end -}}
{{ toYaml $result }}
{{- end -}}

{{- define "gitops-operator.podSecurityContext" -}}
{{- $context := dict "runAsNonRoot" true "seccompProfile" (dict "type" "RuntimeDefault") -}}
{{- /* An upgrade with --reuse-values leaves the value unset, and must keep the IDs. */ -}}
{{- if ne (toString .Values.assignUserIds) "false" -}}
{{- $context = merge $context (dict "runAsUser" 1654 "runAsGroup" 1654 "fsGroup" 1654) -}}
{{- end -}}
{{ include "gitops-operator.overlay" (list $context .Values.podSecurityContext) }}
{{- end -}}

{{- define "gitops-operator.securityContext" -}}
{{- $context := dict "allowPrivilegeEscalation" false "readOnlyRootFilesystem" true "capabilities" (dict "drop" (list "ALL")) -}}
{{ include "gitops-operator.overlay" (list $context .Values.securityContext) }}
{{- end -}}

{{/* The operator's configuration. With --reuse-values, a release keeps the example repository of an older chart's defaults. */}}
{{- define "gitops-operator.config" -}}
{{- $config := deepCopy .Values.config -}}
{{- if (default dict $config.appliedObjects).enabled -}}
{{- $repositories := list -}}
{{- range $config.repositories -}}
{{- if ne (toString .url) "https://git.example.com/platform/desired-state.git" }}{{ $repositories = append $repositories . }}{{ end -}}
{{- end -}}
{{- $config = set $config "repositories" $repositories -}}
{{- end -}}
{{ toYaml $config }}
{{- end -}}

{{/* The following helpers must compute the same values as the operator does from its configuration. A test checks this. */}}

{{/* The Lease name without a shard suffix, which all shards have in common. */}}
{{- define "gitops-operator.commonLease" -}}
{{ (default dict .Values.config.leaderElection).name | default (printf "gitops-operator-%s" (.Values.config.operatorId | default "default")) }}
{{- end -}}

{{/* The name of the Lease for this release's replicas. The operator also derives ConfigMap names from it. */}}
{{- define "gitops-operator.lease" -}}
{{- $shard := default dict .Values.config.shard -}}
{{ include "gitops-operator.commonLease" . }}{{ if gt (int $shard.of) 1 }}-shard-{{ int $shard.index }}{{ end }}
{{- end -}}

{{- define "gitops-operator.leases" -}}
[{{ list (include "gitops-operator.lease" .) (include "gitops-operator.commonLease" .) | uniq | join ", " }}]
{{- end -}}

{{- define "gitops-operator.leaseNamespace" -}}
{{ (default dict .Values.config.leaderElection).namespace | default .Release.Namespace }}
{{- end -}}

{{/* Renders "yes", or an empty string if config.leaderElection.enabled is false. */}}
{{- define "gitops-operator.isElected" -}}
{{- if ne "false" (toString (default dict .Values.config.leaderElection).enabled) }}yes{{ end -}}
{{- end -}}

{{/* The pod privileges that the repositories and appliedObjects allow, as a CEL list. */}}
{{- define "gitops-operator.privileges" -}}
{{- $names := list -}}
{{- range .Values.config.repositories -}}
{{- $names = concat $names ((default dict .allow).privileges | default list) -}}
{{- end -}}
{{- with .Values.config.appliedObjects -}}
{{- if .enabled }}{{ $names = concat $names ((default dict .allow).privileges | default list) }}{{ end -}}
{{- end -}}
[{{ range $index, $name := uniq $names }}{{ if $index }}, {{ end }}'{{ $name }}'{{ end }}]
{{- end -}}

{{- define "gitops-operator.port" -}}
{{ regexFind "[0-9]+$" ((default dict .Values.config.http).listen | default "") }}
{{- end -}}

{{- define "gitops-operator.healthPort" -}}
{{ int (default dict .Values.config.http).healthPort | default (add1 (include "gitops-operator.port" . | int)) }}
{{- end -}}

{{- define "gitops-operator.stateDirectory" -}}
{{ .Values.config.stateDirectory | default "/var/lib/gitops-operator" }}
{{- end -}}

{{/* The size of the state volume. Each mirror counts twice, because a second copy exists while the mirror is rebuilt. */}}
{{- define "gitops-operator.stateSize" -}}
{{- $gibibyte := 1073741824 -}}
{{- $bytes := 0 -}}
{{- range .Values.config.repositories -}}
{{- $bytes = add $bytes (mul 2 (int64 (default dict .limits).maxMirrorBytes | default $gibibyte)) -}}
{{- end -}}
{{ .Values.stateSize | default (printf "%dGi" (max 2 (div (add $bytes (sub $gibibyte 1)) $gibibyte))) }}
{{- end -}}

{{/* Rejects values that would prevent the pod from starting, or would make two replicas active at the same time. */}}
{{- define "gitops-operator.check" -}}
{{- if and .Release.IsUpgrade (not .Values.config.repositories) (not (default dict .Values.config.appliedObjects).enabled) -}}
{{- fail "the values set neither config.repositories nor config.appliedObjects.enabled, so the operator would stop managing all clusters. Pass your values again, or use --reset-then-reuse-values" -}}
{{- end -}}
{{- $listen := (default dict .Values.config.http).listen | default "" -}}
{{- if not (regexMatch "^([*]|0[.]0[.]0[.]0|\\[::\\])?:[1-9][0-9]*$" $listen) -}}
{{- fail (printf "config.http.listen is %q, but the kubelet probes the pod's IP address. Use *:PORT, such as *:8080" $listen) -}}
{{- end -}}
{{- if and (not (include "gitops-operator.isElected" .)) (gt (int .Values.replicas) 1) -}}
{{- fail (printf "config.leaderElection.enabled is false and replicas is %d, so all replicas would be active. Enable leader election, or set replicas to 1" (int .Values.replicas)) -}}
{{- end -}}
{{- $state := include "gitops-operator.stateDirectory" . -}}
{{- with .Values.config.recording -}}
{{- if not (or (hasPrefix (printf "%s/" $state) .) (hasPrefix "/tmp/" .)) -}}
{{- fail (printf "config.recording is %q, but only %s and /tmp are writable in the pod. Use a path in one of them" . $state) -}}
{{- end -}}
{{- end -}}
{{- end -}}
