# The nodes for examples/gpu-eks.yaml. Replace my-cluster by the name of yours, and apply this file before you install the chart.
apiVersion: karpenter.k8s.aws/v1
kind: EC2NodeClass
metadata:
  name: flowcut
spec:
  role: KarpenterNodeRole-my-cluster
  amiSelectorTerms:
    - alias: al2023@latest
  subnetSelectorTerms:
    - tags: {karpenter.sh/discovery: my-cluster}
  securityGroupSelectorTerms:
    - tags: {karpenter.sh/discovery: my-cluster}
  # The default disk of 20 GiB is too small for a worker's cache and models, together with the CUDA image.
  blockDeviceMappings:
    - deviceName: /dev/xvda
      ebs: {volumeSize: 150Gi, volumeType: gp3, encrypted: true}
---
apiVersion: karpenter.sh/v1
kind: NodePool
metadata:
  name: flowcut-cpu
spec:
  # Karpenter would otherwise move busy workers.
  disruption: {consolidationPolicy: WhenEmpty, consolidateAfter: 1m}
  template:
    spec:
      nodeClassRef: {group: karpenter.k8s.aws, kind: EC2NodeClass, name: flowcut}
      requirements:
        - {key: kubernetes.io/arch, operator: In, values: [amd64]}
        - {key: karpenter.sh/capacity-type, operator: In, values: [on-demand]}
        - {key: karpenter.k8s.aws/instance-category, operator: In, values: [c, m]}
---
apiVersion: karpenter.sh/v1
kind: NodePool
metadata:
  name: flowcut-gpu
spec:
  # Karpenter would otherwise move busy workers.
  disruption: {consolidationPolicy: WhenEmpty, consolidateAfter: 1m}
  template:
    spec:
      nodeClassRef: {group: karpenter.k8s.aws, kind: EC2NodeClass, name: flowcut}
      requirements:
        - {key: kubernetes.io/arch, operator: In, values: [amd64]}
        - {key: karpenter.sh/capacity-type, operator: In, values: [spot, on-demand]}
        - {key: karpenter.k8s.aws/instance-family, operator: In, values: [g5, g6]}
      taints:
        - {key: nvidia.com/gpu, effect: NoSchedule}
