# Generated from chart/templates/prometheus/definitions.yaml by "make manifests".
# This optional CRD lets you view each Prometheus with kubectl get managedprometheuses. Like the CRD in deploy/definitions.yaml, it only
# reports status. It defines a separate kind, because prometheus-operator would treat an object of kind Prometheus as desired state.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: managedprometheuses.gitops-operator.dev
  annotations:
    helm.sh/resource-policy: keep
spec:
  group: gitops-operator.dev
  scope: Namespaced
  names:
    kind: ManagedPrometheus
    listKind: ManagedPrometheusList
    plural: managedprometheuses
    singular: managedprometheus
    shortNames: [mprom]
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - {name: Shards, type: integer, jsonPath: .spec.shards}
        - {name: Replicas, type: integer, jsonPath: .spec.replicas}
        - {name: Ready, type: integer, jsonPath: .status.ready}
        - {name: Version, type: string, jsonPath: .status.version}
        - {name: Phase, type: string, jsonPath: .status.phase}
        - {name: Revision, type: string, jsonPath: .status.revision}
        - {name: Summary, type: string, jsonPath: .status.summary, priority: 1}
        - {name: Step, type: string, jsonPath: .status.currentStep, priority: 1}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
      schema:
        openAPIV3Schema:
          type: object
          properties:
            apiVersion: {type: string}
            kind: {type: string}
            metadata: {type: object}
            spec:
              type: object
              description: Main fields of the Prometheus manifest in Git.
              properties:
                version: {type: string, description: Prometheus version.}
                shards: {type: integer}
                replicas: {type: integer, description: Number of replicas in each shard.}
                retention: {type: string}
                retentionSize: {type: string}
                paused: {type: boolean, description: Whether changes are paused. The operator still observes a paused Prometheus.}
            status:
              type: object
              description: State that the operator last observed.
              properties:
                observedGeneration: {type: integer, format: int64, description: Generation of the object that this status describes.}
                phase:
                  type: string
                  description: "One of Converged, Progressing, Blocked, Refused, Suspended, Orphaned and Unmanaged. Unmanaged means that the operator ignores the object and creates no cluster for it."
                summary: {type: string, description: Short description of the current state.}
                ready: {type: integer, description: Number of healthy replicas.}
                version: {type: string, description: Version that the replicas run. Lists several versions during an upgrade.}
                revision: {type: string, description: "Most recent commit that changed the Prometheus manifest."}
                since: {type: string, format: date-time, description: Time at which the current phase began.}
                currentStep: {type: string, description: Step that the operator is running or waiting for.}
                progress: {type: string, description: "Progress of the current change, such as step 2 of 5."}
                lastIncident:
                  type: object
                  description: Most recent loss of a replica. The field remains set after the replica recovers.
                  properties:
                    member: {type: string}
                    lost: {type: string, format: date-time}
                    because: {type: string}
                    ended: {type: string, format: date-time}
                    outcome: {type: string}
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
                      since: {type: string, format: date-time, description: "Time at which the replica's health last changed."}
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
