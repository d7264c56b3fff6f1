# Every feature of the chart is enabled.
nameOverride: flowcut
fullnameOverride: labelling
commonLabels:
  team: vision
commonAnnotations:
  example.com/owner: vision
image:
  repository: registry.example.com/flowcut
  digest: sha256:0000000000000000000000000000000000000000000000000000000000000003
  pullPolicy: Always
  pullSecrets: [registry]
temporal:
  address: temporal.example.com:7233
  namespace: labelling
  tls:
    enabled: true
  apiKey:
    existingSecret: temporal-api-key
  setCurrent:
    enabled: true
payloadKeys:
  existingSecret: flowcut-payload-keys
s3:
  existingSecret: flowcut-s3
mlflow:
  trackingUri: https://mlflow.example.com
  experiment: labels
  existingSecret: flowcut-mlflow
  tokenKey: token
otel:
  OTEL_EXPORTER_OTLP_ENDPOINT: http://collector.observability.svc:4318
  OTEL_EXPORTER_OTLP_PROTOCOL: http/protobuf
  OTEL_TRACES_SAMPLER: parentbased_traceidratio
  OTEL_TRACES_SAMPLER_ARG: 0.01
config:
  storage:
    uri: s3://flowcut/artifacts
    region: eu-central-1
    scratchLimit: 100000000000
  worker:
    gracePeriod: 45
    deployment: flowcut
    buildId: release-7
  chunk:
    frames: 32
models:
  add:
    - uri: s3://models/dino-vits8
      sha256: "0000000000000000000000000000000000000000000000000000000000000004"
  volume:
    type: existingClaim
    existingClaim: flowcut-models
serviceAccount:
  name: flowcut
  annotations:
    eks.amazonaws.com/role-arn: arn:aws:iam::123456789012:role/flowcut
poolDefaults:
  podLabels:
    azure.workload.identity/use: "true"
  podAnnotations:
    example.com/note: worker
pools:
  cpu:
    queues: [cpu]
    replicas: 3
    autoscaling:
      type: hpa
      minReplicas: 2
      maxReplicas: 20
    cache:
      type: ephemeral
      sizeGi: 200
      storageClassName: fast
  gpu:
    queues: [gpu]
    image:
      tag: 0.9.0-cuda
    resources:
      requests: {cpu: "6", memory: 24Gi, nvidia.com/gpu: 1, ephemeral-storage: 60Gi}
      limits: {memory: 24Gi, nvidia.com/gpu: 1, ephemeral-storage: 60Gi}
    nodeSelector:
      karpenter.sh/capacity-type: spot
    tolerations:
      - key: nvidia.com/gpu
        operator: Exists
        effect: NoSchedule
    affinity:
      nodeAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
          nodeSelectorTerms:
            - matchExpressions:
                - key: nvidia.com/gpu.product
                  operator: In
                  values: [NVIDIA-L4, NVIDIA-A10G]
    runtimeClassName: nvidia
    topologySpreadConstraints:
      - maxSkew: 2
        topologyKey: topology.kubernetes.io/zone
        whenUnsatisfiable: DoNotSchedule
    autoscaling:
      type: keda
      minReplicas: 0
      maxReplicas: 32
  training:
    queues: [training]
    image:
      # That of the CUDA image.
      digest: sha256:0000000000000000000000000000000000000000000000000000000000000005
    replicas: 1
    resources:
      requests: {cpu: "6", memory: 24Gi, nvidia.com/gpu: 1}
      limits: {memory: 24Gi, nvidia.com/gpu: 1}
    config:
      worker:
        gracePeriod: 300
    extraEnv:
      - name: PYTORCH_FLAVOR
        value: cu128
      - name: AWS_SESSION_TOKEN
        valueFrom:
          secretKeyRef:
            name: flowcut-s3
            key: session-token
    extraVolumes:
      - name: shared-memory
        emptyDir:
          medium: Memory
          sizeLimit: 4Gi
    extraVolumeMounts:
      - name: shared-memory
        mountPath: /dev/shm
    priorityClassName: training
  spare:
    enabled: false
priorityClass:
  create: true
networkPolicy:
  metricsFrom:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: observability
  extraIngress:
    - from:
        - podSelector: {}
  extraEgress:
    - to:
        - ipBlock:
            cidr: 10.0.0.0/8
monitoring:
  serviceMonitor:
    enabled: true
    labels:
      release: prometheus
  rules:
    enabled: true
    labels:
      release: prometheus
    costPerHour:
      cpu: 0.05
      gpu: 0.7
  dashboards:
    enabled: true
cronJobs:
  - name: nightly
    schedule: "15 2 * * *"
    timeZone: Europe/Berlin
    dataset: incoming
    inputs: [s3://videos/incoming]
    out: s3://labels/nightly
    again: true
    append: true
    priority: 5
    fairnessKey: vision
    set:
      ncut.tau: 0.25
