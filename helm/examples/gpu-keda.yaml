# CPU workers and spot GPUs on GKE, scaled by the backlog of their task queues. The GPUs run the networks that are installed below,
# and scale to zero when there is nothing to do; a job with the default method starts none.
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
    # Export these two with tools/models, or remove them here and under config.
    - uri: s3://models/raft-large
      sha256: "0000000000000000000000000000000000000000000000000000000000000001"
      name: raft-large
    - uri: s3://models/dino-vits8
      sha256: "0000000000000000000000000000000000000000000000000000000000000002"
      name: dino-vits8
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
    autoscaling:
      minReplicas: 1
      maxReplicas: 40
  gpu:
    queues: [gpu, training]
    image:
      tag: 0.9.0-cuda
    javaOptions: ["-Xmx6g"]
    resources: &gpu
      requests:
        cpu: "6"
        memory: 24Gi
        nvidia.com/gpu: 1
      limits:
        memory: 24Gi
        nvidia.com/gpu: 1
    # A spot node gives ordinary pods 15 seconds.
    preStopSeconds: 0
    config:
      worker:
        gracePeriod: 13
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
  # Runs chunks that were preempted three times, and scales to zero when idle.
  ondemand:
    enabled: true
    image:
      tag: 0.9.0-cuda
    javaOptions: ["-Xmx6g"]
    resources: *gpu
    affinity:
      nodeAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
          nodeSelectorTerms:
            - matchExpressions:
                - {key: cloud.google.com/gke-spot, operator: NotIn, values: ["true"]}
    tolerations:
      - key: nvidia.com/gpu
        operator: Exists
        effect: NoSchedule
monitoring:
  podMonitor:
    enabled: true
