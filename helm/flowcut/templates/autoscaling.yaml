{{- $fullname := include "flowcut.fullname" . -}}
{{- $tls := .Values.temporal.tls -}}
{{- $apiKey := .Values.temporal.apiKey -}}
{{- $secured := or (and $tls.enabled $tls.existingSecret) $apiKey.existingSecret -}}
{{- $keda := false -}}
{{- range $name, $pool := include "flowcut.pools" . | fromYaml }}
{{- $scaling := $pool.autoscaling }}
{{- if eq $scaling.type "keda" }}
{{- $keda = true }}
{{- $added := sub (int $scaling.maxReplicas) (int $scaling.minReplicas) }}
{{- /* Without room for added workers the object is paused, since deleting it would also delete those that are running. */}}
{{- $pause := ternary (dict "autoscaling.keda.sh/paused" "true") (dict) (eq $added 0) }}
---
# Workers in addition to the permanent ones. KEDA starts them for the backlog, and never stops them: each exits when it
# has been idle for a while.
apiVersion: keda.sh/v1alpha1
kind: ScaledJob
metadata:
  name: {{ $fullname }}-{{ $name }}
  labels:
    {{- include "flowcut.labels" $ | nindent 4 }}
    flowcut.io/pool: {{ $name }}
  {{- with merge $pause ($.Values.commonAnnotations | default dict) }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  pollingInterval: {{ $scaling.pollingInterval }}
  maxReplicaCount: {{ max $added 1 }}
  rollout:
    # By default, KEDA deletes all running Jobs when anything in this object changes.
    strategy: gradual
  successfulJobsHistoryLimit: 3
  failedJobsHistoryLimit: 3
  scalingStrategy:
    # For queues whose length excludes the tasks in progress.
    strategy: accurate
    pendingPodConditions: [Ready]
  jobTargetRef:
    template:
      {{- include "flowcut.workerPod" (dict "root" $ "name" $name "pool" $pool "elastic" true) | nindent 6 }}
  triggers:
    {{- range $queue := $pool.queues }}
    - type: temporal
      name: {{ $queue }}
      metricType: AverageValue
      # No worker deployment is named: the backlog counts for all versions, and a version that never had a worker here has no
      # backlog of its own.
      metadata:
        endpoint: {{ $.Values.temporal.address | quote }}
        namespace: {{ $.Values.temporal.namespace | quote }}
        taskQueue: flowcut-{{ ternary "gpu-ondemand" $queue (eq $queue "ondemand") }}
        queueTypes: {{ ternary "workflow,activity" "activity" (eq $queue "cpu") }}
        targetQueueSize: {{ $scaling.backlogPerReplica | quote }}
        activationTargetQueueSize: "0"
        enableTLS: {{ or $tls.enabled (ne $apiKey.existingSecret "") | quote }}
        {{- if $tls.enabled }}
        {{- with $tls.serverName }}
        tlsServerName: {{ . | quote }}
        {{- end }}
        {{- end }}
      {{- if $secured }}
      authenticationRef:
        name: {{ $fullname }}-temporal
      {{- end }}
    {{- end }}
{{- else if eq $scaling.type "hpa" }}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: {{ $fullname }}-{{ $name }}
  labels:
    {{- include "flowcut.labels" $ | nindent 4 }}
    flowcut.io/pool: {{ $name }}
  {{- include "flowcut.annotations" $ }}
spec:
  scaleTargetRef:
    apiVersion: apps/v1
    kind: Deployment
    name: {{ $fullname }}-{{ $name }}
  minReplicas: {{ $scaling.minReplicas }}
  maxReplicas: {{ $scaling.maxReplicas }}
  behavior:
    scaleDown:
      stabilizationWindowSeconds: {{ $scaling.scaleDownStabilizationSeconds }}
  metrics:
    - type: Resource
      resource:
        name: cpu
        target:
          type: Utilization
          averageUtilization: {{ $scaling.targetCpuUtilization }}
{{- end }}
{{- end }}
{{- if and $keda $secured }}
---
apiVersion: keda.sh/v1alpha1
kind: TriggerAuthentication
metadata:
  name: {{ $fullname }}-temporal
  labels:
    {{- include "flowcut.labels" . | nindent 4 }}
  {{- include "flowcut.annotations" . }}
spec:
  secretTargetRef:
    {{- if and $tls.enabled $tls.existingSecret }}
    {{- with $tls.caKey }}
    - parameter: ca
      name: {{ $tls.existingSecret | quote }}
      key: {{ . | quote }}
    {{- end }}
    {{- with $tls.certKey }}
    - parameter: cert
      name: {{ $tls.existingSecret | quote }}
      key: {{ . | quote }}
    - parameter: key
      name: {{ $tls.existingSecret | quote }}
      key: {{ $tls.keyKey | quote }}
    {{- end }}
    {{- end }}
    {{- if $apiKey.existingSecret }}
    - parameter: apiKey
      name: {{ $apiKey.existingSecret | quote }}
      key: {{ $apiKey.key | quote }}
    {{- end }}
{{- end }}
