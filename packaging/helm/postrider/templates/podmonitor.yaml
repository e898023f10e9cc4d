{{- with .Values.metrics.podMonitor }}
{{- if .enabled }}
{{- $metadata := include "postrider.metadata" (dict "root" $ "name" "metrics") | fromYaml }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata: {{ mergeOverwrite $metadata (dict "labels" .labels) | toJson }}
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: postrider
      app.kubernetes.io/instance: {{ $.Release.Name | quote }}
  podMetricsEndpoints:
    - {{ mergeOverwrite (dict "port" "metrics") .endpoint | toJson }}
{{- end }}
{{- end }}
