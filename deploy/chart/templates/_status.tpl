{{/*
The schema of the status that the operator writes to each of its custom resources. Takes a map with these keys:
  member      The noun for one server.
  healthy     The servers that status.ready counts.
  manifest    The word before "manifest". The default is "cluster's".
  isDatabase  True if the kind has backups and the scale subresource, and users can apply it.
*/}}
{{- define "gitops-operator.statusSchema" -}}
type: object
description: State that the operator last observed.
{{- if .isDatabase }}
# Helm and Flux treat an object without a status as ready.
default: {observedGeneration: -1}
{{- end }}
properties:
  observedGeneration: {type: integer, format: int64, description: Generation of the object that this status describes.}
  phase:
    type: string
    description: "One of Converged, Progressing, Blocked, Refused, Suspended, Orphaned and Unmanaged. Unmanaged means that the operator ignores the object and creates no cluster for it."
  summary: {type: string, description: Short description of the current state.}
  ready: {type: integer, description: Number of healthy {{ .healthy }}.}
  version: {type: string, description: Version that the {{ .member }}s run. Lists several versions during an upgrade.}
  revision: {type: string, description: "Most recent commit that changed the {{ .manifest | default "cluster's" }} manifest{{ if .isDatabase }}, or the digest of an applied object{{ end }}."}
  since: {type: string, format: date-time, description: Time at which the current phase began.}
  currentStep: {type: string, description: Step that the operator is running or waiting for.}
  progress: {type: string, description: "Progress of the current change, such as step 2 of 5."}
  lastIncident:
    type: object
    description: Most recent loss of a {{ .member }}. The field remains set after the {{ .member }} recovers.
    properties:
      member: {type: string}
      lost: {type: string, format: date-time}
      because: {type: string}
      ended: {type: string, format: date-time}
      outcome: {type: string}
  {{- if .isDatabase }}
  replicas: {type: integer, description: "Number of members, including unhealthy members."}
  lastBackup: {type: string, format: date-time, description: "Start time of the most recent scheduled snapshot that was verified and stored."}
  {{- end }}
  blocked:
    type: object
    description: Rule that prevents the operator from applying the desired state, with the cause and the fix.
    properties:
      rule: {type: string}
      reason: {type: string}
      remediation: {type: string}
      since: {type: string, format: date-time}
  members:
    type: array
    x-kubernetes-list-type: map
    x-kubernetes-list-map-keys: [name]
    items:
      type: object
      required: [name]
      properties:
        name: {type: string}
        role: {type: string}
        version: {type: string}
        healthy: {type: boolean}
        detail: {type: string}
        since: {type: string, format: date-time, description: "Time at which the {{ .member }}'s health last changed."}
  conditions:
    type: array
    {{- if .isDatabase }}
    description: "For an applied object, Available means that the cluster serves clients, and Ready also means that this generation is fully applied. Reconciling is true during a change, and Stalled is true if you must act."
    {{- end }}
    x-kubernetes-list-type: map
    x-kubernetes-list-map-keys: [type]
    items:
      type: object
      required: [type, status, reason, lastTransitionTime]
      properties:
        type: {type: string}
        status: {type: string, enum: ["True", "False", Unknown]}
        reason: {type: string}
        message: {type: string}
        observedGeneration: {type: integer, format: int64}
        lastTransitionTime: {type: string, format: date-time}
{{- end -}}
