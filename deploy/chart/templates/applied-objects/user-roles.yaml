{{- if (default dict $.Values.config.appliedObjects).enabled }}
# Lets users with the built-in role view, edit or admin read the objects of databases.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $.Values.fullnameOverride }}-view
  labels:
    rbac.authorization.k8s.io/aggregate-to-view: "true"
    app.kubernetes.io/name: gitops-operator
    app.kubernetes.io/part-of: gitops-operator
rules:
  - apiGroups: [gitops-operator.dev]
    resources: {{ include "gitops-operator.databaseResources" (list $ "") }}
    verbs: [get, list, watch]
  - apiGroups: [gitops-operator.dev]
    resources: {{ include "gitops-operator.databaseResources" (list $ "/scale") }}
    verbs: [get]
---
# Lets users create and change clusters, but not their status. This role has no effect until you bind it, or aggregate it into the built-in
# roles edit and admin. To aggregate it, set the chart value rbac.aggregateToEdit, or add the label
# rbac.authorization.k8s.io/aggregate-to-edit: "true".
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $.Values.fullnameOverride }}-edit
  labels:
    {{- if (default dict $.Values.rbac).aggregateToEdit }}
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    {{- end }}
    app.kubernetes.io/name: gitops-operator
    app.kubernetes.io/part-of: gitops-operator
rules:
  - apiGroups: [gitops-operator.dev]
    resources: {{ include "gitops-operator.databaseResources" (list $ "") }}
    verbs: [get, list, watch, create, update, patch, delete, deletecollection]
  - apiGroups: [gitops-operator.dev]
    resources: {{ include "gitops-operator.databaseResources" (list $ "/scale") }}
    verbs: [get, update, patch]
{{- end }}
