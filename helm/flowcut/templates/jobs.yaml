{{- $fullname := include "flowcut.fullname" . -}}
{{- with .Values.temporal.init }}
{{- if and .enabled (not (include "flowcut.onTemporalCloud" $)) }}
---
# Registers the search attributes on install and on every upgrade. This is idempotent.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $fullname }}-temporal-init
  labels:
    {{- include "flowcut.labels" $ | nindent 4 }}
  annotations:
    helm.sh/hook: post-install,post-upgrade
    helm.sh/hook-weight: "0"
    {{- include "flowcut.hookCleanup" $ | nindent 4 }}
    {{- with $.Values.commonAnnotations }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  backoffLimit: {{ .backoffLimit }}
  activeDeadlineSeconds: {{ .activeDeadlineSeconds }}
  ttlSecondsAfterFinished: 60
  template:
    {{- include "flowcut.commandPod" (dict "root" $ "component" "temporal-init" "args" (list "temporal" "init")) | nindent 4 }}
{{- end }}
{{- end }}
{{- if .Values.temporal.setCurrent.enabled }}
---
# Workflows go to the version of this release as soon as its workers poll.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $fullname }}-set-current
  labels:
    {{- include "flowcut.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: post-install,post-upgrade,post-rollback
    helm.sh/hook-weight: "5"
    {{- include "flowcut.hookCleanup" $ | nindent 4 }}
    {{- with .Values.commonAnnotations }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  backoffLimit: {{ .Values.temporal.init.backoffLimit }}
  activeDeadlineSeconds: {{ .Values.temporal.init.activeDeadlineSeconds }}
  ttlSecondsAfterFinished: 60
  template:
    {{- include "flowcut.commandPod" (dict "root" . "component" "set-current" "args" (list "temporal" "set-current" "--config" "/etc/flowcut/config/flowcut.yaml")) | nindent 4 }}
{{- end }}
{{- range .Values.cronJobs }}
{{- $args := concat (list "submit") .inputs (list "--out" .out "--name" (default .name .dataset) "--config" "/etc/flowcut/config/flowcut.yaml") }}
{{- if .again }}{{ $args = append $args "--again" }}{{ end }}
{{- if dig "append" (not .replace) . }}{{ $args = append $args "--append" }}{{ end }}
{{- if .replace }}{{ $args = append $args "--replace" }}{{ end }}
{{- with .priority }}{{ $args = concat $args (list "--priority" (toString .)) }}{{ end }}
{{- with .fairnessKey }}{{ $args = concat $args (list "--fairness-key" .) }}{{ end }}
{{- range $key, $value := .set }}
{{- $args = concat $args (list "--set" (printf "%s=%v" $key $value)) }}
{{- end }}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $fullname }}-{{ .name }}
  labels:
    {{- include "flowcut.labels" $ | nindent 4 }}
  {{- include "flowcut.annotations" $ }}
spec:
  schedule: {{ .schedule | quote }}
  {{- with .timeZone }}
  timeZone: {{ . | quote }}
  {{- end }}
  suspend: {{ default false .suspend }}
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 3600
  successfulJobsHistoryLimit: 3
  failedJobsHistoryLimit: 3
  jobTemplate:
    spec:
      backoffLimit: 3
      activeDeadlineSeconds: 3600
      template:
        {{- include "flowcut.commandPod" (dict "root" $ "component" "submit" "args" $args) | nindent 8 }}
{{- end }}
