apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "postrider.metadata" (dict "root" . "name" "config") | nindent 2 }}
data:
  postrider.toml: {{ toJson .Values.config }}

{{- if .Values.relay.enabled }}
{{- $settings := dict "listen" "POSTRIDER_METRICS_LISTEN" "name" "POSTRIDER_RELAY_NAME" }}
{{ include "postrider.daemon" (dict "root" . "name" "relay" "own" .Values.relay "args" (list "relay" "--loop") "settings" $settings) }}
{{- end }}

{{- if .Values.dashboard.enabled }}
{{- $_ := required "The dashboard's Service needs TLS. Set dashboard.tlsSecret to a Secret with tls.crt and tls.key." .Values.dashboard.tlsSecret }}
{{- $settings := dict "listen" "POSTRIDER_METRICS_LISTEN" "name" "POSTRIDER_RELAY_NAME" }}
{{ include "postrider.daemon" (dict "root" . "name" "dashboard" "own" .Values.dashboard "args" (list "serve") "settings" $settings) }}
{{- end }}

{{- $settings := dict "listen" "POSTRIDER_METRICS_WORKER_LISTEN" "name" "POSTRIDER_WORKER_NAME" }}
{{- range $name, $own := .Values.workers }}
{{ include "postrider.daemon" (dict "root" $ "name" (print "worker-" $name) "own" $own "args" (list "worker") "settings" $settings) }}
{{- end }}
{{- range $name, $own := .Values.receivers }}
{{ include "postrider.daemon" (dict "root" $ "name" (print "receiver-" $name) "own" $own "args" (list "receive") "settings" $settings) }}
{{- end }}
