# The server's configuration. Replace every name that ends in `.example`. A key in a comment is
# optional, and shows its default where it has one. The whole reference is in
# /usr/share/doc/bronzeward/reference/configuration.md
#
# No secret stands here. ${CREDENTIALS_DIRECTORY}/NAME is /etc/bronzeward/secrets/NAME, as the unit
# hands it to the server.

listen: 127.0.0.1:8080                  # the API and the pages in plain HTTP; end TLS in front of it

web:                                    # the pages; without this block there are none
  address: https://bronzeward.example   # where people reach the server
  clientId: bronzeward-web              # the pages' client at the identity provider
  # clientSecretFile: ${CREDENTIALS_DIRECTORY}/web  # for a confidential client; add a LoadCredential=
  # notice: Production                  # a line on each page

database:                               # PostgreSQL
  dsn: postgres://bronzeward@db.example/bronzeward  # without a password; may name several hosts
  # The role's password.
  passwordFile: ${CREDENTIALS_DIRECTORY}/database
  # connections: 16                     # at most, for this server
  # maxLifetime: 30m                    # how old a connection may become
  tls:                                  # how the connection is protected
    mode: verify-full                   # or verify-ca, require, prefer, disable
    # caFile: database-ca.pem           # in place of the system's authorities
    # certFile: database-client.pem     # for a database that asks for a certificate
    # keyFile: ${CREDENTIALS_DIRECTORY}/database-key  # its key

auth:                                   # who may do what
  oidc:                                 # the identity provider
    issuer: https://idp.example/realms/ops  # as it stands in access tokens
    audience: bronzeward                # whom a token must be for; or a list
    groupsClaim: groups                 # the claim with a person's groups, or the way to it
    # displayClaim: name                # the claim that names a person
    # discoveryURL: https://idp.example/.well-known/openid-configuration  # if not below the issuer
    # maxTokenLifetime: 90m             # tokens that live longer are refused
    # refuseIDTokens: false             # true refuses tokens with nonce or at_hash
    # caFile: idp-ca.pem                # trusted beside the public authorities
    # systemAuthorities: false          # true trusts those of this host too
    # plainHTTPHosts: []                # hosts that may be called without TLS
  signIn:                               # what `bronzectl login` and the pages ask the provider for
    cliClientId: bronzectl              # a public client with the device flow
    # scopes: [openid, profile, offline_access]  # of each sign-in
    # parameters: {}                    # further ones, such as audience
    # address: https://bronzeward.example  # where people reach a server without pages
  roles:                                # the groups that give each role
    viewer: [bw-viewers]                # reads
    author: [bw-authors]                # records machines, imports, edits drafts
    publisher: [bw-publishers]          # publishes and plans
    approver: [bw-approvers]            # approves
    recovery-admin: [bw-recovery]       # settles lost requests, recovers after a restore
  # deniedSubjects: []                  # locked out: {iss, sub}, or {identity, name} for automation

provider:                               # OpenBao
  address: https://openbao.example:8200 # or a list of nodes
  # caFile: openbao-ca.pem              # the authority of its certificate
  # plainHTTPHosts: []                  # hosts that may be called without TLS
  # namespace: ops                      # if the mounts are in one
  # mounts: {kv: secret, transit: transit}  # where the two engines are
  # Four different Transit keys.
  keys: {baseline: bw-baseline, staging: bw-staging, digest: bw-digest, artifact: bw-artifact}
  # A token for each policy of /usr/share/bronzeward/openbao/policies.
  ingestionTokenFile: ${CREDENTIALS_DIRECTORY}/ingestion
  compilerTokenFile: ${CREDENTIALS_DIRECTORY}/compiler
  executorTokenFile: ${CREDENTIALS_DIRECTORY}/executor
  metadataTokenFile: ${CREDENTIALS_DIRECTORY}/metadata
  # reportTokenFile: ${CREDENTIALS_DIRECTORY}/report  # for `bronzeward orphans`
  # tokenFileModes: any                 # do not look at owner and mode of these files
  # auth:                               # logins in place of the token files
  #   method: approle                   # or kubernetes
  #   mount: approle                    # below auth/
  #   roles: {ingestion: ID, compiler: ID, executor: ID, metadata: ID, report: ID}  # ids or names
  #   secretIdFiles: {ingestion: FILE, compiler: FILE, executor: FILE, metadata: FILE, report: FILE}  # AppRole
  #   tokenFile: FILE                   # Kubernetes: the service account's token

