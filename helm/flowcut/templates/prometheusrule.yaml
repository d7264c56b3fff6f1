{{- with .Values.monitoring.rules }}
{{- if .enabled }}
{{- $limits := .thresholds }}
{{- $always := false }}
{{- range include "flowcut.pools" $ | fromYaml }}
{{- if or (and (eq .autoscaling.type "none") (gt (int .replicas) 0)) (and (ne .autoscaling.type "none") (gt (int .autoscaling.minReplicas) 0)) }}
{{- $always = true }}
{{- end }}
{{- end }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "flowcut.fullname" $ }}
  labels:
    {{- include "flowcut.labels" $ | nindent 4 }}
    {{- with .labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- include "flowcut.annotations" $ }}
spec:
  groups:
    - name: flowcut-records
      rules:
        - record: flowcut:frames:rate5m
          expr: sum by (stage) (rate(flowcut_frames_total{source="computed"}[5m]))
        - record: flowcut:seconds_per_frame:rate5m
          expr: sum by (stage) (rate(flowcut_stage_seconds_total[5m])) / flowcut:frames:rate5m
        {{- if .costPerHour }}
        {{- range $pool, $price := .costPerHour }}
        - record: flowcut:cost_per_hour
          expr: count(flowcut_ready{pool={{ $pool | quote }}}) * {{ $price }}
          labels:
            pool: {{ $pool | quote }}
        {{- end }}
        - record: flowcut:cost_per_frame:rate1h
          expr: sum(avg_over_time(flowcut:cost_per_hour[1h])) / (3600 * sum(rate(flowcut_frames_total{stage="export"}[1h])))
        {{- end }}
    - name: flowcut-alerts
      rules:
        {{- if $always }}
        - alert: FlowCutNoWorker
          expr: absent(flowcut_ready)
          for: 10m
          labels:
            severity: critical
          annotations:
            summary: No FlowCut worker is up.
            description: No worker has been scraped for ten minutes, so jobs are not progressing.
        {{- end }}
        - alert: FlowCutWorkerNotReady
          expr: flowcut_ready == 0
          for: {{ $limits.notReadyMinutes }}m
          labels:
            severity: warning
          annotations:
            summary: {{ print "{{ $labels.pod }} is not ready." | quote }}
            description: {{ print "It has taken no work for " $limits.notReadyMinutes " minutes; /readyz on its metrics port shows the reason, such as a full disk or an unreachable store." | quote }}
        - alert: FlowCutBacklog
          expr: |
            sum by (task_queue) (rate(temporal_activity_schedule_to_start_latency_seconds_sum[10m]))
              / sum by (task_queue) (rate(temporal_activity_schedule_to_start_latency_seconds_count[10m]))
              > {{ $limits.backlogWaitSeconds }}
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: {{ print "Activities of {{ $labels.task_queue }} are waiting too long for a worker." | quote }}
            description: {{ print "They waited {{ $value | humanizeDuration }} on average; add workers to the pools that poll the queue." | quote }}
        - alert: FlowCutFailures
          expr: sum by (error_type) (increase(flowcut_failures_total{error_type!="BadInput"}[1h])) > {{ $limits.failuresPerHour }}
          labels:
            severity: critical
          annotations:
            summary: {{ print "Steps fail permanently with {{ $labels.error_type }}." | quote }}
            description: {{ print "{{ $value | humanize }} in an hour; their videos are skipped. docs/operations.md says what each error means." | quote }}
        - alert: FlowCutRetries
          expr: |
            sum(rate(flowcut_retries_total[15m])) / sum(rate(flowcut_activity_seconds_count[15m])) > {{ $limits.retryRatio }}
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: Many steps fail and are retried.
            description: {{ print "{{ $value | humanizePercentage }} of all attempts." | quote }}
        - alert: FlowCutStalled
          expr: flowcut_silence_seconds > {{ $limits.stalledMinutes }} * 60
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: {{ print "{{ $labels.pod }} has a stalled step." | quote }}
            description: {{ print "The step has reported no progress for " $limits.stalledMinutes " minutes; a disk or a connection may hang." | quote }}
        - alert: FlowCutDeviceFailed
          # The worker exits soon after it has been scraped.
          expr: max_over_time(flowcut_device_failed[1h]) == 1
          labels:
            severity: warning
          annotations:
            summary: {{ print "The GPU of {{ $labels.pod }} has failed." | quote }}
            description: Its steps went to other workers. If the worker does not start again, replace its node.
        - alert: FlowCutDiskLow
          expr: flowcut_disk_free_bytes < {{ int64 $limits.minFreeDiskBytes }}
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: {{ print "{{ $labels.pod }} is low on disk space at {{ $labels.path }}." | quote }}
            description: {{ print "{{ $value | humanize1024 }}B are free; below 512 MiB the worker takes no work." | quote }}
        - alert: FlowCutDamagedObjects
          expr: sum(increase(flowcut_corrupted_objects_total[1h])) > 0
          labels:
            severity: warning
          annotations:
            summary: Objects in the artifact store are damaged.
            description: {{ print "{{ $value | humanize }} in an hour did not match their SHA-256; they are computed again. Check the store." | quote }}
        - alert: FlowCutStoreSlow
          expr: sum(rate(flowcut_s3_retries_total[10m])) > 1
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: Many S3 calls are being retried.
            description: {{ print "{{ $value | humanize }} retries per second; the store is failing, slow or throttling." | quote }}
        - alert: FlowCutTemporalUnreachable
          expr: sum by (pod, pool) (rate(temporal_long_request_failure_total{status_code="UNAVAILABLE"}[5m])) > 0.05
          for: 10m
          labels:
            severity: critical
          annotations:
            summary: {{ print "{{ $labels.pod }} cannot reach Temporal." | quote }}
            description: Its polls have failed for ten minutes; workers resume when the service is back.
        - alert: FlowCutMemory
          expr: max by (pod, pool) (flowcut_memory_bytes{kind="resident"}) / on (pod, pool) max by (pod, pool) (flowcut_memory_limit_bytes{kind="machine"}) > 0.92
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: {{ print "{{ $labels.pod }} is near its memory limit." | quote }}
            description: {{ print "{{ $value | humanizePercentage }} of the limit is used; lower worker.memory or worker.slots, or raise the limit." | quote }}
{{- end }}
{{- end }}
