{{- if .Values.metrics.podMonitor.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "paxtor.name" . | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- merge dict (.Values.metrics.podMonitor.labels | default dict) (include "paxtor.labels" . | fromYaml) | toYaml | nindent 4 }}
spec:
  selector:
    matchLabels:
      {{- include "paxtor.selector" . | nindent 6 }}
  podMetricsEndpoints:
    - port: metrics
      path: /metrics
      interval: {{ .Values.metrics.podMonitor.interval }}
{{- end }}
{{- if .Values.metrics.prometheusRule.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "paxtor.name" . | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- merge dict (.Values.metrics.prometheusRule.labels | default dict) (include "paxtor.labels" . | fromYaml) | toYaml | nindent 4 }}
spec:
  {{- .Files.Get "files/alerts.yaml" | required "The chart lacks files/alerts.yaml." | nindent 2 }}
{{- end }}
