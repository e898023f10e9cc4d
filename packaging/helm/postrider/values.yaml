# See docs/operate/kubernetes.md.

# The content of postrider.toml, without the store. Every process reads it.
config: ""

# What every pod gets. The relay, the migration, and each worker and receiver can set any of these
# keys for itself: maps are merged, and other values are replaced.
defaults:
  image:
    repository: postrider
    tag: ""  # The default is the chart's version.
    pullPolicy: IfNotPresent
  imagePullSecrets: []
  # An existing Secret. Its keys become files in /run/secrets/postrider, and the key `store-url` has
  # the URL of the database.
  secret: postrider
  replicas: 2
  # It must be longer than relay.drain_timeout, and than worker.grace plus worker.hard_grace.
  terminationGracePeriodSeconds: 60
  resources:
    requests: {cpu: 100m, memory: 128Mi}
    limits: {memory: 1Gi}
  env: []
  envFrom: []
  volumes: []
  volumeMounts: []
  serviceAccountName: ""
  podAnnotations: {}
  podLabels: {}
  nodeSelector: {}
  tolerations: []
  affinity: {}
  podSecurityContext:
    runAsNonRoot: true
    runAsUser: 10001
    runAsGroup: 10001
    fsGroup: 10001  # The files of the Secret are readable by this group only.
    seccompProfile: {type: RuntimeDefault}
  securityContext:
    readOnlyRootFilesystem: true
    allowPrivilegeEscalation: false
    capabilities: {drop: [ALL]}

metrics:
  port: 7679
  # Every pod of the cluster may read the metrics. To prevent that, set this to false and give
  # admin.tokens in the configuration.
  anonymous: true

# It runs before each installation and upgrade, which go on only if it succeeds.
migration:
  enabled: true
  args: []  # For example ["--grants"].

relay:
  enabled: true

# Each entry is a Deployment. `args` follow `postrider worker`; `command` instead starts an
# application that uses a client.
#
#   workers:
#     mail:
#       args: [--queue, mail, --http, "http://mailer/jobs"]
#     shop:
#       image: {repository: shop, tag: "1.4"}
#       command: [python, worker.py]
workers: {}

# The same for `postrider receive`. With `webhookPort`, it listens for webhooks behind a Service.
receivers: {}
