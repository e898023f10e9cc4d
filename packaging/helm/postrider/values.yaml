# See docs/operate/kubernetes.md.

# The content of postrider.toml, without the store. Every process reads it.
config: ""

# Pods listen on IPv6 as well as IPv4. Set it in a cluster whose pods have IPv6 addresses.
ipv6: false

# What every pod gets. Each component can set any of these keys for itself: maps are merged, and
# other values are replaced.
defaults:
  image:
    repository: postrider
    tag: ""  # The default is the chart's version.
    digest: ""  # For example sha256:…. It takes precedence over the tag.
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
  # Containers that run for as long as the program does, such as a database proxy.
  sidecars: []
  # They run to their end after the sidecars have started, and before the program starts.
  initContainers: []
  serviceAccountName: ""
  priorityClassName: ""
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
  # For the Prometheus Operator.
  podMonitor:
    enabled: false
    labels: {}
    endpoint: {}  # Further fields of the endpoint, such as interval or authorization.

# It runs before each installation and upgrade, which go on only if it succeeds. With `image` and
# `command`, your application migrates instead, and can then register its subscribers.
migration:
  enabled: true
  args: []  # For example ["--grants"].

relay:
  enabled: true

# `postrider serve` behind a Service. The configuration must have admin.tokens.
dashboard:
  enabled: false
  tlsSecret: ""  # An existing Secret with tls.crt and tls.key.
  hosts: []  # The names by which users reach it, besides the Service's own. They replace admin.hosts.
  port: 7678
  replicas: 1
  service:
    type: ClusterIP
    annotations: {}

# Each entry is a Deployment. `args` follow `postrider worker`; `command` instead starts an
# application that uses a client. With `autoscaled: true`, the chart sets no number of replicas.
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
