{{- range $name, $pool := include "flowcut.pools" . | fromYaml }}
{{- if and $pool.podDisruptionBudget.enabled (include "flowcut.lasting" $pool) }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "flowcut.fullname" $ }}-{{ $name }}
  labels:
    {{- include "flowcut.labels" $ | nindent 4 }}
    flowcut.io/pool: {{ $name }}
  {{- include "flowcut.annotations" $ }}
spec:
  maxUnavailable: {{ $pool.podDisruptionBudget.maxUnavailable }}
  # A worker that is not ready has no work to lose.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      {{- include "flowcut.selectorLabels" $ | nindent 6 }}
      flowcut.io/pool: {{ $name }}
    # The pods of Jobs have no replica count, which a percentage needs.
    matchExpressions:
      - {key: scaledjob.keda.sh/name, operator: DoesNotExist}
{{- end }}
{{- end }}
