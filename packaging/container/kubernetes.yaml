# Three relays, and the job that migrates their database. See docs/operate/install.md.
apiVersion: v1
kind: ConfigMap
metadata:
  name: postrider
data:
  postrider.toml: |
    store = "${STORE_URL}"

    [metrics]
    listen = "0.0.0.0:7679"
    anonymous = true  # every pod may scrape; to prevent that, set admin.tokens instead

    [[routes]]
    name = "all"
    events = ["*"]
    to = "${DESTINATION_URL}"
---
apiVersion: batch/v1
kind: Job
metadata:
  name: postrider-migrate
spec:
  ttlSecondsAfterFinished: 300
  template:
    spec:
      restartPolicy: OnFailure
      automountServiceAccountToken: false
      containers:
        - name: migrate
          image: postrider:0.2.0
          args: [migrate]
          envFrom:
            - secretRef: {name: postrider-owner}
          env:
            - {name: POSTRIDER_CONFIG, value: /etc/postrider/postrider.toml}
          volumeMounts:
            - {name: config, mountPath: /etc/postrider}
          securityContext:
            runAsNonRoot: true
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
            seccompProfile: {type: RuntimeDefault}
      volumes:
        - name: config
          configMap: {name: postrider}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: postrider-relay
spec:
  replicas: 3
  # A new relay exits until the job has migrated, so the old ones stay until then.
  strategy:
    rollingUpdate: {maxUnavailable: 0, maxSurge: 1}
  selector:
    matchLabels: {app.kubernetes.io/name: postrider-relay}
  template:
    metadata:
      labels: {app.kubernetes.io/name: postrider-relay}
      annotations: {prometheus.io/scrape: "true", prometheus.io/port: "7679"}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false  # their POSTRIDER_ variables would be taken for settings
      terminationGracePeriodSeconds: 60  # longer than relay.drain_timeout
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app.kubernetes.io/name: postrider-relay}
      containers:
        - name: relay
          image: postrider:0.2.0
          args: [relay, --loop]
          envFrom:
            - secretRef: {name: postrider}
          env:
            - {name: POSTRIDER_CONFIG, value: /etc/postrider/postrider.toml}
            - name: POSTRIDER_RELAY_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
          ports:
            - {name: metrics, containerPort: 7679}
          livenessProbe:
            httpGet: {path: /healthz, port: metrics}
          readinessProbe:
            httpGet: {path: /readyz, port: metrics}
          resources:
            requests: {cpu: 100m, memory: 128Mi}
            limits: {memory: 1Gi}
          volumeMounts:
            - {name: config, mountPath: /etc/postrider}
          securityContext:
            runAsNonRoot: true
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
            seccompProfile: {type: RuntimeDefault}
      volumes:
        - name: config
          configMap: {name: postrider}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: postrider-relay
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: postrider-relay}
