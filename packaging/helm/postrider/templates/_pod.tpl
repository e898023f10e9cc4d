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

{{/* The component's values over the defaults. */}}
{{- define "postrider.values" -}}
{{- mustMergeOverwrite (deepCopy .root.Values.defaults) (deepCopy .own) | toJson -}}
{{- end -}}

{{/*
The spec of a pod. It also takes `args`, which the program gets unless the component has a command,
`config`, the name of a ConfigMap, and for a daemon `settings`, the variables that name its address
for metrics and its name.
*/}}
{{- define "postrider.pod" -}}
{{- $values := include "postrider.values" . | fromJson -}}
enableServiceLinks: false  # Their POSTRIDER_ variables would be taken for settings.
automountServiceAccountToken: false
terminationGracePeriodSeconds: {{ int $values.terminationGracePeriodSeconds }}
securityContext: {{ toJson $values.podSecurityContext }}
{{- range $key := list "imagePullSecrets" "serviceAccountName" "nodeSelector" "tolerations" "affinity" }}
{{- with get $values $key }}
{{ $key }}: {{ toJson . }}
{{- end }}
{{- end }}
containers:
  - name: postrider
    image: {{ printf "%s:%s" $values.image.repository ($values.image.tag | default .root.Chart.AppVersion) | quote }}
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
      - {name: {{ .listen }}, value: "0.0.0.0:{{ int $.root.Values.metrics.port }}"}
      - {name: POSTRIDER_METRICS_ANONYMOUS, value: "{{ $.root.Values.metrics.anonymous }}"}
      - {name: {{ .name }}, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
      {{- end }}
      {{- with $values.webhookPort }}
      - {name: POSTRIDER_RECEIVE_LISTEN, value: "0.0.0.0:{{ int . }}"}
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
    startupProbe: {httpGet: {path: /healthz, port: metrics}, periodSeconds: 2, failureThreshold: 60}
    livenessProbe: {httpGet: {path: /healthz, port: metrics}, timeoutSeconds: 5}
    readinessProbe: {httpGet: {path: /readyz, port: metrics}, timeoutSeconds: 5}
    {{- end }}
    resources: {{ toJson $values.resources }}
    securityContext: {{ toJson $values.securityContext }}
    # A mount with subPath would not follow a Secret that is rotated.
    volumeMounts:
      - {name: config, mountPath: /etc/postrider, readOnly: true}
      - {name: secret, mountPath: /run/secrets/postrider, readOnly: true}
      - {name: tmp, mountPath: /tmp}
      {{- range $values.volumeMounts }}
      - {{ toJson . }}
      {{- end }}
volumes:
  - {name: config, configMap: {name: {{ quote .config }}}}
  - {name: secret, secret: {secretName: {{ quote $values.secret }}, defaultMode: 288}}  # 0440
  - {name: tmp, emptyDir: {}}
  {{- range $values.volumes }}
  - {{ toJson . }}
  {{- end }}
{{- end -}}