renderer:                               # Talos's own library, in confined processes
  programs:                             # one for each Talos minor that your machines run
    v1.12: /usr/lib/bronzeward/renderer-worker-v1.12
    v1.13: /usr/lib/bronzeward/renderer-worker
    v1.14: /usr/lib/bronzeward/renderer-worker-v1.14
  # worker: FILE                        # one program of whatever minor it is
  # workers: 2                          # processes of each
  # deadline: 30s                       # for one request
  # memory: 512MiB                      # a process that takes more is ended
  # confinement: required               # or best-effort, where the kernel lacks Landlock or seccomp

ingestion:                              # imports
  instance: a                           # this server's name in records
  # heartbeat: 5s                       # how often it says that it still works on one
  # lease: 15s                          # how long that counts
  # absoluteExpiry: 10m                 # when an import is given up, its review included
  # sweep: 15s                          # how often expired ones are looked for

execution:                              # sending approved changes, and reading machines
  instance: a                           # this server's name in records
  maxTransportDeadline: 2m              # the longest that a request may be under way; never lower it
  # settleFloor: 30s                    # the further wait before a lost request can be settled
  # lease: 30s                          # after this, another server takes over from a silent one
  # recoveryInterval: 15s               # how often held machines are read
  # driftInterval: 5m                   # how often every machine is read
  # driftAlertDelay: 2m                 # how long somebody else's change stands before it alerts
  # planDefaults:                       # for plans that name no limits
  #   expiresIn: 24h                    # how long a plan can be approved and started
  #   maxObservationAge: 5m             # how old the last reading may be at sending
  #   checkValidity: 5m                 # how old the check of the configuration may be then
  #   transportDeadline: 1m             # for the machine's answer
  #   verificationDeadline: 10m         # until the change must have been seen
  #   maxAttempts: 3                    # requests to one machine

# observed:                             # what outside systems report
#   ceiling: approval                   # or observe; auto lets modules run commands without a person
#   confirmations: 1                    # reads that must show a difference before its decision opens
#   automaticOncePer: 24h               # a further automatic run on one thing asks a person; off unless set
#   worker: FILE                        # the evaluator of normalisers, if not the newest renderer
#   interval: 10s                       # how often decisions are looked at

# apps:                                 # programs with a database, kept on one host each
#   control:
#     endpoint: https://objects.example
#     bucket: bronzeward                # versioned
#     credentials: FILE                 # with aws_access_key_id and aws_secret_access_key
#     signingRegion: us-east-1
#     caFile: FILE                      # the store's authorities, if not the public ones
#     plainHttp: false
#   recipient: age1...                  # the public half of the hosts' key
#   powerCheck: FILE                    # a program that prints off for a machine that is off for good
#   powerAutomatic: false               # ask it about silent hosts without a person
#   signedFor: 60s                      # from here on: the same on all agents
#   requestMost: 120s
#   clocks: 5s
#   window: 120s                        # how long a move may serve nobody
#   opening: 5s
#   readyWithin: 30s
#   settle: 20s
#   stopGrace: 10s
#   restartWait: 1s
#   sync: 1s
#   folderInterval: 60s
#   poll: 1s
#   rest: 5s
#   freshFor: 10m
#   unreadyWarning: 1h
#   unreadyAbort: 6h
#   wayBackMost: 15m
#   fullFileInterval: 24h
#   patrolInterval: 24h
#   asideFor: 168h

# operations:                           # probes and metrics, without a credential
#   listen: 127.0.0.1:9464              # keep it off public networks
#   interval: 15s                       # how long counts and answers of peers are kept
#   drain: 0s                           # how long requests are still taken after SIGTERM; the unit allows 15s

# log: {format: json}                   # or text
