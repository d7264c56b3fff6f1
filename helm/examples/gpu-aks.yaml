# CPU workers and spot GPUs on AKS, scaled by the backlog. Blob Storage does not speak S3, so the store is a server that does.
# shared-disk.yaml shows a disk in its place. Install a node termination handler too, since AKS does not reliably pass a spot notice on.
s3:
  existingSecret: flowcut-s3
config:
  storage:
    uri: s3://labels/flowcut
    endpoint: https://s3.example.com
    pathStyle: true
  chunk:
    maxPreemptions: 3
models:
  add:
    - uri: facebook/dinov2-small
      sha256: ae1e99fcefd534ed978cdeb8326f08030c96e28b7a81ffcbc98a857c84d14be1
    - uri: facebook/sam2.1-hiera-tiny
      sha256: 48c14467e5cf9e51870511feb72c89688e82dd74523142c0538b663e193ac2a7
poolDefaults:
  autoscaling:
    type: keda
pools:
  cpu:
    queues: [cpu]
    autoscaling: {minReplicas: 1, maxReplicas: 40}
  gpu:
    queues: [gpu, training]
    image: &cuda
      tag: 0.9.0-cuda
    javaOptions: ["-Xmx6g"]
    resources: &gpu
      requests: {cpu: "6", memory: 24Gi, nvidia.com/gpu: 1}
      limits: {memory: 24Gi, nvidia.com/gpu: 1}
    # A spot machine gets about 30 seconds, some of which pass before its pods are evicted.
    preStopSeconds: 0
    config:
      worker:
        gracePeriod: 18
    nodeSelector:
      kubernetes.azure.com/scalesetpriority: spot
    tolerations:
      - {key: nvidia.com/gpu, operator: Exists, effect: NoSchedule}
      - {key: sku, operator: Equal, value: gpu, effect: NoSchedule}
      - {key: kubernetes.azure.com/scalesetpriority, operator: Equal, value: spot, effect: NoSchedule}
    autoscaling: {minReplicas: 0, maxReplicas: 16, backlogPerReplica: 3}
  # Runs chunks that were preempted three times, and scales to zero when idle.
  ondemand:
    enabled: true
    image: *cuda
    javaOptions: ["-Xmx6g"]
    resources: *gpu
    affinity:
      nodeAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
          nodeSelectorTerms:
            - matchExpressions:
                - {key: kubernetes.azure.com/scalesetpriority, operator: NotIn, values: [spot]}
    tolerations:
      - {key: nvidia.com/gpu, operator: Exists, effect: NoSchedule}
      - {key: sku, operator: Equal, value: gpu, effect: NoSchedule}
