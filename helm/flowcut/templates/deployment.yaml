{{- $fullname := include "flowcut.fullname" . -}}
{{- range $name, $pool := include "flowcut.pools" . | fromYaml }}
{{- if include "flowcut.lasting" $pool }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $fullname }}-{{ $name }}
  labels:
    {{- include "flowcut.labels" $ | nindent 4 }}
    app.kubernetes.io/component: worker
    flowcut.io/pool: {{ $name }}
  {{- include "flowcut.annotations" $ }}
spec:
  {{- if eq $pool.autoscaling.type "none" }}
  replicas: {{ $pool.replicas }}
  {{- else if eq $pool.autoscaling.type "keda" }}
  replicas: {{ $pool.autoscaling.minReplicas }}
  {{- end }}
  revisionHistoryLimit: 5
  # Models that are added at the start may be large.
  progressDeadlineSeconds: 1800
  selector:
    matchLabels:
      {{- include "flowcut.selectorLabels" $ | nindent 6 }}
      flowcut.io/pool: {{ $name }}
  strategy:
    {{- /* A rolling update of one worker would wait for room for a second one, which a small cluster never has. */}}
    {{- $single := eq (int (get (dict "none" $pool.replicas "keda" $pool.autoscaling.minReplicas) $pool.autoscaling.type)) 1 }}
    {{- $untouched := eq (printf "%v %v" $pool.strategy.maxSurge $pool.strategy.maxUnavailable) "25% 25%" }}
    {{- $type := $pool.strategy.type | default (ternary "Recreate" "RollingUpdate" (and $single $untouched)) }}
    type: {{ $type }}
    {{- if eq $type "RollingUpdate" }}
    rollingUpdate:
      maxSurge: {{ $pool.strategy.maxSurge }}
      maxUnavailable: {{ $pool.strategy.maxUnavailable }}
    {{- end }}
  template:
    {{- include "flowcut.workerPod" (dict "root" $ "name" $name "pool" $pool "elastic" false) | nindent 4 }}
{{- end }}
{{- end }}
