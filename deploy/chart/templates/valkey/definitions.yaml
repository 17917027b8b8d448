{{- if and $.Values.crds.enabled ((default dict $.Values.config.valkey).enabled) }}
# This optional CRD lets you view Valkey clusters with kubectl get valkey. Like the CRD in deploy/definitions.yaml, it only reports status.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: valkeys.gitops-operator.dev
  labels:
    app.kubernetes.io/name: gitops-operator
    app.kubernetes.io/part-of: gitops-operator
spec:
  group: gitops-operator.dev
  scope: Namespaced
  names:
    kind: Valkey
    listKind: ValkeyList
    plural: valkeys
    singular: valkey
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - {name: Size, type: integer, jsonPath: .spec.size}
        - {name: Ready, type: integer, jsonPath: .status.ready}
        - {name: Version, type: string, jsonPath: .status.version}
        - {name: Phase, type: string, jsonPath: .status.phase}
        - {name: Revision, type: string, jsonPath: .status.revision}
        - {name: Summary, type: string, jsonPath: .status.summary, priority: 1}
        - {name: Step, type: string, jsonPath: .status.currentStep, priority: 1}
        - {name: Backup, type: date, jsonPath: .status.lastBackup}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
      schema:
        openAPIV3Schema:
          type: object
          properties:
            apiVersion: {type: string}
            kind: {type: string}
            metadata: {type: object}
            # The operator validates the manifest in Git, so this copy needs no schema for its fields.
            spec:
              type: object
              description: The spec of the manifest in Git, as written. docs/reference/valkey.md describes the fields.
              x-kubernetes-preserve-unknown-fields: true
            status:
              {{- include "gitops-operator.statusSchema" (dict "member" "member" "healthy" "members" "hasBackups" true) | nindent 14 }}
{{- end }}
