{{/* The objects of one long-running component. It takes what "postrider.pod" takes, but `config`. */}}
{{- define "postrider.daemon" -}}
{{- $values := include "postrider.values" . | fromJson -}}
{{- $config := include "postrider.name" (dict "root" .root "name" "config") -}}
{{- $annotations := dict
      "checksum/config" (sha256sum .root.Values.config)
      "prometheus.io/scrape" "true"
      "prometheus.io/port" (toString (int .root.Values.metrics.port)) }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "postrider.metadata" . | nindent 2 }}
spec:
  {{- if not .own.autoscaled }}
  replicas: {{ int $values.replicas }}
  {{- end }}
  # An old pod stops only when its successor is ready.
  strategy:
    rollingUpdate: {maxUnavailable: 0, maxSurge: 1}
  selector:
    matchLabels:
      {{- include "postrider.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{ mergeOverwrite $values.podLabels (include "postrider.selector" . | fromYaml) | toJson }}
      annotations: {{ mergeOverwrite $annotations $values.podAnnotations | toJson }}
    spec:
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              {{- include "postrider.selector" . | nindent 14 }}
      {{- include "postrider.pod" (set . "config" $config) | nindent 6 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "postrider.metadata" . | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "postrider.selector" . | nindent 6 }}
{{- if or $values.webhookPort $values.tlsSecret }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "postrider.metadata" . | nindent 2 }}
  annotations: {{ dig "service" "annotations" dict $values | toJson }}
spec:
  type: {{ dig "service" "type" "ClusterIP" $values }}
  {{- if .root.Values.ipv6 }}
  ipFamilyPolicy: PreferDualStack
  {{- end }}
  selector:
    {{- include "postrider.selector" . | nindent 4 }}
  ports:
    {{- if $values.webhookPort }}
    - {name: webhooks, port: {{ int $values.webhookPort }}, targetPort: webhooks}
    {{- else }}
    - {name: https, port: {{ int $values.port }}, targetPort: https, appProtocol: https}
    {{- end }}
{{- end }}
{{- end -}}
