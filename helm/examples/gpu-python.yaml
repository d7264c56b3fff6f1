# A GPU pool whose image adds Python and a detector or a trainer to FlowCut's, as docs/cluster.md describes. The CPU pool needs neither.
config:
  storage:
    uri: s3://labels/flowcut
models:
  add:
    # It makes the masks of a detector that gives only boxes. Every pool needs it, since it is part of the steps' keys.
    - uri: facebook/sam2.1-hiera-tiny
      sha256: 48c14467e5cf9e51870511feb72c89688e82dd74523142c0538b663e193ac2a7
pools:
  cpu:
    queues: [cpu]
    replicas: 2
  gpu:
    queues: [gpu, training]
    image:
      tag: 0.9.0-forklifts
    models:
      # `flowcut models add` prints the digest. A pod whose image has other files does not start.
      - uri: /opt/forklifts
        sha256: "0000000000000000000000000000000000000000000000000000000000000001"
    config:
      models:
        python: /opt/python/bin/python
    # The model runs beside Java, in the same container.
    javaOptions: ["-Xmx6g"]
    resources:
      requests: {cpu: "6", memory: 24Gi, nvidia.com/gpu: 1}
      limits: {memory: 24Gi, nvidia.com/gpu: 1}
    tolerations:
      - {key: nvidia.com/gpu, operator: Exists, effect: NoSchedule}
