{{- $fullname := include "flowcut.fullname" . -}}
{{- range $name, $pool := include "flowcut.pools" . | fromYaml }}
{{- if include "flowcut.hasGpu" $pool }}
{{- /* A claim serves only the pool's one worker. */}}
{{- if eq $pool.cache.type "existingClaim" }}
{{- $_ := set $pool "cache" (dict "type" "emptyDir" "sizeGi" 4) }}
{{- end }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ printf "%s-%s" $fullname $name | trunc 58 }}-test
  labels:
    {{- include "flowcut.labels" $ | nindent 4 }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation
    helm.sh/hook-output-log-policy: hook-succeeded,hook-failed
    {{- with $.Values.commonAnnotations }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  backoffLimit: 0
  # A node has to start, and to pull the image.
  activeDeadlineSeconds: 1800
  # Its log is the result.
  ttlSecondsAfterFinished: 3600
  template:
    {{- include "flowcut.workerPod" (dict "root" $ "name" $name "pool" $pool "elastic" false "test" true) | nindent 4 }}
{{- end }}
{{- end }}
