# Generated from chart/templates/valkey/definitions.yaml by "make manifests".
# This optional CRD lets you view Valkey clusters with kubectl get valkey. Like the CRD in deploy/definitions.yaml, it only reports status.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: valkeys.gitops-operator.dev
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
              type: object
              properties:
                observedGeneration: {type: integer, format: int64}
                phase:
                  type: string
                  description: "One of Converged, Progressing, Blocked, Refused, Suspended, Orphaned and Unmanaged. Unmanaged means that the object has no manifest in Git, so the operator creates no cluster for it."
                summary: {type: string, description: Short description of the current state.}
                headline: {type: string, description: Alias of summary.}
                ready: {type: integer, description: Number of healthy members.}
                version: {type: string, description: Version that the members run. Lists several versions during an upgrade.}
                revision: {type: string, description: Most recent commit that changed the cluster's manifest.}
                since: {type: string, format: date-time, description: Time at which the current phase began.}
                currentStep: {type: string, description: Step that the operator is running or waiting for.}
                progress: {type: string, description: "Progress of the current change, such as step 2 of 5."}
                lastIncident:
                  type: object
                  description: Most recent loss of a member. The field remains set after the member recovers.
                  properties:
                    member: {type: string}
                    lost: {type: string, format: date-time}
                    because: {type: string}
                    ended: {type: string, format: date-time}
                    outcome: {type: string}
                lastBackup: {type: string, format: date-time, description: "Start time of the most recent scheduled snapshot that was verified and stored."}
                blocked:
                  type: object
                  description: Rule that prevents the operator from applying the desired state, with the cause and the fix.
                  properties:
                    rule: {type: string}
                    reason: {type: string}
                    remediation: {type: string}
                    since: {type: string, format: date-time}
                refusal:
                  type: object
                  description: Alias of blocked. Its field wayOut contains the remediation.
                  properties:
                    rule: {type: string}
                    reason: {type: string}
                    wayOut: {type: string}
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
                      since: {type: string, format: date-time, description: "Time at which the member's health last changed."}
                conditions:
                  type: array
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
