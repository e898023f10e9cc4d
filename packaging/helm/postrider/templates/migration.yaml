{{- if .Values.migration.enabled }}
{{- $job := dict "root" . "name" "migration" "own" .Values.migration "args" (list "migrate") }}
{{- $values := include "postrider.values" $job | fromJson }}
# A hook runs before the release's own objects exist, so it has a copy of the configuration.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "postrider.metadata" $job | nindent 2 }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-weight: "-1"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
data:
  postrider.toml: {{ toJson .Values.config }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "postrider.metadata" $job | nindent 2 }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    # A job that has failed stays, with its log, until the next attempt.
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 3
  template:
    metadata:
      labels: {{ mergeOverwrite $values.podLabels (include "postrider.selector" $job | fromYaml) | toJson }}
      annotations: {{ toJson $values.podAnnotations }}
    spec:
      restartPolicy: Never
      {{- include "postrider.pod" (set $job "config" (include "postrider.name" $job)) | nindent 6 }}
{{- end }}
