{{/* These templates take a dict of `root`, `name` and `own`, the values of one component. */}}

{{- define "postrider.name" -}}
{{- $name := printf "%s-%s" .root.Release.Name .name -}}
{{- if gt (len $name) 63 -}}
{{- fail (printf "The name %s is longer than 63 characters. Shorten the release's or the component's name." $name) -}}
{{- end -}}
{{- $name -}}
{{- end -}}

{{- define "postrider.selector" -}}
app.kubernetes.io/name: postrider
app.kubernetes.io/instance: {{ .root.Release.Name | quote }}
app.kubernetes.io/component: {{ .name | quote }}
{{- end -}}

{{- define "postrider.metadata" -}}
name: {{ include "postrider.name" . | quote }}
labels:
  {{- include "postrider.selector" . | nindent 2 }}
  app.kubernetes.io/version: {{ .root.Chart.AppVersion | quote }}
  app.kubernetes.io/managed-by: {{ .root.Release.Service }}
{{- end -}}

{{/* The component's values over the defaults. Another image does not inherit the default's digest. */}}
{{- define "postrider.values" -}}
{{- $defaults := deepCopy .root.Values.defaults -}}
{{- if or (dig "image" "repository" "" .own) (dig "image" "tag" "" .own) -}}
{{- $_ := unset $defaults.image "digest" -}}
{{- end -}}
{{- mustMergeOverwrite $defaults (deepCopy .own) | toJson -}}
{{- end -}}

{{/* The address on which a pod listens, without its port. It takes the root. */}}
{{- define "postrider.address" -}}
{{- ternary "[::]" "0.0.0.0" .Values.ipv6 -}}
{{- end -}}

{{/*
The spec of a pod. It also takes `args`, which the program gets unless the component has a command,
`config`, the name of a ConfigMap, and for a daemon `settings`, the variables that name its address
for metrics and its name.
*/}}
{{- define "postrider.pod" -}}
{{- $values := include "postrider.values" . | fromJson -}}
{{- $address := include "postrider.address" .root -}}
{{- $image := printf "%s:%s" $values.image.repository ($values.image.tag | default .root.Chart.AppVersion) -}}
enableServiceLinks: false  # Their POSTRIDER_ variables would be taken for settings.
automountServiceAccountToken: false
terminationGracePeriodSeconds: {{ int $values.terminationGracePeriodSeconds }}
securityContext: {{ toJson $values.podSecurityContext }}
{{- range $key := list "imagePullSecrets" "serviceAccountName" "priorityClassName" "nodeSelector" "tolerations" "affinity" }}
{{- with get $values $key }}
{{ $key }}: {{ toJson . }}
{{- end }}
{{- end }}
{{- if or $values.sidecars $values.initContainers }}
# A sidecar of this kind starts before the program and stops after it, and lets a job complete.
initContainers:
  {{- range $values.sidecars }}
  - {{ mergeOverwrite (dict "restartPolicy" "Always" "securityContext" (deepCopy $values.securityContext)) . | toJson }}
  {{- end }}
  {{- range $values.initContainers }}
  - {{ mergeOverwrite (dict "securityContext" (deepCopy $values.securityContext)) . | toJson }}
  {{- end }}
{{- end }}
containers:
  - name: postrider
    image: {{ list $image $values.image.digest | compact | join "@" | quote }}
    imagePullPolicy: {{ $values.image.pullPolicy }}
    {{- if $values.command }}
    command: {{ toJson $values.command }}
    args: {{ toJson ($values.args | default list) }}
    {{- else }}
    command: [postrider]
    args: {{ toJson (concat .args ($values.args | default list)) }}
    {{- end }}
    env:
      - {name: POSTRIDER_CONFIG, value: /etc/postrider/postrider.toml}
      - {name: POSTRIDER_STORE, value: "${file:/run/secrets/postrider/store-url}"}
      {{- with .settings }}
      - {name: {{ .listen }}, value: "{{ $address }}:{{ int $.root.Values.metrics.port }}"}
      - {name: POSTRIDER_METRICS_ANONYMOUS, value: "{{ $.root.Values.metrics.anonymous }}"}
      - {name: {{ .name }}, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
      {{- end }}
      {{- with $values.webhookPort }}
      - {name: POSTRIDER_RECEIVE_LISTEN, value: "{{ $address }}:{{ int . }}"}
      {{- end }}
      {{- if $values.tlsSecret }}
      - {name: POSTRIDER_ADMIN_LISTEN, value: "{{ $address }}:{{ int $values.port }}"}
      - {name: POSTRIDER_ADMIN_CERTIFICATE_FILE, value: /run/secrets/tls/tls.crt}
      - {name: POSTRIDER_ADMIN_KEY_FILE, value: /run/secrets/tls/tls.key}
      {{- $service := include "postrider.name" . }}
      {{- $hosts := list $service (printf "%s.%s" $service .root.Release.Namespace) (printf "%s.%s.svc" $service .root.Release.Namespace) }}
      - {name: POSTRIDER_ADMIN_HOSTS, value: {{ concat $hosts $values.hosts | join ", " | quote }}}
      {{- end }}
      {{- range $values.env }}
      - {{ toJson . }}
      {{- end }}
    {{- with $values.envFrom }}
    envFrom: {{ toJson . }}
    {{- end }}
    {{- if .settings }}
    ports:
      - {name: metrics, containerPort: {{ int .root.Values.metrics.port }}}
      {{- with $values.webhookPort }}
      - {name: webhooks, containerPort: {{ int . }}}
      {{- end }}
      {{- if $values.tlsSecret }}
      - {name: https, containerPort: {{ int $values.port }}}
      {{- end }}
    startupProbe: {httpGet: {path: /healthz, port: metrics}, periodSeconds: 2, failureThreshold: 60}
    livenessProbe: {httpGet: {path: /healthz, port: metrics}, timeoutSeconds: 5}
    {{- /* The dashboard stays reachable while the database is down. */}}
    readinessProbe: {httpGet: {path: {{ if $values.tlsSecret }}/healthz{{ else }}/readyz{{ end }}, port: metrics}, timeoutSeconds: 5}
    {{- end }}
    resources: {{ toJson $values.resources }}
    securityContext: {{ toJson $values.securityContext }}
    # A mount with subPath would not follow a Secret that is rotated.
    volumeMounts:
      - {name: config, mountPath: /etc/postrider, readOnly: true}
      - {name: secret, mountPath: /run/secrets/postrider, readOnly: true}
      - {name: tmp, mountPath: /tmp}
      {{- if $values.tlsSecret }}
      - {name: tls, mountPath: /run/secrets/tls, readOnly: true}
      {{- end }}
      {{- range $values.volumeMounts }}
      - {{ toJson . }}
      {{- end }}
volumes:
  - {name: config, configMap: {name: {{ quote .config }}}}
  - {name: secret, secret: {secretName: {{ quote $values.secret }}, defaultMode: 288}}  # 0440
  - {name: tmp, emptyDir: {}}
  {{- with $values.tlsSecret }}
  - {name: tls, secret: {secretName: {{ quote . }}, defaultMode: 288}}
  {{- end }}
  {{- range $values.volumes }}
  - {{ toJson . }}
  {{- end }}
{{- end -}}
