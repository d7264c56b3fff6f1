# CPU workers and spot GPUs on EKS with Karpenter, scaled by the backlog. Karpenter passes a spot notice on only if it has an
# interruption queue. Apply ../karpenter/nodes.yaml first: no worker fits the disk of Karpenter's default nodes.
serviceAccount:
  annotations:
    eks.amazonaws.com/role-arn: arn:aws:iam::123456789012:role/flowcut
config:
  storage:
    uri: s3://labels/flowcut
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
    # A spot instance gets 120 seconds, some of which pass before its pods are evicted.
    preStopSeconds: 0
    config:
      worker:
        gracePeriod: 90
    nodeSelector:
      karpenter.sh/capacity-type: spot
    tolerations:
      - {key: nvidia.com/gpu, operator: Exists, effect: NoSchedule}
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
                - {key: karpenter.sh/capacity-type, operator: NotIn, values: [spot]}
                - {key: eks.amazonaws.com/capacityType, operator: NotIn, values: [SPOT]}
    tolerations:
      - {key: nvidia.com/gpu, operator: Exists, effect: NoSchedule}
