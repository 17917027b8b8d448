# Shows each cluster that a repository defines as an object of Kubernetes: kubectl get etcdclusters. Git stays where clusters are defined: the operator
# writes these objects and decides nothing from them, and changing one changes no cluster. Nothing that holds or serves data belongs to one, so deleting the
# definition deletes these objects and nothing else. Without it, everything else works as ever.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: etcdclusters.gitops-operator.dev
spec:
  group: gitops-operator.dev
  scope: Namespaced
  names:
    kind: EtcdCluster
    listKind: EtcdClusterList
    plural: etcdclusters
    singular: etcdcluster
    shortNames: [etcd]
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
            spec:
              type: object
              description: What git says of the cluster, with the defaults of what it leaves out.
              # From src/Domains/Etcd/Spec/fields.txt, written by a test; see CONTRIBUTING.md.
              required: [size, version, storage]
              properties:
                size: {type: integer, minimum: 1, maximum: 7, description: "Voting members. Odd numbers tolerate more failures for their cost."}
                version: {type: string, description: "A release of etcd, such as 3.6.17. Upgrades go one minor version at a time."}
                image:
                  type: object
                  description: "Where members' image comes from, if not from etcd's own registry."
                  properties:
                    repository: {type: string, description: "Registry and path, without tag. Default: gcr.io/etcd-development/etcd."}
                    tag: {x-kubernetes-int-or-string: true, description: "Where images are not tagged as etcd's own. If it names a version, that of spec.version. Default: v and spec.version."}
                    digest: {type: string, description: "Such as sha256:…, where a policy asks for images to be pinned. It is changed with spec.version."}
                    path: {type: string, description: "Folder of etcd, etcdctl and etcdutl in the image. Default: /usr/local/bin."}
                storage:
                  type: object
                  description: "Where each member keeps its data."
                  properties:
                    size: {x-kubernetes-int-or-string: true, description: "Of the claim that each member gets, such as 8Gi."}
                    storageClassName: {type: string, description: "Of the claims. Default: the cluster's default StorageClass."}
                    ephemeral: {type: boolean, description: "Members keep their data in their pods, and lose it with them. Excludes size. Default: false."}
                resources:
                  type: object
                  description: "Of etcd's container."
                  properties:
                    requests: {type: object, additionalProperties: {x-kubernetes-preserve-unknown-fields: true}, description: "Such as {cpu: 500m, memory: 512Mi}."}
                    limits: {type: object, additionalProperties: {x-kubernetes-preserve-unknown-fields: true}, description: "Such as {memory: 2Gi}."}
                options:
                  type: object
                  description: "etcd's settings."
                  properties:
                    quotaBackendBytes: {x-kubernetes-int-or-string: true, description: "Data that a member stores at most, as a number or a quantity such as 4Gi. Without it: 2Gi, and less on a volume that has no room for that."}
                    autoCompaction:
                      type: object
                      description: "When old values are dropped. Without it they are kept until the quota is reached."
                      properties:
                        mode: {type: string, enum: [periodic, revision], description: "By age, or by number of revisions."}
                        retention: {x-kubernetes-int-or-string: true, description: "What is kept: a duration such as 1h, or a number of revisions."}
                    snapshotCount: {type: integer, format: int64, minimum: 1, maximum: 1000000000, description: "Entries of the log between two snapshots of etcd's own. Default: 10000."}
                    heartbeatInterval: {type: integer, minimum: 1, maximum: 10000, description: "In milliseconds. Default: 100."}
                    electionTimeout: {type: integer, minimum: 5, maximum: 50000, description: "In milliseconds; at least five heartbeats. Default: 1000."}
                    extraFlags: {type: object, additionalProperties: {x-kubernetes-preserve-unknown-fields: true}, description: "Any other flag of etcd, without dashes, that the operator does not set itself."}
                nodeSelector: {type: object, additionalProperties: {type: string}, description: "As of pods."}
                affinity: {type: object, x-kubernetes-preserve-unknown-fields: true, description: "As of pods. Without podAntiAffinity members stay apart from each other where they can."}
                tolerations: {type: array, description: "As of pods.", items: {type: object, x-kubernetes-preserve-unknown-fields: true}}
                topologySpreadConstraints: {type: array, description: "As of pods.", items: {type: object, x-kubernetes-preserve-unknown-fields: true}}
                priorityClassName: {type: string, description: "As of pods."}
                imagePullSecrets: {type: array, description: "As of pods.", items: {type: object, properties: {name: {type: string}}}}
                podLabels: {type: object, additionalProperties: {type: string}, description: "Further labels of members' pods."}
                podAnnotations: {type: object, additionalProperties: {type: string}, description: "Further annotations of members' pods."}
                podTemplate:
                  type: object
                  description: "Any other field of a pod."
                  properties:
                    spec: {type: object, x-kubernetes-preserve-unknown-fields: true, description: "A part of a PodSpec, laid over members' pods as Kubernetes' strategic merge does. What the operator relies on is refused."}
                clientService:
                  type: object
                  description: "The Service NAME-client, to which clients connect."
                  properties:
                    type: {type: string, enum: [ClusterIP, NodePort, LoadBalancer], description: "How it can be reached. Default: ClusterIP."}
                    annotations: {type: object, additionalProperties: {type: string}, description: "Such as those by which a cloud makes a load balancer."}
                networkPolicy:
                  type: object
                  description: "Who may connect to members, where the operator makes NetworkPolicies."
                  properties:
                    clients: {type: array, items: {type: object, x-kubernetes-preserve-unknown-fields: true}, description: "Who may connect as a client, as the peers of a NetworkPolicy. Without it everybody may."}
                tls:
                  type: object
                  description: "How connections are encrypted, by certificates that the operator makes; {} asks for all that there is. Without it they are plain text."
                  properties:
                    peer:
                      type: object
                      description: "Connections between members."
                      properties:
                        mode: {type: string, enum: [Required, Allowed, Disabled], description: "Allowed: members have certificates, and are still reached in plain text. Default: Required."}
                    client:
                      type: object
                      description: "Connections of clients."
                      properties:
                        mode: {type: string, enum: [Required, Allowed, Disabled], description: "Allowed: both kinds of connections are taken, at one port. Default: Required."}
                    issuer:
                      type: object
                      description: "Who signs the certificates, where that is not an authority that the operator makes."
                      properties:
                        secret: {type: string, description: "Secret with tls.crt and tls.key of an authority that has signed itself, as cert-manager makes it with isCA: true."}
                    certificates:
                      type: object
                      description: "Certificates that somebody else makes, in Secrets with tls.crt, tls.key and ca.crt."
                      properties:
                        memberSecret: {type: string, description: "What members serve with, and connect to each other; one for all of them."}
                        clientSecret: {type: string, description: "What the operator connects with, and whoever mounts NAME-client-tls."}
                    duration: {type: string, description: "How long a certificate is valid, from 1h to 3650d; it is renewed after two thirds of that. Default: 90d."}
                    subjectAltNames: {type: array, items: {type: string}, description: "Names and addresses by which clients reach members from elsewhere, such as that of a load balancer."}
                    rotate: {x-kubernetes-int-or-string: true, description: "Another text than before, such as the day, has the operator make another authority and replace all certificates."}
                    overlap: {type: string, description: "How long clients may come with certificates of the authority before, from 0s to 3650d. Without it: as long as duration."}
                    clusterDomain: {type: string, description: "The domain that names in the cluster end in. Default: cluster.local."}
                auth:
                  type: object
                  description: "Who may read and write what, by etcd's own authentication; {} leaves access to the operator alone. Without it whoever connects may do everything."
                  properties:
                    users:
                      type: array
                      description: "Users, each with a name and its roles; root is a role that may do everything. NAME-user.USER is the Secret that each connects with, and NAME-client-tls that of the user client."
                      items:
                        type: object
                        required: [name]
                        properties:
                          name: {type: string, description: "Lower-case letters, digits and dashes."}
                          roles: {type: array, items: {type: string}, description: "Names of roles."}
                    roles:
                      type: array
                      description: "Roles, each with a name and its permissions."
                      items:
                        type: object
                        required: [name]
                        properties:
                          name: {type: string, description: "Lower-case letters, digits and dashes."}
                          permissions:
                            type: array
                            description: "For which keys, and for what."
                            items:
                              type: object
                              properties:
                                prefix: {type: string, description: "What the keys begin with; empty for all keys."}
                                key: {type: string, description: "One key; with rangeEnd, the first of several."}
                                rangeEnd: {type: string, description: "The first key after them."}
                                type: {type: string, enum: [ReadWrite, Read, Write], description: "Default: ReadWrite."}
                backup:
                  type: object
                  description: "Snapshots by a schedule, each verified, on the claim NAME-snapshots. Without it they are taken before another version, and when somebody asks."
                  properties:
                    schedule: {type: string, description: "Minute, hour, day, month and day of the week, as of a CronJob."}
                    timeZone: {type: string, description: "Whose clocks show that time, such as Europe/Berlin. Default: UTC."}
                    keep: {type: integer, minimum: 2, maximum: 30, description: "How many are kept. Default: 2."}
                    retain:
                      type: object
                      description: "What stays in the object store beside these: the newest of each of so many days, weeks and months."
                      properties:
                        daily: {type: integer, minimum: 0, maximum: 100, description: "Days. Default: 0."}
                        weekly: {type: integer, minimum: 0, maximum: 100, description: "Weeks, from Monday. Default: 0."}
                        monthly: {type: integer, minimum: 0, maximum: 100, description: "Months. Default: 0."}
                    s3:
                      type: object
                      description: "A bucket of an object store that speaks S3, where each snapshot is stored as well."
                      properties:
                        bucket: {type: string, description: "Its name. It has to be there."}
                        prefix: {type: string, description: "What the names of objects begin with."}
                        region: {type: string, description: "Where a store has several. Default: what the pod's surroundings say."}
                        endpoint: {type: string, description: "URL of a store that is not Amazon's."}
                        credentialsSecret: {type: string, description: "Secret in the namespace of the cluster with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. Without it: the pod's own identity."}
                        caBundle: {type: string, description: "Certificates in PEM of the authorities that the store's own is trusted by. Without them: those that everybody trusts."}
                maintenance:
                  type: object
                  description: "When members give back room that their data does not need any more: one after the other, each pausing for some seconds."
                  properties:
                    schedule: {type: string, description: "Minute, hour, day, month and day of the week, as of a CronJob."}
                    timeZone: {type: string, description: "Whose clocks show that time, such as Europe/Berlin. Default: UTC."}
                restore:
                  type: object
                  description: "The snapshot that the cluster begins with. Of a cluster that runs, it takes the place of all data once that is approved."
                  properties:
                    file: {type: string, description: "Name of the snapshot's file on the claim."}
                    endpoint: {type: string, description: "URL of an etcd to copy instead. What is written there afterwards is not in the copy."}
                    clientSecret: {type: string, description: "Secret with tls.crt, tls.key and ca.crt to connect to that etcd with. Without it: plain text."}
                    claim: {type: string, description: "The claim that it is on, in the namespace of the cluster. Default: the cluster's own, NAME-snapshots."}
                    s3:
                      type: object
                      description: "The bucket that it is in, where it is an object; the file is its whole name then."
                      properties:
                        bucket: {type: string, description: "Its name. It has to be there."}
                        prefix: {type: string, description: "What the names of objects begin with."}
                        region: {type: string, description: "Where a store has several. Default: what the pod's surroundings say."}
                        endpoint: {type: string, description: "URL of a store that is not Amazon's."}
                        credentialsSecret: {type: string, description: "Secret in the namespace of the cluster with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. Without it: the pod's own identity."}
                        caBundle: {type: string, description: "Certificates in PEM of the authorities that the store's own is trusted by. Without them: those that everybody trusts."}
                importFrom:
                  type: object
                  description: "A running etcd of anybody's that a new cluster takes over: its members join it, and then the others leave. It counts once."
                  properties:
                    endpoint: {type: string, description: "URL of a member, or of a Service in front of them."}
                    clientSecret: {type: string, description: "Secret with tls.crt, tls.key and ca.crt to connect to that etcd with. Without it: plain text."}
                grace: {type: string, description: "How long a member may be silent before it is replaced, from 10s to 24h. Without it: timing.grace of the operator's configuration."}
                suspend: {type: boolean, description: "The operator observes the cluster and changes nothing. Default: false."}
                hibernate: {type: boolean, description: "The members are stopped, after a snapshot, and come back with their volumes once this is false. Default: false."}
                mode: {type: string, enum: [correct, report], description: "Whether drift is reverted, or only reported. Without it: what the operator's configuration says of the repository."}
                rolloutPolicy: {type: string, enum: [OnChange, Always], description: "When members are restarted: for what git asks, or also where a new version of the operator renders the same differently. Default: OnChange."}
                deletionPolicy: {type: string, enum: [Retain, Delete], description: "Whether a tombstone in git deletes the cluster. Default: Retain."}
                deleteVolumes: {type: boolean, description: "Whether its volumes are deleted with it. Default: false."}
            status:
              type: object
              properties:
                observedGeneration: {type: integer, format: int64}
                phase:
                  type: string
                  description: "Converged, Progressing, Blocked, Refused, Suspended or Orphaned; Unmanaged where somebody has made the object by hand, from which no cluster is made."
                summary: {type: string, description: The state in a few words.}
                headline: {type: string, description: The name of summary until 0.1.}
                ready: {type: integer, description: Voting members that are healthy.}
                version: {type: string, description: What the members run; several while an upgrade is under way.}
                revision: {type: string, description: The last commit that changed the cluster's document.}
                since: {type: string, format: date-time, description: Since when the phase is what it is.}
                currentStep: {type: string, description: What is being done or waited for.}
                progress: {type: string, description: "How far the change is that is under way, such as step 2 of 5."}
                lastIncident:
                  type: object
                  description: The last member that was lost, also after it has recovered.
                  properties:
                    member: {type: string}
                    lost: {type: string, format: date-time}
                    because: {type: string}
                    ended: {type: string, format: date-time}
                    outcome: {type: string}
                lastBackup: {type: string, format: date-time, description: "When the newest snapshot was begun that a schedule asked for, and that is verified and kept."}
                blocked:
                  type: object
                  description: Why the desired state is not applied, and what to do.
                  properties:
                    rule: {type: string}
                    reason: {type: string}
                    remediation: {type: string}
                    since: {type: string, format: date-time}
                refusal:
                  type: object
                  description: The name of blocked until 0.1.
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
                      since: {type: string, format: date-time, description: "Since when it is healthy, or is not."}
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
