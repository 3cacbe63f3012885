image:
  # Required: where you pushed the image.
  repository: ""
  # The chart's version, if empty.
  tag: ""
  digest: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

replicas: 2

# Required: a Secret with the key `database` (the password) and, unless config.provider.auth is set,
# the OpenBao tokens `ingestion`, `compiler`, `executor` and `metadata`. Each of its keys is a file in
# /run/bronzeward/secrets. No value of this chart takes a secret.
existingSecret: ""

# A ConfigMap of certificates, which become files in /run/bronzeward/authorities. Name them in the
# `caFile` keys below. The database needs one: the image has no authorities of a system.
authoritiesConfigMap: ""

# The server's configuration. The chart adds listeners, renderers and the files of the Secret.
config:
  database:
    # Required, without a password: postgres://bronzeward@db.example/bronzeward
    dsn: ""
    tls: {mode: verify-full}
  auth:
    oidc:
      # Required.
      issuer: ""
      audience: bronzeward
      groupsClaim: groups
    roles:
      viewer: [bw-viewers]
      author: [bw-authors]
      publisher: [bw-publishers]
      approver: [bw-approvers]
      recovery-admin: [bw-recovery]
    signIn: {cliClientId: bronzectl}
  # The pages are served once you say where people reach them.
  # web: {address: https://bronzeward.example, clientId: bronzeward-web}
  provider:
    # Required: https://openbao.example:8200
    address: ""
    keys: {baseline: bw-baseline, staging: bw-staging, digest: bw-digest, artifact: bw-artifact}
  execution:
    maxTransportDeadline: 2m
  operations:
    # A Service goes on sending for a moment after a pod was asked to stop.
    drain: 5s

recovery:
  # The start after a restored backup: one replica at most, with --recovery-start.
  start: false

listen:
  # "[::]" for IPv6.
  address: 0.0.0.0
  api: 8080
  operations: 9464

# Each list has peers of a NetworkPolicy: ipBlock, namespaceSelector, podSelector.
networkPolicy:
  enabled: true
  # Who may call the API and the pages. Empty: everybody.
  clients: []
  # Who may read metrics. Empty: nobody.
  monitoring: []
  # Whom the server may call, beside DNS. An empty `to` is every address. You can add further names.
  peers:
    database: {port: 5432, to: []}
    openbao: {port: 8200, to: []}
    identityProvider: {port: 443, to: []}
    talos: {port: 50000, to: []}

resources:
  requests: {cpu: 100m, memory: 512Mi}
podAnnotations: {}
nodeSelector: {}
tolerations: []
affinity: {}
