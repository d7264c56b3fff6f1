{{- $fullname := include "flowcut.fullname" . -}}
{{- range $name, $pool := include "flowcut.pools" . | fromYaml }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $fullname }}-{{ $name }}
  labels:
    {{- include "flowcut.labels" $ | nindent 4 }}
    flowcut.io/pool: {{ $name }}
  {{- include "flowcut.annotations" $ }}
data:
  flowcut.yaml: |
    {{- include "flowcut.config" (dict "root" $ "pool" $pool) | nindent 4 }}
{{- end }}
---
# The configuration of commands, which have no metrics port and a temporary cache.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $fullname }}-commands
  labels:
    {{- include "flowcut.labels" . | nindent 4 }}
  {{- include "flowcut.annotations" . }}
data:
  flowcut.yaml: |
    {{- include "flowcut.config" (dict "root" . "pool" (dict "config" (dict "metrics" (dict "port" 0)) "cache" (dict "sizeGi" 1))) | nindent 4 }}
