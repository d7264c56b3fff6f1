# Values of the chart flowcut; README.md describes each of them. values.schema.json refuses wrong ones.

nameOverride: ""
fullnameOverride: ""
commonLabels: {}
commonAnnotations: {}

image:
  repository: registry.example.com/flowcut
  tag: ""
  digest: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

temporal:
  address: temporal-frontend.temporal.svc:7233
  namespace: default
  tls:
    enabled: false
    serverName: ""
    existingSecret: ""
    caKey: ca.crt
    certKey: tls.crt
    keyKey: tls.key
  apiKey:
    existingSecret: ""
    key: api-key
  init:
    enabled: true
    backoffLimit: 6
    activeDeadlineSeconds: 600
  setCurrent:
    enabled: false

payloadKeys:
  existingSecret: ""
  key: keys

s3:
  existingSecret: ""
  accessKeyIdKey: access-key-id
  secretAccessKeyKey: secret-access-key

mlflow:
  trackingUri: ""
  experiment: ""
  existingSecret: ""
  usernameKey: username
  passwordKey: password
  tokenKey: ""

otel: {}

config:
  storage:
    uri: ""
    scratch: /cache/scratch
  models:
    cache: /models
  worker:
    gracePeriod: 30
  metrics:
    port: 9464
    address: 0.0.0.0
  log:
    format: json

poolDefaults:
  enabled: true
  queues: [cpu, gpu, ondemand, training]
  replicas: 1
  image: {}
  models: []
  javaOptions: ["-XX:MaxRAMPercentage=40"]
  resources:
    requests:
      cpu: "1"
      memory: 4Gi
    limits:
      memory: 4Gi
  config: {}
  extraEnv: []
  extraVolumes: []
  extraVolumeMounts: []
  podLabels: {}
  podAnnotations: {}
  nodeSelector: {}
  tolerations: []
  affinity: {}
  topologySpreadConstraints:
    - maxSkew: 1
      topologyKey: topology.kubernetes.io/zone
      whenUnsatisfiable: ScheduleAnyway
    - maxSkew: 1
      topologyKey: kubernetes.io/hostname
      whenUnsatisfiable: ScheduleAnyway
  runtimeClassName: ""
  priorityClassName: ""
  strategy:
    type: ""
    maxSurge: 25%
    maxUnavailable: 25%
  preStopSeconds: 2
  exitSeconds: 15
  podDisruptionBudget:
    enabled: true
    maxUnavailable: 25%
  cache:
    type: emptyDir
    sizeGi: 20
    existingClaim: ""
    storageClassName: ""
  autoscaling:
    type: none
    minReplicas: 1
    maxReplicas: 10
    backlogPerReplica: 5
    pollingInterval: 15
    cooldownPeriod: 300
    targetCpuUtilization: 80
    scaleDownStabilizationSeconds: 300

pools:
  cpu: {}
  ondemand:
    enabled: false
    queues: [ondemand]
    autoscaling:
      type: keda
      minReplicas: 0
      maxReplicas: 2

models:
  add: []
  volume:
    type: emptyDir
    sizeGi: 10
    existingClaim: ""
    storageClassName: ""

serviceAccount:
  create: true
  name: ""
  annotations: {}
  automountToken: false

podSecurity:
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532

probes:
  startup:
    periodSeconds: 2
    failureThreshold: 60
  liveness:
    periodSeconds: 20
    timeoutSeconds: 5
    failureThreshold: 6
  readiness:
    periodSeconds: 5
    timeoutSeconds: 5
    failureThreshold: 3

priorityClass:
  create: false
  value: -10
  preemptionPolicy: Never
  globalDefault: false

networkPolicy:
  enabled: true
  metricsFrom:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: monitoring
  egressPorts: [443, 9000, 5000, 4317, 4318]
  awsIdentity: ""
  extraIngress: []
  extraEgress: []

monitoring:
  podMonitor:
    enabled: false
    interval: 15s
    labels: {}
  serviceMonitor:
    enabled: false
    interval: 15s
    labels: {}
  rules:
    enabled: false
    labels: {}
    costPerHour: {}
    thresholds:
      backlogWaitSeconds: 600
      failuresPerHour: 10
      retryRatio: 0.2
      notReadyMinutes: 10
      stalledMinutes: 30
      minFreeDiskBytes: 2147483648
  dashboards:
    enabled: false
    labels:
      grafana_dashboard: "1"
    annotations: {}

cronJobs: []
