# CPU workers and spot GPUs, scaled by the backlog of their task queues. The GPUs run the two networks named under config, and
# scale to zero when there is nothing to do; a job with the default method starts none.
image:
  repository: registry.example.com/flowcut
config:
  storage:
    uri: s3://labels/flowcut
  flow:
    model: raft-large
  features:
    model: dino-vits8
  chunk:
    maxPreemptions: 3
models:
  add:
    - uri: s3://models/raft-large
      sha256: "0000000000000000000000000000000000000000000000000000000000000001"
      name: raft-large
    - uri: s3://models/dino-vits8
      sha256: "0000000000000000000000000000000000000000000000000000000000000002"
      name: dino-vits8
poolDefaults:
  autoscaling:
    type: keda
pools:
  cpu:
    queues: [cpu]
    autoscaling:
      minReplicas: 1
      maxReplicas: 40
  gpu:
    queues: [gpu, training]
    image:
      tag: 0.4.0-cuda
    javaOptions: ["-Xmx6g"]
    resources: &gpu
      requests:
        cpu: "4"
        memory: 24Gi
        nvidia.com/gpu: 1
      limits:
        memory: 24Gi
        nvidia.com/gpu: 1
    config:
      worker:
        gracePeriod: 90
    nodeSelector:
      cloud.google.com/gke-spot: "true"
    tolerations:
      - key: nvidia.com/gpu
        operator: Exists
        effect: NoSchedule
      - key: cloud.google.com/gke-spot
        operator: Equal
        value: "true"
        effect: NoSchedule
    strategy:
      maxSurge: 0
      maxUnavailable: 1
    autoscaling:
      minReplicas: 0
      maxReplicas: 16
      backlogPerReplica: 3
  # Chunks that lost three spot nodes; there is no node while there are none.
  ondemand:
    enabled: true
    image:
      tag: 0.4.0-cuda
    javaOptions: ["-Xmx6g"]
    resources: *gpu
    tolerations:
      - key: nvidia.com/gpu
        operator: Exists
        effect: NoSchedule
monitoring:
  podMonitor:
    enabled: true
