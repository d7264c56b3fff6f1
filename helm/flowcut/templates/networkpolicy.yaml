{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "flowcut.fullname" . }}
  labels:
    {{- include "flowcut.labels" . | nindent 4 }}
  {{- include "flowcut.annotations" . }}
spec:
  podSelector:
    matchLabels:
      {{- include "flowcut.selectorLabels" . | nindent 6 }}
  policyTypes: [Ingress, Egress]
  ingress:
    # Only Prometheus connects to workers. The network always allows the kubelet's probes.
    # A rule without sources would admit everyone, so an empty list gives no rule.
    {{- with .Values.networkPolicy.metricsFrom }}
    - ports:
        - port: metrics
          protocol: TCP
      from:
        {{- toYaml . | nindent 8 }}
    {{- end }}
    {{- with .Values.networkPolicy.extraIngress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  egress:
    - ports:
        - port: 53
          protocol: UDP
        - port: 53
          protocol: TCP
    - ports:
        - port: {{ regexFind "[0-9]+$" .Values.temporal.address | int }}
          protocol: TCP
        {{- range .Values.networkPolicy.egressPorts }}
        - port: {{ . }}
          protocol: TCP
        {{- end }}
    {{- $credentials := dict "podIdentity" (list "169.254.170.23/32" "fd00:ec2::23/128") "instanceRole" (list "169.254.169.254/32" "fd00:ec2::254/128") }}
    {{- with get $credentials (.Values.networkPolicy.awsIdentity | default "") }}
    - ports:
        - port: 80
          protocol: TCP
      to:
        {{- range . }}
        - ipBlock:
            cidr: {{ . | quote }}
        {{- end }}
    {{- end }}
    {{- with .Values.networkPolicy.extraEgress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}
