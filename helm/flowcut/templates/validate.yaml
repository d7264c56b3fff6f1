{{- /* Checks that the schema cannot express. Each fails with one line. */ -}}
{{- $pools := include "flowcut.pools" . | fromYaml -}}
{{- if not $pools -}}
{{- fail "pools: none is enabled; at least one pool must be" -}}
{{- end -}}
{{- $tls := .Values.temporal.tls -}}
{{- $plainForKeda := and $tls.enabled (not (and $tls.existingSecret $tls.certKey)) (not .Values.temporal.apiKey.existingSecret) -}}
{{- $polled := list -}}
{{- $lasting := false -}}
{{- range $name, $pool := $pools -}}
{{- $polled = concat $polled $pool.queues -}}
{{- if include "flowcut.lasting" $pool -}}
{{- $lasting = true -}}
{{- end -}}
{{- if and (eq $pool.autoscaling.type "keda") (gt (int $pool.autoscaling.minReplicas) (int $pool.autoscaling.maxReplicas)) -}}
{{- fail (printf "pools.%s.autoscaling: minReplicas %v is above maxReplicas %v" $name $pool.autoscaling.minReplicas $pool.autoscaling.maxReplicas) -}}
{{- end -}}
{{- if and $plainForKeda (eq $pool.autoscaling.type "keda") (gt (int $pool.autoscaling.maxReplicas) (int $pool.autoscaling.minReplicas)) -}}
{{- fail (printf "pools.%s.autoscaling: KEDA connects to Temporal over TLS only with a client certificate or an API key, and would start no worker; name a Secret with both tls.crt and tls.key in temporal.tls.existingSecret (where the service asks for no certificate, any will do)" $name) -}}
{{- end -}}
{{- if eq $pool.autoscaling.type "hpa" -}}
{{- if lt (int $pool.autoscaling.minReplicas) 1 -}}
{{- fail (printf "pools.%s.autoscaling: a HorizontalPodAutoscaler needs minReplicas of 1 or more; keda scales to 0" $name) -}}
{{- end -}}
{{- if gt (int $pool.autoscaling.minReplicas) (int $pool.autoscaling.maxReplicas) -}}
{{- fail (printf "pools.%s.autoscaling: minReplicas %v is above maxReplicas %v" $name $pool.autoscaling.minReplicas $pool.autoscaling.maxReplicas) -}}
{{- end -}}
{{- if not (dig "requests" "cpu" "" $pool.resources) -}}
{{- fail (printf "pools.%s.resources.requests.cpu: a HorizontalPodAutoscaler needs it" $name) -}}
{{- end -}}
{{- end -}}
{{- if and (eq $pool.cache.type "existingClaim") (or (gt (int $pool.replicas) 1) (ne $pool.autoscaling.type "none")) -}}
{{- fail (printf "pools.%s.cache: one claim serves one replica; use emptyDir or ephemeral with more" $name) -}}
{{- end -}}
{{- if ne (dig "metrics" "port" (dig "metrics" "port" 9464 $.Values.config) $pool.config | int) (include "flowcut.metricsPort" $ | int) -}}
{{- fail (printf "pools.%s.config.metrics.port: set config.metrics.port for all pools" $name) -}}
{{- end -}}
{{- if not (dig "storage" "uri" (dig "storage" "uri" "" $.Values.config) $pool.config) -}}
{{- fail (printf "config.storage.uri: empty; pool %s needs a store that all workers reach" $name) -}}
{{- end -}}
{{- end -}}
{{- if lt (include "flowcut.metricsPort" . | int) 1024 -}}
{{- fail "config.metrics.port: must be 1024 or more: the probes use this port, and the pods do not run as root" -}}
{{- end -}}
{{- if not (has "cpu" $polled) -}}
{{- fail "pools: no enabled pool polls the queue cpu; every job needs it" -}}
{{- end -}}
{{- if not (has "gpu" $polled) -}}
{{- range $section, $onCpu := dict "flow" (list "dis") "features" (list "flowcut" "motion") "prediction" (list "") "detector" (list "") "outline" (list "crf") -}}
{{- $model := dig $section "model" (first $onCpu) $.Values.config -}}
{{- if not (has $model $onCpu) -}}
{{- fail (printf "pools: no enabled pool polls the queue gpu, where the steps of config.%s.model=%s go" $section $model) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- if and (dig "chunk" "maxPreemptions" 0 .Values.config) (not (has "ondemand" $polled)) -}}
{{- fail "config.chunk.maxPreemptions: no enabled pool polls the queue ondemand; enable pools.ondemand, on nodes that are not preempted" -}}
{{- end -}}
{{- if and .Values.monitoring.podMonitor.enabled .Values.monitoring.serviceMonitor.enabled -}}
{{- fail "monitoring: podMonitor and serviceMonitor would scrape every worker twice; enable one" -}}
{{- end -}}
{{- if and .Values.temporal.setCurrent.enabled (not (dig "worker" "deployment" "" .Values.config)) -}}
{{- fail "temporal.setCurrent: needs config.worker.deployment, the Worker Deployment whose version becomes current" -}}
{{- end -}}
{{- if and .Values.temporal.setCurrent.enabled (not $lasting) -}}
{{- fail "temporal.setCurrent: a version without workers cannot become current; give the pool that polls cpu minReplicas of 1 or more" -}}
{{- end -}}
