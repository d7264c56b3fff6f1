{{- $fullname := include "flowcut.fullname" . -}}
{{- with .Values.monitoring.podMonitor }}
{{- if .enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $fullname }}
  labels:
    {{- include "flowcut.labels" $ | nindent 4 }}
    {{- with .labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- include "flowcut.annotations" $ }}
spec:
  selector:
    matchLabels:
      {{- include "flowcut.selectorLabels" $ | nindent 6 }}
      app.kubernetes.io/component: worker
  podMetricsEndpoints:
    - port: metrics
      path: /metrics
      interval: {{ .interval }}
      relabelings:
        - sourceLabels: [__meta_kubernetes_pod_label_flowcut_io_pool]
          targetLabel: pool
{{- end }}
{{- end }}
{{- with .Values.monitoring.serviceMonitor }}
{{- if .enabled }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $fullname }}-metrics
  labels:
    {{- include "flowcut.labels" $ | nindent 4 }}
    app.kubernetes.io/component: metrics
  {{- include "flowcut.annotations" $ }}
spec:
  clusterIP: None
  # Also scrape workers that are not ready, since they need attention.
  publishNotReadyAddresses: true
  selector:
    {{- include "flowcut.selectorLabels" $ | nindent 4 }}
    app.kubernetes.io/component: worker
  ports:
    - name: metrics
      port: {{ include "flowcut.metricsPort" $ }}
      targetPort: metrics
      protocol: TCP
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $fullname }}
  labels:
    {{- include "flowcut.labels" $ | nindent 4 }}
    {{- with .labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- include "flowcut.annotations" $ }}
spec:
  selector:
    matchLabels:
      {{- include "flowcut.selectorLabels" $ | nindent 6 }}
      app.kubernetes.io/component: metrics
  endpoints:
    - port: metrics
      path: /metrics
      interval: {{ .interval }}
      relabelings:
        - sourceLabels: [__meta_kubernetes_pod_label_flowcut_io_pool]
          targetLabel: pool
{{- end }}
{{- end }}
