# The application only counts in a loop, so it needs nothing but a shell and valkey-cli.
image: docker.io/valkey/valkey:9.1.0

# Switches the application to TLS while valkey.tls.client.mode is Allowed. With Required, it always uses TLS.
useTls: false

# docs/reference/valkey.md describes these fields.
valkey:
  size: 3
  version: 9.1.0
  storage:
    size: 1Gi
  resources:
    limits: {memory: 256Mi}
  config:
    maxmemory-policy: noeviction
  # By default, helm uninstall stops the members and keeps their data. With Retain, or by default under Flux and Argo CD,
  # the members keep running.
  deletionPolicy: ""
  # If a change needs an approval, the plan and the status show its digest. Pass it with --set-string valkey.approve=DIGEST.
  approve: ""
